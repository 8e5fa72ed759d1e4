// Bundles the library and the command line in one build with splitting, so that each module exists once.
import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { build, transform } from 'esbuild';

export const common = { bundle: true, platform: 'node', target: 'node20', format: 'esm', logLevel: 'warning' };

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
  'harness/docker/bundle',
  'harness/mutate/build',
  'harness/mutate/worker',
  'harness/suite/workers/worker',
  'reports/html/assets',
];

/** @param forMutants The modules that built-in mechanisms import. `harness/mutate/build.ts` links mutants to them. */
export async function bundlePackage(forMutants) {
  const generated = {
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
    plugin.onResolve({ filter: /^(node:|commander$)/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'required' } : undefined,
    );
    plugin.onLoad({ filter: /./, namespace: 'required' }, ({ path }) => ({ contents: requiring(path) }));
    plugin.onLoad({ filter: /\.ts$/ }, ({ path }) => withOwnUrl(path));
  };
  await build({
    ...common,
    entryPoints: [
      ...entries.map((out) => ({ in: `${out}.ts`, out })),
      { in: 'generated:modules', out: 'harness/mutate/modules' },
    ],
    outdir: 'dist',
    chunkNames: 'chunks/[name]-[hash]',
    splitting: true,
    packages: 'external',
    plugins: [{ name: 'pitchpole', setup }],
  });
}

const requiring = (name) =>
  name.startsWith('node:')
    ? `module.exports = process.getBuiltinModule('${name}');`
    : `module.exports = process.getBuiltinModule('node:module').createRequire(require('generated:dist').dist)('${name}');`;

/** Keeps `import.meta.url` at the module's own place in `dist`, whichever chunk its code moves to. */
async function withOwnUrl(file) {
  const source = readFileSync(file, 'utf8');
  const path = relative('.', file).replaceAll(sep, '/').replace(/\.ts$/, '.js');
  // The registry reads the query of its real URL.
  if (!source.includes('import.meta.url') || path === 'controller/registry.js') return undefined;
  const { code } = await transform(source, { loader: 'ts', define: { 'import.meta.url': 'moduleUrl' } });
  const header = `import { dist } from 'generated:dist';\nconst moduleUrl = new URL('${path}', dist).href;\n`;
  return { contents: code.replace(/^(#!.*\n)?/, `$&${header}`) };
}
