/** Installs the package from a git URL, which builds it. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { exported, inside, install } from '../testing/install.ts';
import { root } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-pack-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('builds and runs when installed from a git URL', () => {
  const repository = join(folder, 'repository');
  const excluded = ['node_modules', 'dist', '.git', '.pitchpole'];
  cpSync(root, repository, { recursive: true, filter: (path) => !excluded.includes(basename(path)) });
  // npm installs the devDependencies of a git dependency. Remove those that the build does not use, to save time.
  const file = join(repository, 'package.json');
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as { devDependencies: Record<string, string> };
  for (const tool of ['@biomejs/biome', 'axe-core', 'fast-check', 'knip', 'playwright-core', 'tsx', 'vitest']) {
    expect(manifest.devDependencies).toHaveProperty([tool]);
    delete manifest.devDependencies[tool];
  }
  writeFileSync(file, JSON.stringify(manifest));
  inside(repository, 'git', 'init', '--quiet');
  inside(repository, 'git', 'add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  inside(repository, 'git', ...author, 'commit', '--quiet', '--message', 'All');

  const cloned = join(folder, 'from-git');
  install(cloned, `git+${pathToFileURL(repository)}`);
  expect(inside(cloned, 'npx', 'pitchpole', 'run', 'consensus/quorum-loss', '--seeds', '2')).toContain('1 PASS');
  inside(cloned, 'node', '--eval', `Promise.all(${JSON.stringify(Object.keys(exported))}.map((name) => import(name)))`);
}, 900_000);
