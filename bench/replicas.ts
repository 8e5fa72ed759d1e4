/**
 * Compares the specification's figures for replication and quorums with measurements in the simulator: write latency by
 * mode, failover time, and stale reads for every N, R and W up to `--most`. Exits with code 1 if a read misses an
 * acknowledged write although W + R > N.
 *
 * Usage: `npm run bench:replicas -- [--seeds 20] [--most 5]`
 */
import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { formatDuration } from '../harness/core/measure/format.ts';
import { percentile } from '../harness/core/measure/latency.ts';
import { seconds } from '../harness/core/model/define.ts';
import type { FaultPlan, Scenario, Target } from '../harness/core/model/target.ts';
import type { History, VariantSettings } from '../harness/core/model/types.ts';
import type { Verdict } from '../harness/core/model/verdict.ts';
import { runOnce } from '../harness/run/run.ts';
import { nemeses, targets, workloads } from '../targets/catalogue.ts';

const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '20' }, most: { type: 'string', default: '5' } },
});
const [seeds, most] = [Number(values.seeds), Number(values.most)];

const scenario: Omit<Scenario, 'faults'> = {
  workload: 'register',
  workloadOptions: { casShare: 0 },
  concurrency: 5,
  rate: 100,
  duration: seconds(4),
  settle: seconds(1),
  observeEvery: seconds(1),
  checkers: [],
};

interface Run {
  readonly history: History;
  readonly verdicts: readonly Verdict[];
}

async function* runs(target: Target, settings: VariantSettings, faults: readonly FaultPlan[], nodes: number) {
  const [pattern] = target.patterns;
  const flaw = pattern?.flaws[0];
  if (pattern === undefined || flaw === undefined) throw new Error(`${target.name} has no pattern`);
  const variant = { ...target.reference, ...settings };
  for (let seed = 1; seed <= seeds; seed++) {
    const run: Run = await runOnce({
      target,
      pattern,
      flaw,
      variant: 'fixed',
      settings: variant,
      seed,
      world: 'sim',
      scenario: { ...scenario, nodes, faults },
      registries: { workloads, nemeses },
    });
    yield run;
  }
}

const percentileText = (times: readonly number[], share: number): string =>
  formatDuration(percentile(times, share) ?? Number.NaN);

async function latencies(): Promise<void> {
  const table = new Table({ head: ['write latency by mode', 'p50', 'p99'] });
  for (const mode of ['async', 'semi-sync', 'sync']) {
    const times: number[] = [];
    for await (const { history } of runs(targets.replication, { mode }, [], 3)) {
      // Skip the first second, in which the primary is elected.
      for (const { action, completion, calledAt, returnedAt = calledAt } of history.operations)
        if (action === 'write' && completion.type === 'ok' && calledAt > seconds(1)) times.push(returnedAt - calledAt);
    }
    table.push([mode, percentileText(times, 0.5), percentileText(times, 0.99)]);
  }
  console.log(`${table}\nSpecification: "Latency: Same-DC: +2ms"\n`);
}

async function failovers(): Promise<void> {
  const times: number[] = [];
  const kill = { at: seconds(2), of: { nemesis: 'kill', options: { target: 'primary' }, lasts: seconds(2) } };
  for await (const { history } of runs(targets.replication, {}, [kill], 3)) {
    const from = history.faults[0]?.from ?? 0;
    const next = history.events.find(({ name, at }) => name === 'leader' && at > from);
    if (next !== undefined) times.push(next.at - from);
  }
  const lease = targets.replication.reference.leaseMs;
  console.log(
    `Failover after killing the primary: p50 ${percentileText(times, 0.5)}, max ${percentileText(times, 1)}, with a lease of ${lease} ms.\nSpecification: 30 to 60 s with Patroni, with a lease of 30 s\n`,
  );
}

/** Partitions and one slow node. Its writes reach the replicas at different times, so a read may see only stale ones. */
const uneven: readonly FaultPlan[] = [
  { every: seconds(1), of: { nemesis: 'partition', options: { shape: 'random' }, lasts: seconds(0.5) } },
  { nemesis: 'slow', options: { target: 'n1', meanMs: 80, jitterMs: 80 }, first: seconds(0.2), lasts: seconds(60) },
];

/** The number of seeds on which a read missed an acknowledged write. */
async function missesOf(copies: number, read: number, write: number): Promise<number> {
  // Repairs would hide the stale reads.
  const settings = { copies, read, write, conflicts: 'latest', repairs: false };
  let missed = 0;
  for await (const { verdicts } of runs(targets.quorum, settings, uneven, copies))
    if (verdicts.some(({ valid }) => valid === 'invalid')) missed++;
  return missed;
}

async function overlaps(): Promise<boolean> {
  const table = new Table({ head: ['N', 'R', 'W', 'W + R > N', 'a read missed a write'], style: { compact: true } });
  let isRight = true;
  for (let copies = 1; copies <= most; copies++) {
    for (let read = 1; read <= copies; read++) {
      for (let write = 1; write <= copies; write++) {
        const missed = await missesOf(copies, read, write);
        const isOverlapping = read + write > copies;
        isRight &&= !isOverlapping || missed === 0;
        table.push([copies, read, write, isOverlapping ? 'yes' : 'no', `on ${missed} of ${seeds} seeds`]);
      }
    }
  }
  console.log(`${table}\nSpecification: "W + R > N ensures overlap"`);
  return isRight;
}

await latencies();
await failovers();
process.exitCode = (await overlaps()) ? 0 : 1;
