/**
 * Installs the package into an empty folder, from its tarball. The CLI must run there, and every subpath
 * must be importable with its types.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { exported, inside, install } from '../testing/install.ts';
import { writeOwnMechanism } from '../testing/own-mechanism.ts';
import { root } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-pack-'));
const installed = join(folder, 'from-tarball');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Packed {
  readonly filename: string;
  readonly files: readonly { readonly path: string }[];
}

/** Skips the build script, because rebuilding would delete `dist` while other tests use it. */
function pack(...words: string[]): Packed {
  const text = execFileSync('npm', ['pack', '--json', '--ignore-scripts', '--pack-destination', folder, ...words], {
    cwd: root,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  return (JSON.parse(text) as [Packed])[0];
}

describe('from its own tarball, without any install script', () => {
  let packed: Packed;

  beforeAll(() => {
    packed = pack();
    install(installed, '--ignore-scripts', `../${packed.filename}`);
  });

  it('contains the docs and the examples, and no tests, sources or fixtures', () => {
    expect(packed.files.some(({ path }) => /^docs\/.*\.md$/.test(path))).toBe(true);
    const strays = packed.files.filter(({ path }) =>
      /\.test\.|testing\/|fixture|(?<!\.d)\.ts$|\.tsbuildinfo$/.test(path),
    );
    // The guides start from the examples.
    expect(strays.map(({ path }) => path).sort()).toEqual([
      'examples/checkout/pitchpole.config.ts',
      'examples/etcd/api.ts',
      'examples/etcd/members.ts',
      'examples/etcd/neighbours.ts',
      'examples/etcd/operations.config.ts',
      'examples/etcd/pitchpole.config.ts',
      'examples/payouts/pitchpole.config.ts',
      'examples/raft/pitchpole.config.ts',
      'examples/replicas/pitchpole.config.ts',
      'examples/shop/pitchpole.config.ts',
    ]);
  });

  it('has no link to a file that it lacks', () => {
    const home = join(installed, 'node_modules/pitchpole');
    const dead = packed.files.flatMap(({ path }) => {
      const text = path.endsWith('.md')
        ? readFileSync(join(home, path), 'utf8').replace(/^```.*?^```|`[^`]*`/gms, '')
        : '';
      const links = [...text.matchAll(/\]\((?![a-z]+:)([^)#\s]+)/g)].map(([, link = '']) => link);
      return links.filter((link) => !existsSync(join(home, path, '..', link))).map((link) => `${path}: ${link}`);
    });
    expect(dead).toEqual([]);
  });

  it('has at most 1,300 files', () => {
    expect(packed.files.length).toBeLessThanOrEqual(1300);
  });

  it('`npx pitchpole run` reproduces patterns and writes their report', () => {
    const words = ['run', 'lock/double-grant', 'lock/starvation', '--seed', '1', '--seeds', '1'];
    expect(inside(installed, 'npx', 'pitchpole', ...words)).toMatch(/^2 PASS/m);
    const [run] = readdirSync(join(installed, '.pitchpole', 'runs'));
    expect(readdirSync(join(installed, '.pitchpole', 'runs', run as string))).toContain('index.html');
  });

  it('every subpath can be imported', () => {
    const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { exports: object };
    expect(Object.keys(exports).map((path) => path.replace('.', 'pitchpole'))).toEqual(Object.keys(exported));
    const lines = Object.entries(exported).map(
      ([name, item]) => `console.log(typeof (await import('${name}')).${item});`,
    );
    writeFileSync(join(installed, 'names.mjs'), lines.join('\n'));
    expect(inside(installed, 'node', 'names.mjs')).toBe('function\n'.repeat(lines.length));
  });

  it.each([
    ['node16', 'node16'],
    ['esnext', 'bundler'],
  ])('has types with module %s and moduleResolution %s', (module, resolution) => {
    const lines = Object.entries(exported).map(
      // Without types, the import would be `any` and the multiplication would compile.
      ([name, item]) =>
        `import { ${item} } from '${name}';\n// @ts-expect-error a function is not a number\n${item} * 2;`,
    );
    writeFileSync(join(installed, 'types.ts'), lines.join('\n'));
    const compiler = join(root, 'node_modules/typescript/bin/tsc');
    const options = [
      '--noEmit',
      '--strict',
      '--target',
      'es2022',
      '--module',
      module,
      '--moduleResolution',
      resolution,
    ];
    expect(inside(installed, 'node', compiler, ...options, 'types.ts')).toBe('');
  });

  it('`pitchpole/porcupine-ts/workers` checks partitions in threads', () => {
    writeFileSync(join(installed, 'workers.mjs'), inThreads('pitchpole/porcupine-ts'));
    expect(inside(installed, 'node', 'workers.mjs')).toBe('valid 40\ninvalid [43]\n');
  });

  it('a TypeScript config file can import every subpath in the CLI, in containers and under mutation', () => {
    const imports = Object.entries(exported).map(([name, item]) => `import { ${item} } from '${name}';\n`);
    const count = `[${Object.values(exported)}].filter((item: unknown) => typeof item === 'function').length`;
    // Outside the project, so that only pitchpole's own resolution can find the package.
    const file = join(folder, 'subpaths.config.ts');
    writeFileSync(file, `${imports.join('')}export default defineConfig({ seeds: ${count} });\n`);
    const shown = inside(installed, 'npx', 'pitchpole', 'run', '--config', file, '--show-config');
    expect(shown).toMatch(new RegExp(`^seeds +${imports.length} +config$`, 'm'));

    const harness = './node_modules/pitchpole/dist/harness';
    const entry = { text: `export { default } from ${JSON.stringify(file)};`, folder };
    const lines = [
      `import { writeFileSync } from 'node:fs';`,
      `import { nodeProgram } from '${harness}/worlds/docker/bundle.js';`,
      `import { bundle } from './node_modules/pitchpole/dist/targets/mutate/build.js';`,
      `writeFileSync('container.mjs', await nodeProgram(${JSON.stringify(file)}));`,
      `writeFileSync('mutants.mjs', (await bundle({ entry: ${JSON.stringify(entry)} })).code);`,
      `for (const name of ['container', 'mutants']) console.log((await import(\`./\${name}.mjs\`)).default.seeds);`,
    ];
    writeFileSync(join(installed, 'subpaths.mjs'), lines.join('\n'));
    expect(inside(installed, 'node', 'subpaths.mjs')).toBe(`${imports.length}\n`.repeat(2));
  });

  it('every built-in mechanism can be bundled for mutation, and loaded', { tags: 'release' }, () => {
    const lines = [
      `import { readdirSync, writeFileSync } from 'node:fs';`,
      `import { bundle, ownFolder } from './node_modules/pitchpole/dist/targets/mutate/build.js';`,
      `const folder = ownFolder + '/targets';`,
      `const files = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('/patterns.js'));`,
      `const text = files.map((file, index) => \`export * as m\${index} from './\${file}';\`).join('');`,
      `writeFileSync('built-in.mjs', (await bundle({ entry: { text, folder } })).code);`,
      `console.log(Object.keys(await import('./built-in.mjs')).length);`,
    ];
    writeFileSync(join(installed, 'mutable.mjs'), lines.join('\n'));
    expect(Number(inside(installed, 'node', 'mutable.mjs'))).toBeGreaterThan(20);
  });

  it("a user's mechanism runs, and is bundled for containers", { tags: 'release' }, () => {
    const project = join(installed, 'own');
    mkdirSync(project);
    writeOwnMechanism(project);
    expect(inside(project, 'npx', 'pitchpole', 'run', 'cell', '--seeds', '5')).toMatch(/^2 PASS/m);
    // Loads the bundle as a container would, but without a container's settings.
    const bundle = join(installed, 'node_modules/pitchpole/dist/harness/worlds/docker/bundle.js');
    const lines = [
      `import { writeFileSync } from 'node:fs';`,
      `import { nodeProgram } from ${JSON.stringify(bundle)};`,
      `writeFileSync('node.mjs', await nodeProgram(process.cwd() + '/pitchpole.config.ts'));`,
      `console.log((await import('./node.mjs')).default.targets[0].name);`,
    ];
    writeFileSync(join(project, 'bundle.mjs'), lines.join('\n'));
    expect(inside(project, 'node', 'bundle.mjs')).toBe('cell\n');
  });
});

it('porcupine-ts and elle-ts can be installed without pitchpole', () => {
  const packages = [pack('--workspace', 'porcupine-ts'), pack('--workspace', 'elle-ts')];
  const alone = join(folder, 'checkers');
  install(alone, ...packages.map(({ filename }) => `../${filename}`));
  expect(existsSync(join(alone, 'node_modules/pitchpole'))).toBe(false);
  writeFileSync(join(alone, 'workers.mjs'), inThreads('porcupine-ts'));
  expect(inside(alone, 'node', 'workers.mjs')).toBe('valid 40\ninvalid [43]\n');
  writeFileSync(
    join(alone, 'elle.mjs'),
    "import { checkListAppend } from 'elle-ts';\nconsole.log(typeof checkListAppend);",
  );
  expect(inside(alone, 'node', 'elle.mjs')).toBe('function\n');
});

const inThreads = (name: string): string => `import { checkInWorkers } from '${name}/workers';
const history = (keys, wrong) => Array.from({ length: keys }, (_, key) => [
  { process: key, input: { action: 'put', key: 'k' + key, value: 'v' }, call: 0, return: 1 },
  { process: key, input: { action: 'get', key: 'k' + key }, output: key === wrong ? 'w' : 'v', call: 2, return: 3 },
]).flat();
const options = { workers: 2, keepFree: true };
for (const wrong of [undefined, 21]) {
  const { verdict, linearizations, counterexample } = await checkInWorkers({ module: '${name}', name: 'keyValue' }, history(40, wrong), options);
  console.log(verdict, linearizations?.length ?? JSON.stringify(counterexample.core));
}
`;
