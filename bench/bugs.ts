/**
 * Injects bugs into the reference mechanisms and checks that `pitchpole run <mechanism> --variant fixed` finds them.
 *
 * Usage: `npm run bench -- bugs [--set name,...] [--seed 1,...] [mechanism[/bug] ...]`
 *
 * The sets and their goals are in `bugs/sets.ts`. Without `--set`, all run. A bug counts as found only
 * if it is found on every base seed. The exit code is 1 if a set misses its goal or a bug could not be tried.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { quickSeeds } from '../controller/running/run-suite.ts';
import { errorMessage } from '../harness/core/util/errors.ts';
import { presets } from '../nemeses/presets.ts';
import type { Bug } from './bugs/bug.ts';
import { withBug } from './bugs/inject.ts';
import { type Goal, goals, loadBugs } from './bugs/sets.ts';
import { isFound, type Outcome, tryBug } from './bugs/trial.ts';

const defaultRun = { seeds: quickSeeds, overrides: {} };
const longerRuns = [{}, { faultPlan: presets.moderate }, { faultPlan: presets.severe }].map((overrides) => ({
  seeds: 20,
  overrides,
}));

const labels: Readonly<Record<Outcome['kind'], string>> = {
  visible: 'found',
  'white-box': 'white box',
  error: 'ERROR',
  inconclusive: 'MISSED',
  missed: 'MISSED',
};

const { values, positionals: filters } = parseArgs({
  options: { set: { type: 'string' }, seed: { type: 'string', default: '1' } },
  allowPositionals: true,
});
const baseSeeds = values.seed
  .split(',')
  .map((text) =>
    /^\d+$/.test(text) ? Number(text) : refuse(`\`${text}\` is not a seed. Use a list such as 1,101,201.`),
  );
const named = (await loadBugs()).filter(
  ({ mechanism, bug }) => filters.length === 0 || filters.some((filter) => isNamed(filter, mechanism, bug)),
);
const sets = new Map(Object.entries(goals));
const chosen = (values.set?.split(',') ?? [...sets.keys()]).map((name) => ({
  name,
  goal: sets.get(name) ?? refuse(`There is no set \`${name}\`. Available: ${[...sets.keys()].join(', ')}.`),
  bugs: named.filter(({ bug }) => bug.set === name),
}));
for (const filter of filters) {
  if (!chosen.some(({ bugs }) => bugs.some(({ mechanism, bug }) => isNamed(filter, mechanism, bug))))
    refuse(`No bug of the chosen sets is called \`${filter}\`. Name a mechanism, or a bug as mechanism/bug.`);
}

const root = mkdtempSync(join(tmpdir(), 'pitchpole-bugs-'));
process.on('exit', () => rmSync(root, { recursive: true, force: true }));

for (const { name, goal, bugs } of chosen) {
  const groups = new Map<string, (readonly Outcome[])[]>();
  for (const { mechanism, bug } of bugs) {
    const group = goal.perMechanism ? `${name}, ${mechanism}` : name;
    groups.set(group, [...(groups.get(group) ?? []), await tryOnEachSeed(mechanism, bug, goal)]);
  }
  for (const [group, results] of groups) summarize(group, results, goal);
}

function isNamed(filter: string, mechanism: string, { name }: Bug): boolean {
  return filter === mechanism || filter === `${mechanism}/${name}`;
}

async function tryOnEachSeed(mechanism: string, bug: Bug, { searchesLonger }: Goal): Promise<readonly Outcome[]> {
  const folder = mkdtempSync(join(root, 'bug-'));
  const outcomes: Outcome[] = [];
  const report = (outcome: Outcome): void => {
    outcomes.push(outcome);
    process.stdout.write(`${labels[outcome.kind].padEnd(10)} ${mechanism}/${bug.name}: ${outcome.because}\n`);
  };
  try {
    const registry = await withBug(mechanism, bug, folder);
    for (const baseSeed of baseSeeds) {
      const trial = { mechanism, registry, baseSeed, folder };
      let outcome = await tryBug({ ...trial, ...defaultRun });
      for (const run of searchesLonger ? longerRuns : []) {
        if (isFound(outcome) || outcome.kind === 'error') break;
        const { kind, because } = await tryBug({ ...trial, ...run });
        outcome = { kind, because: `${because}, in a longer search` };
      }
      report(outcome);
    }
  } catch (error) {
    report({ kind: 'error', because: errorMessage(error) });
  }
  if (!outcomes.every(isFound))
    process.stdout.write(`${' '.repeat(10)} ${[bug.about, bug.source ?? ''].join(' ').trim()}\n`);
  rmSync(folder, { recursive: true, force: true });
  return outcomes;
}

function summarize(group: string, results: readonly (readonly Outcome[])[], goal: Goal): void {
  const total = results.length;
  const found = results.filter((outcomes) => outcomes.every(isFound)).length;
  const visible = results.filter((outcomes) => outcomes.every(({ kind }) => kind === 'visible')).length;
  const errors = results.filter((outcomes) => outcomes.some(({ kind }) => kind === 'error')).length;
  const passes = errors === 0 && found / total >= goal.found && visible / total >= (goal.visible ?? 0);
  const untried = errors === 0 ? '' : `; ${errors} could not be tried`;
  process.stdout.write(
    `${passes ? 'PASS' : 'FAIL'} ${group}: ${found} of ${total} found, ${visible} without white-box rules${untried}\n`,
  );
  if (!passes) process.exitCode = 1;
}

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}
