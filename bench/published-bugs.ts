/**
 * Injects published bugs into the reference mechanisms and checks that `pitchpole run` detects them.
 *
 * Usage: `npx tsx bench/published-bugs.ts [mechanism[/bug] ...]`
 *
 * A bug that the default scenarios miss is retried under the fault presets, as in the nightly suite. At least 90% of
 * each mechanism's published bugs must be detected, and all of our own (`published-bugs/subtle.ts`).
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { seedText } from '../harness/core/util/random.ts';
import { presets } from '../nemeses/presets.ts';
import type { Bug } from './published-bugs/bug.ts';
import { published } from './published-bugs/published.ts';
import { subtle } from './published-bugs/subtle.ts';
import type * as trial from './published-bugs/trial.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const seeds = 20;
const requiredShare = 0.9;

// Inside the project, so that the bundle can resolve its packages.
mkdirSync(join(root, '.pitchpole'), { recursive: true });
const folder = mkdtempSync(join(root, '.pitchpole', 'published-bugs-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

const filters = process.argv.slice(2);
for (const [mechanism, bugs] of Object.entries(published)) await tryAll(mechanism, bugs, 'published', requiredShare);
for (const [mechanism, bugs] of Object.entries(subtle)) await tryAll(mechanism, bugs, 'subtle', 1);

async function tryAll(mechanism: string, bugs: readonly Bug[], kind: string, minShare: number): Promise<void> {
  const chosen = bugs.filter(
    ({ name }) => filters.length === 0 || filters.some((item) => `${mechanism}/${name}`.startsWith(item)),
  );
  let detected = 0;
  for (const bug of chosen) if (await isDetected(mechanism, bug)) detected++;
  if (chosen.length === 0) return;
  process.stdout.write(`${mechanism}: ${detected} of ${chosen.length} ${kind} bugs detected\n\n`);
  if (detected < minShare * chosen.length) process.exitCode = 1;
}

async function isDetected(mechanism: string, bug: Bug): Promise<boolean> {
  const { tryReference } = await withBug(mechanism, bug);
  const baseSeed = 1;
  const plans = [{}, { faultPlan: presets.moderate }, { faultPlan: presets.severe }];
  let runs = 0;
  for (const plan of plans) {
    const { detected, runs: tried } = await tryReference(mechanism, baseSeed, seeds, plan);
    runs += tried;
    if (detected === undefined) continue;
    const { where, seed, anomalies } = detected;
    const suffix = 'faultPlan' in plan ? ', under a fault preset' : '';
    process.stdout.write(
      `  ✓ ${bug.name}: ${anomalies.join(', ')} in ${where}, seed ${seedText(seed)}, run ${runs}${suffix}\n`,
    );
    return true;
  }
  process.stdout.write(
    `  ○ ${bug.name}: not detected in ${runs} runs\n      ${bug.about}\n      ${bug.source ?? ''}\n`,
  );
  return false;
}

/** Bundles and imports `trial.ts` with the bug's edits applied. */
async function withBug(mechanism: string, { name, edits }: Bug): Promise<typeof trial> {
  const outfile = join(folder, `${mechanism}-${name}.mjs`);
  const unapplied = new Set(edits);
  const replace = (path: string): string => {
    let text = readFileSync(path, 'utf8');
    const file = relative(join(root, 'targets', 'mechanisms', mechanism), path);
    for (const edit of edits.filter((item) => item.file === file)) {
      if (text.split(edit.from).length !== 2)
        throw new Error(`${name}: ${file} must contain this text exactly once:\n${edit.from}`);
      text = text.replace(edit.from, () => edit.to);
      unapplied.delete(edit);
    }
    return text;
  };
  await build({
    entryPoints: [join(root, 'bench/published-bugs/trial.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'error',
    plugins: [
      {
        name: 'bug',
        setup: ({ onLoad }) =>
          onLoad({ filter: /mechanisms[\\/].*\.ts$/ }, ({ path }) => ({ contents: replace(path), loader: 'ts' })),
      },
    ],
  });
  if (unapplied.size > 0)
    throw new Error(`${name}: there is no file ${[...unapplied].map(({ file }) => file).join(', ')}`);
  return (await import(pathToFileURL(outfile).href)) as typeof trial;
}
