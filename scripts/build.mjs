// Builds `dist`: the compiled sources, the two container bundles and the report's app.
// It always starts from scratch, so that moved or deleted files do not end up in the package.
import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, cpSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { posix, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
process.chdir(root);

// In a clone, the first `npx pitchpole` links the package into npm's cache and runs `prepare` again. Skip that second build.
const { npm_command: command, npm_lifecycle_event: event } = process.env;
if (command === 'exec' && event === 'prepare' && existsSync('dist/claims/claims.tsv')) process.exit(0);

for (const folder of ['dist', 'checkers/porcupine/dist', 'checkers/elle/dist'])
  rmSync(folder, { recursive: true, force: true });

run('node_modules/typescript/bin/tsc', '-b', 'tsconfig.build.json');

// A container has only Node.js, so these programs are bundled with all of their imports.
await build({
  entryPoints: { entry: 'controller/container-entry.ts', agent: 'harness/docker/agent.ts' },
  outdir: 'dist/container',
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'esm',
  logLevel: 'warning',
  // CommonJS libraries need `require`.
  banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
});

cpSync('harness/docker/agent/perl', 'dist/container/perl', { recursive: true });

// Every worker thread of a suite loads the real systems, and one file loads much faster than their many modules.
const systems = resolve('dist/targets/systems');
const externalizeOthers = ({ path, resolveDir }) => {
  const from = relative(systems, resolve(resolveDir, path)).replaceAll(sep, posix.sep);
  return from.startsWith('..') ? { path: from, external: true } : undefined;
};
await build({
  entryPoints: [resolve(systems, 'index.js')],
  outdir: systems,
  allowOverwrite: true,
  bundle: true,
  packages: 'external',
  platform: 'node',
  format: 'esm',
  logLevel: 'warning',
  plugins: [{ name: 'systems-only', setup: (plugin) => plugin.onResolve({ filter: /^\.\./ }, externalizeOthers) }],
});

// The Java sources of the images are read at run time, relative to the bundle.
for (const file of readdirSync('targets/systems', { recursive: true })) {
  if (file.endsWith('.java')) copyFileSync(`targets/systems/${file}`, `dist/targets/systems/${file}`);
}

// These C sources are compiled on the user's machine, on first use.
cpSync('harness/sim/lockstep/native', 'dist/harness/sim/lockstep/native', { recursive: true });

run('scripts/bundle-cli.mjs');
run('reports/html/build.mjs');

copyFileSync('claims/claims.tsv', 'dist/claims/claims.tsv');

chmodSync('dist/cli/main.js', 0o755);

function run(script, ...args) {
  const { status } = spawnSync(process.execPath, [script, ...args], { stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}
