// Everything that a clone needs to run: compiled folders, the two programs that run inside containers, the report's app.
// It begins from nothing each time, so that no file of a folder that has moved can linger in the package.
import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { posix, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
process.chdir(root);

// In a clone the first `npx pitchpole` links the package into npm's cache, and so asks for the build that `npm ci` has just made.
const { npm_command: command, npm_lifecycle_event: event } = process.env;
if (command === 'exec' && event === 'prepare' && existsSync('dist/claims/claims.tsv')) process.exit(0);

for (const folder of ['dist', 'checkers/porcupine/dist', 'checkers/elle/dist'])
  rmSync(folder, { recursive: true, force: true });

run('node_modules/typescript/bin/tsc', '-b', 'tsconfig.build.json');

// A container holds Node and nothing else, so these two carry all that they import.
await build({
  entryPoints: { entry: 'cli/container-entry.ts', agent: 'harness/docker/agent.ts' },
  outdir: 'dist/container',
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'esm',
  logLevel: 'warning',
  // Libraries that still ask for modules in the old way need a `require`.
  banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
});

// Every command and every worker thread loads the real systems, and as one file they cost a fraction of their many modules.
const systems = resolve('dist/targets/systems');
const leaveOthersOut = ({ path, resolveDir }) => {
  const from = relative(systems, resolve(resolveDir, path)).replaceAll(sep, posix.sep);
  return from.startsWith('..') ? { path: from, external: true } : undefined;
};
await build({
  entryPoints: [resolve(systems, 'index.js')],
  outdir: systems,
  allowOverwrite: true,
  bundle: true,
  platform: 'node',
  format: 'esm',
  logLevel: 'warning',
  plugins: [{ name: 'systems-only', setup: (plugin) => plugin.onResolve({ filter: /^\.\./ }, leaveOthersOut) }],
});

// The Java sources of the images are read at run time, relative to the bundle.
for (const file of readdirSync('targets/systems', { recursive: true })) {
  if (file.endsWith('.java')) copyFileSync(`targets/systems/${file}`, `dist/targets/systems/${file}`);
}

run('reports/html/build.mjs');

copyFileSync('claims/claims.tsv', 'dist/claims/claims.tsv');

chmodSync('dist/cli/main.js', 0o755);

function run(script, ...args) {
  const { status } = spawnSync(process.execPath, [script, ...args], { stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}
