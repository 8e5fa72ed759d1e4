/**
 * Measures how time and peak memory grow on generated histories of 1,000 to 1,000,000 operations, each in a fresh process.
 * Porcupine gets a few seconds per history, and skips the larger sizes after its first timeout.
 */

import { formatMs, openTable } from '../shared/table.ts';
import { inFreshProcess, type MeasuredPlan } from './fresh-process.ts';
import { generate, kindNames, type Plan, SEARCHED } from './generate.ts';
import { type PlanResult, printGoals } from './goals.ts';
import { startPorcupineGo, writeForPorcupine } from './porcupine-go.ts';

const SIZES = [1_000, 10_000, 100_000, 1_000_000];
const CLIENTS = [4, 50];
/** Seeds for the histories that have no fast path. */
const SEEDS = [1, 2, 3, 4, 5];
const GO_LIMIT_MS = 5_000;
const REPETITIONS = { milliseconds: 400, count: 20 };

const HEAD = [
  'history',
  'clients',
  'operations',
  'seed',
  'verdict',
  'first ms',
  'best ms',
  'CPU ms',
  'ns/(n log n)',
  'peak MB (before)',
];
const WIDTHS = [21, 7, 10, 4, 7, 8, 8, 8, 12, 16];

/** Prints each row as it is measured, then the performance goals. Returns false if a verdict is wrong. */
export async function growth(program: string | undefined): Promise<boolean> {
  const goColumn = program === undefined ? [] : ['Go ms'];
  console.log(
    '\nGenerated histories, each in a fresh process. `ns/(n log n)` is constant if CPU time grows as n log n.\n',
  );
  const print = openTable([...HEAD, ...goColumn], [...WIDTHS, 12]);
  const all: PlanResult[] = [];
  for (const { plans, isTimedInGo } of series()) {
    let hasGoGivenUp = false;
    for (const plan of plans) {
      const measurement = (await inFreshProcess({
        task: 'generated',
        repetitions: REPETITIONS,
        ...plan,
      })) as MeasuredPlan;
      all.push({ plan, measurement });
      let go = '';
      if (program !== undefined && isTimedInGo) {
        go = hasGoGivenUp ? 'not tried' : await timedInGo(program, plan);
        hasGoGivenUp ||= !/^\d/.test(go);
      }
      print([...rowOf(plan, measurement), go]);
    }
  }
  return printGoals(all);
}

interface Series {
  /** In order of increasing size. */
  readonly plans: readonly Plan[];
  readonly isTimedInGo: boolean;
}

function* series(): Generator<Series> {
  const forms = CLIENTS.flatMap((clients) => [false, true].map((mutated) => ({ clients, mutated })));
  for (const kind of kindNames) {
    for (const form of forms) {
      yield { plans: SIZES.map((operations) => ({ kind, operations, seed: 1, ...form })), isTimedInGo: true };
    }
    if (kind !== SEARCHED) continue;
    for (const form of forms) {
      const plans = SEEDS.slice(1).map((seed) => ({ kind, operations: 100_000, seed, ...form }));
      yield { plans, isTimedInGo: false };
    }
  }
}

function rowOf({ kind, mutated, clients, operations, seed }: Plan, measurement: MeasuredPlan): string[] {
  const perStep = (1e6 * measurement.cpuMs) / (operations * Math.log2(operations));
  return [
    `${kind}${mutated ? ', mutated' : ''}`,
    `${clients}`,
    `${operations}`,
    `${seed}`,
    measurement.reason === undefined ? measurement.verdict : `unknown (${measurement.reason})`,
    formatMs(measurement.firstMs),
    formatMs(measurement.bestMs),
    formatMs(measurement.cpuMs),
    perStep.toFixed(1),
    `${Math.round(measurement.peakMb)} (${Math.round(measurement.beforeMb)})`,
  ];
}

async function timedInGo(program: string, plan: Plan): Promise<string> {
  const path = writeForPorcupine(plan.kind, generate(plan).operations);
  const theirs = startPorcupineGo(program);
  await theirs.load('it', 'generated', path);
  const { verdict, ms } = await theirs.run('it', GO_LIMIT_MS);
  theirs.close();
  if (ms === undefined) return verdict;
  return verdict === 'unknown' ? `> ${GO_LIMIT_MS}` : `${formatMs(ms)} ${verdict}`;
}
