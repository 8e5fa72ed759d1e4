/**
 * Compares the specification's figures for coordination with measurements in the simulator: consensus throughput and
 * failover by cluster size, lock latency, fan-out speed-up, and batch throughput. Delays are simulated, so only the ratios
 * between rows are meaningful.
 *
 * Usage: `npm run bench:coordination -- [--seeds 3]`
 */
import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { formatDuration } from '../harness/core/measure/format.ts';
import { percentile } from '../harness/core/measure/latency.ts';
import { seconds } from '../harness/core/model/define.ts';
import type { Scenario, Target } from '../harness/core/model/target.ts';
import type { History, VariantSettings } from '../harness/core/model/types.ts';
import { runOnce } from '../harness/run/run.ts';
import { nemeses, targets, workloads } from '../targets/catalogue.ts';

const { values } = parseArgs({ options: { seeds: { type: 'string', default: '3' } } });
const seeds = Number(values.seeds);

const baseline = {
  duration: seconds(3),
  settle: seconds(1),
  observeEvery: seconds(1),
  concurrency: 5,
  rate: 100,
  faults: [],
  checkers: [],
} satisfies Partial<Scenario>;

/** Exceeds the capacity of every cluster here, so each client sends its next request immediately. */
const saturatingRate = 20_000;

async function histories(
  target: Target,
  settings: VariantSettings,
  scenario: Pick<Scenario, 'workload'> & Partial<Scenario>,
): Promise<readonly History[]> {
  const variant = { ...target.reference, ...settings };
  const found: History[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const options = { target, settings: variant, seed, world: 'sim', registries: { workloads, nemeses } } as const;
    found.push((await runOnce({ ...options, scenario: { ...baseline, ...scenario } })).history);
  }
  return found;
}

/** The latencies of successful operations, excluding the first second, in which a leader is elected. */
const latenciesOf = (all: readonly History[], action: string): readonly number[] =>
  all.flatMap(({ operations }) =>
    operations.flatMap(({ action: actual, completion, calledAt, returnedAt = calledAt }) =>
      actual === action && completion.type === 'ok' && calledAt > seconds(1) ? [returnedAt - calledAt] : [],
    ),
  );

const percentileText = (times: readonly number[], share: number): string =>
  formatDuration(percentile(times, share) ?? Number.NaN);
const perSecond = (count: number): string => (count / seeds / 2).toFixed(0);

const decisions = new Table({
  head: ['nodes', 'decisions/s with 20 clients', 'p50', 'p99', 'recovery after killing the leader'],
});
for (const nodes of [3, 5, 7, 9]) {
  const load = {
    workload: 'register',
    workloadOptions: { keys: 8, readShare: 0, casShare: 0 },
    nodes,
    concurrency: 20,
    rate: saturatingRate,
  };
  const times = latenciesOf(await histories(targets.consensus, {}, load), 'write');
  const kill = { nemesis: 'kill', options: { target: 'primary' }, first: seconds(2), lasts: seconds(2) };
  const killed = await histories(targets.consensus, {}, { ...load, rate: 100, duration: seconds(5), faults: [kill] });
  const gaps = killed.flatMap(({ faults: [fault], operations }) => {
    const died = fault?.from ?? 0;
    const answers = operations.flatMap(({ calledAt, returnedAt, completion }) =>
      calledAt > died && completion.type === 'ok' && returnedAt !== undefined ? [returnedAt - died] : [],
    );
    return answers.length === 0 ? [] : [Math.min(...answers)];
  });
  decisions.push([
    nodes,
    perSecond(times.length),
    percentileText(times, 0.5),
    percentileText(times, 0.99),
    percentileText(gaps, 0.5),
  ]);
}
console.log(`${decisions}\nSpecification: "5-50ms per decision"; detection 5-15 s, recovery 10-30 s\n`);

const locks = new Table({ head: ['uncontended lock', 'p50', 'p99'] });
for (const target of [targets.lock, targets['replicated-lock']]) {
  const load = {
    workload: 'lock',
    workloadOptions: { keys: 50, ttlMs: 100 },
    concurrency: 3,
    rate: 20,
    duration: seconds(10),
  };
  const times = latenciesOf(await histories(target, {}, load), 'acquire');
  locks.push([target.name, percentileText(times, 0.5), percentileText(times, 0.99)]);
}
console.log(`${locks}\nSpecification: "+5-20ms acquire"\n`);

const speedUp = new Table({ head: ['workers', 'a query of 24 tasks', 'speed-up'] });
let alone = 0;
for (const workers of [2, 4, 8, 12]) {
  const load = { workload: 'queries', nodes: 2 + workers, concurrency: 2, rate: 1, duration: seconds(20) };
  const settings = { tasks: 24, taskMs: 20, patienceMs: 2000, deadlineMs: 4000 };
  const median = percentile(latenciesOf(await histories(targets['fan-out'], settings, load), 'query'), 0.5) ?? 0;
  if (workers === 2) alone = 2 * median;
  speedUp.push([workers, formatDuration(median), (alone / median).toFixed(1)]);
}
console.log(`${speedUp}\nSpecification: "Near-linear with workers"\n`);

/** Raises the open-loop rate until goodput stops growing, because overload delays all items. */
async function peakItems(batchItems: number): Promise<number> {
  let peak = 0;
  for (let rate = 100 * batchItems; ; rate *= 1.2) {
    const load = { workload: 'items', workloadOptions: { poisonShare: 0 }, concurrency: 400, rate };
    const succeeded = latenciesOf(await histories(targets.batch, { batchItems }, load), 'submit').length;
    if (succeeded <= peak) return peak;
    peak = succeeded;
  }
}

const batches = new Table({ head: ['batch size', 'peak items/s'] });
for (const batchItems of [1, 5, 20, 50]) batches.push([batchItems, perSecond(await peakItems(batchItems))]);
console.log(`${batches}\nSpecification: "10-100x throughput"`);
