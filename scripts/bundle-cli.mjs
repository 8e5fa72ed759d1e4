// Bundles the modules that every command loads, and those of `check` and `convert`, in place. Node.js needs longer to find and
// link a few hundred small modules than to start itself.
import { readFileSync } from 'node:fs';
import { dirname, posix, relative, resolve, sep } from 'node:path';
import { build } from 'esbuild';

const dist = resolve('dist');
const relativeUrl = (from, to) => `./${relative(from, to).replaceAll(sep, posix.sep)}`;

/** A module with variables or an error class must exist only once, because the code outside the bundles imports it too. */
const isShared = (file) => /^(let|export let|export class \w+ extends Error) /m.test(readFileSync(file, 'utf8'));

/** Importing a built-in or CommonJS module makes Node.js analyze all of its exports first. `require` does not. */
const isRequired = (name) => name.startsWith('node:') || ['commander', 'fastest-levenshtein'].includes(name);

/** @param entries Files in `dist`, all at the same depth. The chunks that they share go beside the first. */
async function bundle(entries) {
  const files = entries.map((entry) => resolve(dist, entry));
  const folder = dirname(files[0]);
  // A path through `dist` is right for every output file.
  const fromOutput = (file) => posix.join(relativeUrl(folder, dist), relativeUrl(dist, file));
  const setup = (plugin) => {
    plugin.onResolve({ filter: /./ }, ({ path, kind, resolveDir }) => {
      if (kind === 'entry-point' || path.startsWith('pitchpole/')) return undefined;
      if (kind === 'import-statement' && isRequired(path)) return { path, namespace: 'required' };
      if (!path.startsWith('.')) return { path, external: true };
      const file = resolve(resolveDir, path);
      if (!file.startsWith(dist) || files.includes(file)) return undefined;
      return kind === 'dynamic-import' || isShared(file) ? { path: fromOutput(file), external: true } : undefined;
    });
    plugin.onLoad({ filter: /./, namespace: 'required' }, ({ path }) => ({
      contents: `module.exports = requireHere('${path}');`,
    }));
    plugin.onLoad({ filter: /\.js$/ }, ({ path }) => {
      const url = `new URL('${fromOutput(path)}', import.meta.url).href`;
      return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', `(${url})`) };
    });
  };
  await build({
    entryPoints: files,
    outdir: dist,
    outbase: dist,
    chunkNames: `${relativeUrl(dist, folder)}/chunk-[hash]`,
    allowOverwrite: true,
    bundle: true,
    splitting: files.length > 1,
    platform: 'node',
    format: 'esm',
    logLevel: 'warning',
    banner: {
      js: "const requireHere = globalThis.process.getBuiltinModule('node:module').createRequire(import.meta.url);",
    },
    // The tsconfig's paths would lead to the sources of the checker packages.
    tsconfigRaw: {},
    plugins: [{ name: 'in-place', setup }],
  });
}

await bundle(['cli/main.js']);
await bundle(['controller/options/offline.js']);
await bundle(['cli/history-check/jobs.js', 'cli/commands/check.js', 'cli/commands/convert.js']);
