/** The temporary project in which a page is followed. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { folderOf, provideOfficialImages } from '../../examples/images.ts';
import { program, root } from '../../testing/program.ts';

export type Prepare = (folder: string) => void | Promise<void>;

/** Makes an empty folder inside another before the tests of a file. Afterwards it removes both, and the images built for them. */
export function useProject(prepare: Prepare, imageNames: readonly string[] = []): () => string {
  // Without a tag, Docker also reads a name such as `db` as the start of any image's ID.
  const images = imageNames.map((name) => (name.includes(':') ? name : `${name}:latest`));
  let folder = '';
  beforeAll(async () => {
    // The pages use ordinary names, which the developer's own images may have.
    const taken = images.find((image) => spawnSync('docker', ['image', 'inspect', image]).status === 0);
    if (taken !== undefined) throw new Error(`This test would replace the image ${taken}. Rename or remove it first.`);
    const parent = mkdtempSync(join(tmpdir(), 'pitchpole-guide-'));
    // Compose names the images after the folder.
    folder = join(parent, basename(parent).toLowerCase());
    mkdirSync(folder);
    await prepare(folder);
  }, 1_200_000);
  afterAll(() => {
    if (folder === '') return;
    rmSync(dirname(folder), { recursive: true });
    const built = ['api', 'worker', 'migrate', 'n1', 'n2', 'n3'].map((service) => `${basename(folder)}-${service}`);
    spawnSync('docker', ['rmi', ...built, ...images]);
  });
  return () => folder;
}

/** Makes `npx pitchpole` run this checkout, which is quicker than installing it. */
export function linkPackage(folder: string): void {
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  symlinkSync(root, join(folder, 'node_modules/pitchpole'));
  symlinkSync(program, join(folder, 'node_modules/.bin/pitchpole'));
}

/** Installs the packed package, which the guides leave to the README. */
export function installPackage(folder: string): void {
  const npm = (...args: string[]): string => execFileSync('npm', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' });
  const tarball = npm('pack', '--ignore-scripts', '--pack-destination', dirname(folder)).trim();
  npm('install', '--save-dev', '--prefix', folder, join(dirname(folder), tarball));
}

export const copyShop = (folder: string): void => cpSync(folderOf('shop'), folder, { recursive: true });

export function replaceIn(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, 'utf8');
  const changed = text.replace(from, () => to);
  if (changed === text) throw new Error(`${file} does not contain ${from}`);
  writeFileSync(file, changed);
}

/** Builds the shop as several releases with different image IDs. Its Compose file then uses the first. */
export async function releaseShop(folder: string, images: readonly string[]): Promise<void> {
  await provideOfficialImages('shop');
  linkPackage(folder);
  copyShop(folder);
  for (const image of images) {
    execFileSync('docker', ['build', '--label', `release=${image}`, '-t', image, 'app'], {
      cwd: folder,
      stdio: 'pipe',
    });
  }
  replaceIn(join(folder, 'compose.yaml'), 'build: ./app', `image: ${images[0]}`);
  // With one workload, the tests have the names that the pages use, such as `shop/kill`.
  replaceIn(join(folder, 'pitchpole.config.ts'), /^ {2}clients: .*?^ {2}},/ms, '');
}
