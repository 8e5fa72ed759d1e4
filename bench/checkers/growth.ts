/**
 * Histories that are made here, of a thousand to a million operations: how the time grows, and the peak of memory. Each is
 * checked in a process of its own. Porcupine gets a few seconds for each and, once it has failed at a size, is not asked for a
 * larger one.
 */
import { inFreshProcess, type MeasuredPlan } from './fresh-process.ts';
import { generate, kindNames, type Plan, SEARCHED } from './generate.ts';
import { startPorcupineGo, writeForPorcupine } from './porcupine-go.ts';
import { type Grown, keepsPromises } from './promises.ts';
import { openTable, shown } from './table.ts';

const SIZES = [1_000, 10_000, 100_000, 1_000_000];
const CLIENTS = [4, 50];
/** Of the histories that have no fast path. */
const SEEDS = [1, 2, 3, 4, 5];
const GO_LIMIT_MS = 5_000;
const AGAIN = { milliseconds: 400, most: 20 };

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

/** Prints the rows as they are measured, and then what of the promises they keep; false if one is broken. */
export async function growth(program: string | undefined): Promise<boolean> {
  const perhapsGo = program === undefined ? [] : ['Go ms'];
  console.log(
    '\nGenerated histories, each in a fresh process. `ns/(n log n)`, of CPU time: steady means that it grows as n log n.\n',
  );
  const print = openTable([...HEAD, ...perhapsGo], [...WIDTHS, 12]);
  const all: Grown[] = [];
  for (const { plans, isTimedInGo } of series()) {
    let hasGoGivenUp = false;
    for (const plan of plans) {
      const its = (await inFreshProcess({ task: 'generated', again: AGAIN, ...plan })) as MeasuredPlan;
      all.push({ plan, its });
      let go = '';
      if (program !== undefined && isTimedInGo) {
        go = hasGoGivenUp ? 'not tried' : await timedInGo(program, plan);
        hasGoGivenUp ||= !/^\d/.test(go);
      }
      print([...rowOf(plan, its), go]);
    }
  }
  return keepsPromises(all);
}

interface Series {
  /** Of growing size. */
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

function rowOf({ kind, mutated, clients, operations, seed }: Plan, its: MeasuredPlan): string[] {
  const perStep = (1e6 * its.cpuMs) / (operations * Math.log2(operations));
  return [
    `${kind}${mutated ? ', mutated' : ''}`,
    `${clients}`,
    `${operations}`,
    `${seed}`,
    its.reason === undefined ? its.verdict : `unknown (${its.reason})`,
    shown(its.firstMs),
    shown(its.bestMs),
    shown(its.cpuMs),
    perStep.toFixed(1),
    `${Math.round(its.peakMb)} (${Math.round(its.beforeMb)})`,
  ];
}

async function timedInGo(program: string, plan: Plan): Promise<string> {
  const path = writeForPorcupine(plan.kind, generate(plan).operations);
  const theirs = startPorcupineGo(program);
  await theirs.load('it', 'generated', path);
  const { verdict, ms } = await theirs.run('it', GO_LIMIT_MS);
  theirs.close();
  if (ms === undefined) return verdict;
  return verdict === 'unknown' ? `> ${GO_LIMIT_MS}` : `${shown(ms)} ${verdict}`;
}
