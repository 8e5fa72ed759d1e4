/**
 * Where images come from. With a registry: upon the official Node image of Debian. Without one: from the packages of the
 * machine's own Debian, unpacked side by side (no root, no debootstrap, no maintainer scripts) and imported.
 *
 * The second way ships the very Node binary that runs this process, so that nodes in containers run on
 * what the tests ran on. An image is made once; its tag is a hash of all that went into it.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ImageRecipe, System } from '../../core/model/target.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { drain, type Engine, imageLabel, reasonOf } from '../engine/engine.ts';
import { packAsRoot } from './archive.ts';
import { inFolder } from './build-folder.ts';
import { backportsSource, copyNode, download, furnish, mergedFolders, unpack } from './debian-root.ts';
import { fetchPrograms, programsOf } from './programs.ts';
import { type ImageOptions, imageExists, pull } from './pull.ts';
import { tarball } from './tarball.ts';

/** Changes when the way of making images changes, so that old ones are not mistaken for new. */
const generation = 1;

/** What the fault agent calls: namespaces and loop devices, packet filters, file systems, and perl for one ioctl. */
const basePackages = [
  ...['bash', 'dash', 'coreutils', 'libc-bin', 'grep', 'sed', 'findutils', 'hostname', 'procps', 'tar', 'perl-base'],
  ...['util-linux', 'mount', 'iptables', 'iproute2', 'e2fsprogs'],
];
/** What the Node binary is linked against; the official image has them already. */
const nodeLibraries = ['libc6', 'libstdc++6', 'libgcc-s1'];

/** Reference of the base image, made where it is missing. Nodes of mechanisms and the fault agent run on it. */
export async function baseImage(options: ImageOptions): Promise<string> {
  const { engine, progress } = options;
  const reference = baseReference();
  if (await imageExists(engine, reference)) return reference;
  const from = `node:${process.versions.node.split('.')[0]}-bookworm-slim`;
  const refusal = await pull(from, options);
  try {
    if (refusal === undefined) {
      const run = `RUN ${installLine(basePackages)}`;
      await buildUpon(engine, reference, 'base', [`FROM ${from}`, run], progress);
    } else {
      progress?.(`no registry gives ${from} (${refusal}): making the base image from the packages of this Debian`);
      await bootstrapBase(engine, reference, progress);
    }
  } catch (cause) {
    throw imageError('base', cause, refusal);
  }
  return reference;
}

/** Whatever has to be made for a system; what else its containers name is an image that the engine has or can pull. */
export const recipesOf = (system: Pick<System, 'image' | 'images'> | undefined): readonly ImageRecipe[] => [
  ...(system?.image === undefined ? [] : [system.image]),
  ...(system?.images ?? []),
];

const preparation = ({ prepare }: ImageRecipe): readonly string[] =>
  prepare === undefined ? [] : [`RUN ${JSON.stringify(['bash', '-c', prepare])}`];

/** All that goes into it, and so into its tag. */
const ingredients = (recipe: ImageRecipe): readonly string[] => [
  ...recipe.packages,
  ...(recipe.backports === true ? ['backports'] : []),
  ...programsOf(recipe),
  ...preparation(recipe),
];

/** Runs that begin together wait for one build. */
const building = new Map<string, Promise<string>>();

/** Reference of a target's image: Debian packages upon the base. */
export function targetImage(recipe: ImageRecipe, options: ImageOptions): Promise<string> {
  const reference = referenceOf(recipe);
  const build = building.get(reference) ?? findOrBuild(recipe, options).finally(() => building.delete(reference));
  building.set(reference, build);
  return build;
}

async function findOrBuild(recipe: ImageRecipe, options: ImageOptions): Promise<string> {
  const { engine, progress } = options;
  const base = await baseImage(options);
  const reference = referenceOf(recipe);
  if (await imageExists(engine, reference)) return reference;
  const { published } = recipe;
  if (published !== undefined && (await pull(published, options)) === undefined) return published;
  const below = recipe.upon === undefined ? base : await targetImage(recipe.upon, options);
  const contents = [...recipe.packages, ...programsOf(recipe)];
  progress?.(`making the image of ${recipe.name}${contents.length === 0 ? '' : ` (${contents.join(', ')})`}`);
  try {
    await layerUpon(engine, reference, recipe, below, progress);
  } catch (cause) {
    throw imageError(recipe.name, cause);
  }
  return reference;
}

/** The tag that a target's image has on this machine, whether or not it is there. */
export const referenceOf = (recipe: ImageRecipe): string =>
  `pitchpole/${recipe.name}:${hashOf(recipe.upon === undefined ? baseReference() : referenceOf(recipe.upon), ...ingredients(recipe))}`;

/** The same of the base image. */
export const baseReference = (): string =>
  `pitchpole/base:${hashOf(process.version, process.arch, ...basePackages, ...nodeLibraries)}`;

const hashOf = (...parts: readonly string[]): string =>
  createHash('sha256')
    .update(JSON.stringify([generation, ...parts]))
    .digest('hex')
    .slice(0, 12);

const installLine = (packages: readonly string[]): string =>
  `apt-get update && apt-get install -y --no-install-recommends ${packages.join(' ')} && rm -rf /var/lib/apt/lists/*`;

/** An image bootstrapped by us has no package manager of its own, and says so in this label. */
const bootstrapLabel = 'pitchpole.bootstrapped';

async function bootstrapBase(engine: Engine, reference: string, progress?: (text: string) => void): Promise<void> {
  await inFolder(async (folder) => {
    const root = join(folder, 'root');
    const packages = await download(folder, { packages: [...basePackages, ...nodeLibraries] }, progress);
    await unpack(packages, root);
    await furnish(root);
    await copyNode(root);
    const archive = join(folder, 'root.tar');
    await packAsRoot(archive, root, ['.']);
    const [repo, tag] = reference.split(':');
    const names = packages.map((file) => file.split('/').pop() as string);
    const changes = [
      'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      'ENV LANG=C.UTF-8',
      `LABEL ${imageLabel}=base`,
      // So that an image upon this one unpacks only what is not here yet.
      `LABEL ${bootstrapLabel}=${names.map((name) => name.split('_')[0]).join(',')}`,
    ];
    // The library takes a stream as well as a name; `changes` is repeated in the query, which it does for arrays.
    await drain(await engine.importImage(createReadStream(archive), { repo, tag, changes }));
    progress?.(`${reference} is made of ${packages.length} packages`);
  });
}

async function layerUpon(
  engine: Engine,
  reference: string,
  recipe: ImageRecipe,
  base: string,
  progress?: (text: string) => void,
): Promise<void> {
  const { Config } = await engine.getImage(base).inspect();
  const present = Config.Labels?.[bootstrapLabel]?.split(',');
  await inFolder(async (folder) => {
    const src = ['Dockerfile'];
    const lines = [`FROM ${base}`];
    const hasPackages = recipe.packages.length > 0;
    if (hasPackages && present === undefined) {
      if (recipe.backports === true) lines.push(`RUN ${backportsSource} > /etc/apt/sources.list.d/backports.list`);
      lines.push(`RUN ${installLine(recipe.packages)}`);
    } else if (hasPackages && present !== undefined) {
      const packages = await download(folder, recipe, progress);
      const missing = packages.filter((file) => !present.includes(file.split('/').pop()?.split('_')[0] as string));
      await packLayer(missing, folder);
      src.push('layer.tar');
      lines.push('ADD layer.tar /');
    }
    for (const fetched of await fetchPrograms(recipe, folder, progress)) {
      // As an archive, which keeps links and modes.
      await packAsRoot(join(folder, `${fetched}.tar`), folder, [fetched]);
      src.push(`${fetched}.tar`);
      lines.push(`ADD ${fetched}.tar /opt/${recipe.name}/`);
    }
    await writeFile(join(folder, 'Dockerfile'), dockerfile(recipe.name, [...lines, ...preparation(recipe)]));
    // The engine repeats each step, and this one is a whole script.
    const told = (text: string): void => progress?.(text.replace(/RUN \["bash".*/s, 'preparing it'));
    await drain(await engine.buildImage({ context: folder, src }, { t: reference, forcerm: true }), told);
  });
}

async function packLayer(packages: readonly string[], folder: string): Promise<void> {
  const root = join(folder, 'root');
  await unpack(packages, root);
  // Only what lies below the merged folders: a layer that brought `/bin` as a link would replace the folder.
  const folders = (await readdir(root)).filter((name) => !mergedFolders.includes(name));
  const archive = join(folder, 'layer.tar');
  await packAsRoot(archive, root, folders);
}

async function buildUpon(
  engine: Engine,
  reference: string,
  name: string,
  lines: readonly string[],
  progress?: (text: string) => void,
): Promise<void> {
  const { Readable } = await import('node:stream');
  const context = tarball([{ name: 'Dockerfile', bytes: dockerfile(name, lines) }]);
  await drain(await engine.buildImage(Readable.from([context]), { t: reference, forcerm: true }), progress);
}

const dockerfile = (name: string, lines: readonly string[]): string =>
  [...lines, `LABEL ${imageLabel}=${name}`, ''].join('\n');

function imageError(name: string, cause: unknown, refusal = 'no registry answers'): HarnessError {
  if (cause instanceof HarnessError) return cause;
  const missingTool = cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
  const reason = missingTool ? `${refusal}, and this is no Debian to make it from` : reasonOf(cause);
  return new HarnessError({
    code: 'missing',
    message: `No image for \`${name}\` (${reason}).`,
    hint: 'Give the engine a registry, or run on Debian; `pitchpole doctor` says what is missing.',
    cause,
  });
}
