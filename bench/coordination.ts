/**
 * What coordination costs and brings, measured in the simulator beside the document's words: decisions by size of the cluster, the way to a lock,
 * the recovery when a leader dies, queries by number of workers, and items by size of the batch. Delays are drawn there: what counts is how
 * the rows of a table compare. `npm run bench:coordination -- [--seeds 3]`.
 */
import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { quantile } from '../harness/core/measure/series.ts';
import { seconds } from '../harness/core/model/define.ts';
import type { Scenario, Target } from '../harness/core/model/target.ts';
import type { History, VariantSettings } from '../harness/core/model/types.ts';
import { runOnce } from '../harness/run/run.ts';
import { nemeses, targets, workloads } from '../targets/catalogue.ts';

const { values } = parseArgs({ options: { seeds: { type: 'string', default: '3' } } });
const seeds = Number(values.seeds);

const calm = {
  ...{ duration: seconds(3), settle: seconds(1), observeEvery: seconds(1), concurrency: 5, rate: 100 },
  ...{ faults: [], checkers: [] },
} satisfies Partial<Scenario>;

/** More than any cluster here serves: each client asks again as soon as it is answered. */
const flatOut = 20_000;

async function histories(
  target: Target,
  settings: VariantSettings,
  scenario: Pick<Scenario, 'workload'> & Partial<Scenario>,
): Promise<readonly History[]> {
  const variant = { ...target.reference, ...settings };
  const found: History[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const options = { target, variant, seed, world: 'sim', registries: { workloads, nemeses } } as const;
    found.push((await runOnce({ ...options, scenario: { ...calm, ...scenario } })).history);
  }
  return found;
}

/** Of the operations that were answered after the first second, until which leaders are elected. */
const latenciesOf = (all: readonly History[], action: string): readonly number[] =>
  all.flatMap(({ operations }) =>
    operations.flatMap((one) =>
      one.action === action && one.completion.type === 'ok' && one.calledAt > seconds(1)
        ? [(one.returnedAt ?? one.calledAt) - one.calledAt]
        : [],
    ),
  );

const ms = (nanos: number | undefined): string => (nanos === undefined ? '-' : `${(nanos / 1e6).toFixed(1)} ms`);
const perSecond = (count: number): string => (count / seeds / 2).toFixed(0);

const decisions = new Table({
  head: ['nodes', 'decisions a second for 20 clients', 'median', '99 %', 'answered again after the leader died'],
});
for (const nodes of [3, 5, 7, 9]) {
  const load = {
    workload: 'register',
    workloadOptions: { keys: 8, readShare: 0, casShare: 0 },
    nodes,
    concurrency: 20,
    rate: flatOut,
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
    ms(quantile(times, 0.5)),
    ms(quantile(times, 0.99)),
    ms(quantile(gaps, 0.5)),
  ]);
}
console.log(`${decisions}\nThe document: "5-50ms per decision"; detection 5-15 s, recovery 10-30 s\n`);

const locks = new Table({ head: ['a free lock', 'median', '99 %'] });
for (const target of [targets.lock, targets['replicated-lock']]) {
  const load = {
    workload: 'lock',
    workloadOptions: { keys: 50, ttlMs: 100 },
    concurrency: 3,
    rate: 20,
    duration: seconds(10),
  };
  const times = latenciesOf(await histories(target, {}, load), 'acquire');
  locks.push([target.name, ms(quantile(times, 0.5)), ms(quantile(times, 0.99))]);
}
console.log(`${locks}\nThe document: "+5-20ms acquire"\n`);

const speedUp = new Table({ head: ['workers', 'a query of 24 tasks', 'speed-up'] });
let alone = 0;
for (const workers of [2, 4, 8, 12]) {
  const load = { workload: 'queries', nodes: 2 + workers, concurrency: 2, rate: 1, duration: seconds(20) };
  const settings = { tasks: 24, taskMs: 20, patienceMs: 2000, deadlineMs: 4000 };
  const median = quantile(latenciesOf(await histories(targets['fan-out'], settings, load), 'query'), 0.5) ?? 0;
  if (workers === 2) alone = 2 * median;
  speedUp.push([workers, ms(median), (alone / median).toFixed(1)]);
}
console.log(`${speedUp}\nThe document: "Near-linear with workers"\n`);

/** Items come whether or not others were answered, and too many make all of them late: the load is raised until no more are served. */
async function mostItems(batchItems: number): Promise<number> {
  let most = 0;
  for (let rate = 100 * batchItems; ; rate *= 1.2) {
    const load = { workload: 'items', workloadOptions: { poisonShare: 0 }, concurrency: 400, rate };
    const served = latenciesOf(await histories(targets.batch, { batchItems }, load), 'submit').length;
    if (served <= most) return most;
    most = served;
  }
}

const batches = new Table({ head: ['items in a batch', 'items a second, at most'] });
for (const batchItems of [1, 5, 20, 50]) batches.push([batchItems, perSecond(await mostItems(batchItems))]);
console.log(`${batches}\nThe document: "10-100x throughput"`);
