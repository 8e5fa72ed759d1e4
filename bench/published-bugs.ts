/**
 * Published bugs, put into our references: does `pitchpole run` convict them? `npx tsx bench/published-bugs.ts [mechanism[/bug] …]`.
 *
 * What a first look acquits is looked at under faults that are not aimed at it, as the night's suite does. At least nine of ten of each
 * mechanism have to be convicted, and all of our own (`published-bugs/subtle.ts`).
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { seedText } from '../harness/core/util/random.ts';
import { presets } from '../nemeses/presets.ts';
import type { Bug } from './published-bugs/bug.ts';
import { circuitBreaker } from './published-bugs/circuit-breaker.ts';
import { consensus } from './published-bugs/consensus.ts';
import { lock } from './published-bugs/lock.ts';
import { subtle } from './published-bugs/subtle.ts';
import type * as trial from './published-bugs/trial.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const all: Readonly<Record<string, readonly Bug[]>> = { consensus, lock, 'circuit-breaker': circuitBreaker };
const seeds = 20;
const wanted = 0.9;

// Below the project, so that its packages are found.
mkdirSync(join(root, '.pitchpole'), { recursive: true });
const folder = mkdtempSync(join(root, '.pitchpole', 'published-bugs-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

const asked = process.argv.slice(2);
for (const [mechanism, bugs] of Object.entries(all)) await tryAll(mechanism, bugs, 'published', wanted);
for (const [mechanism, bugs] of Object.entries(subtle)) await tryAll(mechanism, bugs, 'subtle', 1);

async function tryAll(mechanism: string, bugs: readonly Bug[], kind: string, leastShare: number): Promise<void> {
  const chosen = bugs.filter(
    ({ name }) => asked.length === 0 || asked.some((one) => `${mechanism}/${name}`.startsWith(one)),
  );
  let convicted = 0;
  for (const bug of chosen) if (await isConvicted(mechanism, bug)) convicted++;
  if (chosen.length === 0) return;
  process.stdout.write(`${mechanism}: ${convicted} of ${chosen.length} ${kind} bugs convicted\n\n`);
  if (convicted < leastShare * chosen.length) process.exitCode = 1;
}

async function isConvicted(mechanism: string, bug: Bug): Promise<boolean> {
  const { tryReference } = await withBug(mechanism, bug);
  const baseSeed = 1;
  const plans = [{}, { weather: presets.gale }, { weather: presets.hurricane }];
  let runs = 0;
  for (const plan of plans) {
    const { convicted, runs: tried } = await tryReference(mechanism, baseSeed, seeds, plan);
    runs += tried;
    if (convicted === undefined) continue;
    const { where, seed, anomalies } = convicted;
    const night = 'weather' in plan ? ', at night' : '';
    process.stdout.write(
      `  ✓ ${bug.name}: ${anomalies.join(', ')} in ${where}, seed ${seedText(seed)}, run ${runs}${night}\n`,
    );
    return true;
  }
  process.stdout.write(`  ○ ${bug.name}: acquitted in ${runs} runs\n      ${bug.about}\n      ${bug.source ?? ''}\n`);
  return false;
}

/** The trial with a reference in which these texts have been replaced. */
async function withBug(mechanism: string, { name, edits }: Bug): Promise<typeof trial> {
  const outfile = join(folder, `${mechanism}-${name}.mjs`);
  const left = new Set(edits);
  const replace = (path: string): string => {
    let text = readFileSync(path, 'utf8');
    const file = relative(join(root, 'targets', 'mechanisms', mechanism), path);
    for (const edit of edits.filter((one) => one.file === file)) {
      if (text.split(edit.from).length !== 2)
        throw new Error(`${name}: ${file} does not hold this text once:\n${edit.from}`);
      text = text.replace(edit.from, () => edit.to);
      left.delete(edit);
    }
    return text;
  };
  await build({
    ...{ entryPoints: [join(root, 'bench/published-bugs/trial.ts')], outfile, bundle: true },
    ...{ platform: 'node', format: 'esm', packages: 'external', logLevel: 'error' },
    plugins: [
      {
        name: 'bug',
        setup: ({ onLoad }) =>
          onLoad({ filter: /mechanisms[\\/].*\.ts$/ }, ({ path }) => ({ contents: replace(path), loader: 'ts' })),
      },
    ],
  });
  if (left.size > 0) throw new Error(`${name}: there is no file ${[...left].map(({ file }) => file).join(', ')}`);
  return (await import(pathToFileURL(outfile).href)) as typeof trial;
}
