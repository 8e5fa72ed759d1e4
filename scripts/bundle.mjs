// Bundles the library and the command line in one build with splitting, so that each module exists once.
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { relative, resolve, sep } from 'node:path';
import { build, transform } from 'esbuild';

export const common = { bundle: true, platform: 'node', target: 'node26', format: 'esm', logLevel: 'warning' };

/** The modules that are loaded by their path: exports, the command, threads, child processes and the bundlers. */
const entries = [
  'api/index',
  'api/generators',
  'api/sim',
  'api/test',
  'cli/main',
  'cli/history-check/job-process',
  'controller/in-test',
  'controller/registry',
  'controller/start-node',
  'harness/worlds/docker/bundle',
  'targets/mutate/build',
  'targets/mutate/worker',
  'controller/suite/workers/worker',
  'reports/html/assets',
];

/**
 * Every command loads these and their imports. They share one chunk only if all other modules import them too.
 * They end up in the bundles for containers, so they must not import `commander`.
 */
const base = [
  'controller/options/table.ts',
  'controller/screen.ts',
  'harness/core/test/test.ts',
  'harness/core/util/shell.ts',
  // Each has a few lines and no imports, and would be a chunk of its own.
  'harness/core/model/configuration-report.ts',
  'harness/core/model/node.ts',
  'harness/core/model/reloaded-targets.ts',
  'harness/core/model/stack/stub.ts',
  'harness/core/model/steps.ts',
  'harness/core/util/descriptor.ts',
  'harness/core/util/preferring.ts',
];

/**
 * Only these stay outside the bundle. The small libraries among the `devDependencies` are copied into it, because each would
 * cost every process and thread 10 to 100 ms to load from its many files.
 */
const { dependencies, peerDependencies } = JSON.parse(
  readFileSync(new URL('../package.json', import.meta.url), 'utf8'),
);
const external = ['pitchpole', ...Object.keys({ ...dependencies, ...peerDependencies })];

/** The option table needs only the names of elle-ts's models, which are not worth loading all of it. */
const elleNames = {
  name: 'elle names',
  setup: (plugin) =>
    plugin.onResolve({ filter: /^pitchpole\/elle-ts$/ }, ({ importer }) =>
      importer === resolve('controller/maelstrom/options.ts')
        ? { path: resolve('checkers/elle/src/consistency/models.ts') }
        : undefined,
    ),
};

/**
 * @param forMutants The modules that built-in mechanisms import. `targets/mutate/build.ts` links mutants to them.
 * @returns the files that the bundle was made from
 */
export async function bundlePackage(forMutants) {
  const { metafile } = await build({
    ...common,
    entryPoints: base,
    outdir: 'dist',
    external,
    plugins: [elleNames],
    metafile: true,
    write: false,
  });
  const generated = {
    base: ['generated:dist', ...base.map((path) => `./${path}`)].map((path) => `import '${path}';`).join(''),
    // Several entries import it, so it is always in a chunk.
    dist: "export const dist = new URL('../', import.meta.url);",
    modules: forMutants.map((path) => `export * as '${path}' from './${path}.ts';`).join('\n'),
  };
  const setup = (plugin) => {
    plugin.onResolve({ filter: /^generated:/ }, ({ path }) => ({ path: path.split(':')[1], namespace: 'generated' }));
    plugin.onLoad({ filter: /./, namespace: 'generated' }, ({ path }) => ({
      contents: generated[path],
      resolveDir: '.',
    }));
    // Importing a built-in or CommonJS module makes Node.js analyze all of its exports first. `require` does not.
    plugin.onResolve({ filter: /^[\w:/]+$/ }, ({ path, kind, importer }) => {
      if (kind === 'dynamic-import' || !(isBuiltin(path) || path === 'commander')) return undefined;
      // A copy for each importer keeps these from becoming chunks.
      return { path, namespace: 'required', suffix: `?${relative('.', importer)}` };
    });
    plugin.onLoad({ filter: /./, namespace: 'required' }, ({ path }) => ({ contents: requiring(path) }));
    plugin.onLoad({ filter: /\.ts$/ }, async ({ path: file }) => {
      const path = relative('.', file).replaceAll(sep, '/');
      const code = await withOwnUrl(path);
      return { contents: path in metafile.inputs ? code : `${code}\nimport 'generated:base';`, loader: 'ts' };
    });
  };
  const bundled = await build({
    ...common,
    entryPoints: [
      ...entries.map((out) => ({ in: `${out}.ts`, out })),
      { in: 'generated:modules', out: 'targets/mutate/modules' },
    ],
    outdir: 'dist',
    chunkNames: 'chunks/[name]-[hash]',
    splitting: true,
    external,
    plugins: [elleNames, { name: 'pitchpole', setup }],
    metafile: true,
  });
  return Object.keys(bundled.metafile.inputs);
}

const requiring = (name) =>
  isBuiltin(name)
    ? `module.exports = process.getBuiltinModule('${name}');`
    : `module.exports = process.getBuiltinModule('node:module').createRequire(require('generated:dist').dist)('${name}');`;

/** Keeps `import.meta.url` at the module's own place in `dist`, whichever chunk its code moves to. */
async function withOwnUrl(file) {
  const source = readFileSync(file, 'utf8');
  const path = file.replace(/\.ts$/, '.js');
  // The registry reads the query of its real URL.
  if (!source.includes('import.meta.url') || path === 'controller/registry.js') return source;
  const { code } = await transform(source, { loader: 'ts', define: { 'import.meta.url': 'moduleUrl' } });
  const header = `import { dist } from 'generated:dist';\nconst moduleUrl = new URL('${path}', dist).href;\n`;
  return code.replace(/^(#!.*\n)?/, `$&${header}`);
}
