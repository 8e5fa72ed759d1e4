/**
 * Checks that container runs leave nothing behind. It runs random fault schedules concurrently, each in its own process, and
 * sends SIGKILL to one in ten at a random time. If a run ends before it is killed, the next one is killed instead. Leftovers
 * are checked after each run, and again for all runs at the end.
 *
 * Usage: `npm run bench -- soak [--runs 500] [--seed 1] [--jobs 2] [--results soak.jsonl]`
 *
 * Ctrl-C waits for the current runs, and the same command resumes from the results file. Verdicts are printed but do not
 * affect the exit code, because wiped and corrupted disks can destroy the data of a majority.
 */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { sum, sumBy } from 'es-toolkit';
import { formatDuration } from '../harness/core/measure/format.ts';
import { createRandom } from '../harness/core/util/random.ts';
import { connectEngine, requireEngine } from '../harness/worlds/docker/engine/engine.ts';
import { compileController } from './soak/compile.ts';
import { remainsOf, type Soaked, soak } from './soak/schedule.ts';

/** One line of the results file. */
type Outcome = Soaked & { readonly seed: number; readonly number: number };

/** One in this many runs is killed. */
const killedShare = 10;
/** The assumed duration of a run until one has completed. */
const firstGuessMs = 8_000;

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '500' },
    seed: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '2' },
    results: { type: 'string', default: 'soak.jsonl' },
  },
});
const [runs, seed, jobs] = [values.runs, values.seed, values.jobs].map(Number) as [number, number, number];
const file = values.results;

const engine = connectEngine();
const { version } = await requireEngine(engine);
const outcomes: Outcome[] = existsSync(file)
  ? readFileSync(file, 'utf8')
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as Outcome)
      .filter((outcome) => outcome.seed === seed && outcome.number < runs)
  : [];
const [already, began] = [outcomes.length, performance.now()];
const done = new Set(outcomes.map(({ number }) => number));
const todo = Array.from({ length: runs }, (_, number) => number).filter((number) => !done.has(number));
const random = createRandom(seed);
let [stopping, killing] = [false, 0];
process.once('SIGINT', () => {
  stopping = true;
  console.log('Stopping after the current runs.');
});

console.log(
  `${runs} random schedules on containers, ${already} already done; Docker ${version}, seed ${seed}, ${jobs} at a time`,
);
const { program, remove } = await compileController();
try {
  await Promise.all(Array.from({ length: jobs }, work));
} finally {
  await remove();
}
await conclude();

async function work(): Promise<void> {
  for (let number = todo.shift(); number !== undefined && !stopping; number = todo.shift()) {
    const kill = killMoment(number);
    killing += Number(kill !== undefined);
    const outcome: Outcome = { seed, number, ...(await soak(engine, program, seed * 1_000_000 + number, kill)) };
    killing -= Number(kill !== undefined);
    outcomes.push(outcome);
    appendFileSync(file, `${JSON.stringify(outcome)}\n`);
    printOutcome(outcome);
  }
}

/** A uniformly random time within a typical run, or undefined if this run is not to be killed. */
function killMoment(number: number): number | undefined {
  const killed = outcomes.filter((outcome) => outcome.killed).length;
  if (killed + killing >= Math.floor((number + killedShare / 2) / killedShare)) return undefined;
  const whole = outcomes.filter((outcome) => !outcome.killed).slice(-20);
  const typical = whole.length === 0 ? firstGuessMs : sumBy(whole, ({ lasted }) => lasted) / whole.length;
  return 50 + random.split(`kill:${number}`).unit() * typical;
}

function printOutcome(outcome: Outcome): void {
  const { number, run = 'nothing created', killed, lasted, result, broken, left, swept, goneAfter, remained } = outcome;
  const verdict = [result?.valid, ...(result?.anomalies ?? [])];
  const how = killed
    ? `killed after ${seconds(lasted)}, ${remained} resources cleaned up after ${seconds(goneAfter)}${swept ? ', swept' : ''}`
    : (broken ??
      `${result?.faultPlan}, ${result?.struck.length} faults, ${result?.skipped.length} skipped, ${verdict.join(' ')}, ${seconds(lasted)}`);
  const elapsed = (performance.now() - began) / 1000;
  const each = elapsed / (outcomes.length - already);
  const rest = `${each.toFixed(1)} s each, ${Math.ceil((each * (runs - outcomes.length)) / 60)} min left`;
  console.log(
    `${outcomes.length}/${runs} #${number} ${run}: ${how}${left.length === 0 ? '' : `; LEFT: ${left.join(', ')}`} (${rest})`,
  );
  for (const warning of result?.doubts ?? []) console.log(`    warning: ${warning}`);
}

async function conclude(): Promise<void> {
  // Check all runs again, in case a resource appeared after its run was checked.
  const late: string[] = [];
  for (const { run } of outcomes) late.push(...(await remainsOf(engine, run)));
  for (const name of late) console.log(`LEFT at the end: ${name}`);
  const count = (is: (outcome: Outcome) => boolean): number => outcomes.filter(is).length;
  const injected = outcomes.flatMap(({ result }) => result?.struck ?? []);
  const verdicts = new Map<string, number>();
  for (const { result } of outcomes)
    if (result !== undefined) verdicts.set(result.valid, (verdicts.get(result.valid) ?? 0) + 1);
  const [dirty, broken] = [count(({ left }) => left.length > 0), count((outcome) => outcome.broken !== undefined)];
  const killed = outcomes.filter((outcome) => outcome.killed);
  const whole = outcomes.filter((outcome) => !outcome.killed);
  const mean = (numbers: readonly number[]): string => seconds(sum(numbers) / Math.max(1, numbers.length));
  console.log(
    [
      `${outcomes.length} of ${runs} schedules, ${outcomes.length - already} of them now in ${((performance.now() - began) / 60_000).toFixed(1)} min`,
      `${injected.length} faults of ${new Set(injected).size} kinds injected, ${count(({ result }) => (result?.doubts.length ?? 0) > 0)} runs with an unverified fault`,
      `a complete run takes ${mean(whole.map(({ lasted }) => lasted))}; verdicts: ${[...verdicts].map(([name, times]) => `${name} ${times}`).join(', ')}`,
      `${killed.length} controllers killed after ${mean(killed.map(({ lasted }) => lasted))}, cleaned up after ${mean(killed.map(({ goneAfter }) => goneAfter))}, ` +
        `at most ${seconds(Math.max(0, ...killed.map(({ goneAfter }) => goneAfter)))}; ${count(({ swept }) => swept)} needed a sweep`,
      ...(broken === 0 ? [] : [`${broken} exited without a result`]),
      dirty + late.length === 0 ? 'nothing was left behind' : `${dirty} left something behind`,
    ].join('\n'),
  );
  process.exitCode = dirty + late.length + broken > 0 ? 1 : stopping ? 130 : 0;
}

function seconds(milliseconds: number): string {
  return formatDuration(milliseconds * 1e6);
}
