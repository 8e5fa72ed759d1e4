/** Loads, faults and clients for the probes of a user's configuration (`Deployment.guarantees`). */
import type { Generator } from '#harness/core/generators/generator';
import { eachThread } from '#harness/core/generators/generators-by-thread';
import { formatCount } from '#harness/core/measure/format';
import { succeeded } from '#harness/core/measure/outcomes';
import { injectedFaults } from '#harness/core/measure/phases';
import { defineWorkload, milliseconds, seconds } from '#harness/core/model/define';
import type { ClientFactory, FaultRule, Scenario, WorkloadPlan } from '#harness/core/model/target';
import type { Nanos, Operation } from '#harness/core/model/types';
import { type Checker, invalid, measured, unknown, valid } from '#harness/core/model/verdict';

/** Unique writes that are read back at the end, under the given faults. */
export const writesUnder = (faults: readonly FaultRule[], duration: Nanos, settle = seconds(1)): Scenario => ({
  workload: 'set',
  workloadOptions: { readShare: 0, keys: 12, operationsPerKey: 5000, convergeWithinMs: 30_000 },
  concurrency: 6,
  rate: 150,
  duration,
  settle,
  observeEvery: milliseconds(500),
  faults,
  checkers: [],
});

/**
 * All nodes lose power twice, because a single cut may come just after a periodic sync. The second cut and the end of the load
 * wait until clients succeed again.
 */
export const powerLoss = (settle?: Nanos): Scenario => {
  const times = { first: [seconds(2), seconds(3)], lasts: milliseconds(300), gap: [seconds(2), seconds(3)] } as const;
  const cuts = { nemesis: 'power', options: { target: 'all' }, ...times, times: 2 };
  return { ...writesUnder([cuts], seconds(9), settle), recoverWithin: seconds(60) };
};

/** Moves on to the next node after a failure, like a client that discovers the primary. It never repeats an operation. */
export const followingPrimary =
  (createClient: ClientFactory): ClientFactory =>
  (cluster, variant) => {
    const client = createClient(cluster, variant);
    const { nodes } = cluster;
    // A client is replaced after an unknown outcome. With a fixed start, its successors would never get past a dead node.
    let position = cluster.random.int(0, nodes.length - 1);
    return {
      close: () => client.close(),
      invoke(invocation, done) {
        if (invocation.action === 'read') return client.invoke(invocation, done);
        const node = nodes[position % nodes.length] as string;
        return client.invoke({ ...invocation, node }, (completion) => {
          if (completion.type !== 'ok') position++;
          // The history has the node that the client is bound to, so name the one that served the write.
          done(
            completion.type === 'ok' && completion.output === null ? { type: 'ok', output: { by: node } } : completion,
          );
        });
      },
    };
  };

/**
 * Each client writes a new key and reads it back at once. Register the system's `set` client under this name, or its `register`
 * client with `action: 'write'`.
 *
 * Options:
 * - `writeAt`, `readAt`: the nodes. Default: the first and the second.
 * - `action`: `add` or `write`. Default: `add`.
 * - `mayBeStale`: the system does not promise fresh reads there, so stale ones are counted but are no failure. Default: false.
 */
export const readAfterWrite = defineWorkload({
  name: 'read-after-write',
  about: 'Writes a key at one node and reads it at another. Counts the stale reads.',
  generator: (plan) => eachThread((thread) => pairs(plan, thread, 1, 0)),
  checkers: ({ mayBeStale }) => [staleReads(mayBeStale === true)],
});

function pairs(plan: WorkloadPlan, thread: number, value: number, notBefore: Nanos): Generator {
  const { action = 'add', writeAt = plan.nodes[0], readAt = plan.nodes[1] } = plan.options;
  const key = `k${thread}-${value}`;
  const read: Generator = {
    next: ({ now, threads }) => ({
      kind: 'invoke',
      invocation: { action: 'read', input: null, key, node: String(readAt) },
      next: pairs(plan, thread, value + 1, now + seconds((2 * threads) / plan.rate)),
    }),
  };
  const invocation = { action: String(action), input: value, key, node: String(writeAt) };
  return { next: () => ({ kind: 'invoke', invocation, at: notBefore, next: read }) };
}

/** An acknowledged write, and the read that followed it. */
interface ReadBack {
  readonly write: Operation;
  readonly read: Operation;
}

function readBacksOf(operations: readonly Operation[]): ReadBack[] {
  const acknowledged = operations.filter((operation) => operation.action !== 'read' && succeeded(operation));
  const writes = new Map(acknowledged.map((write) => [write.key, write]));
  return operations.flatMap((read) => {
    const write = writes.get(read.key);
    return read.action === 'read' && write !== undefined ? [{ write, read }] : [];
  });
}

const isFresh = ({ write, read }: ReadBack): boolean => [read.completion.output].flat().includes(write.input);

/** The smallest sample in which finding no stale read means something. */
const minReads = 50;

const staleReads = (mayBeStale: boolean): Checker => ({
  name: 'stale-reads',
  check({ operations }) {
    const reads = readBacksOf(operations).filter(({ read }) => succeeded(read));
    const stale = reads.filter((readBack) => !isFresh(readBack));
    const details = { stale: stale.length, reads: reads.length };
    const text = `${formatCount(stale.length)} of ${formatCount(reads.length)} reads missed an acknowledged write`;
    const [first] = stale;
    if (first === undefined && reads.length < minReads) {
      return unknown(this.name, `only ${reads.length} reads followed an acknowledged write`, details);
    }
    if (first === undefined || mayBeStale) return measured(valid(this.name, text, details));
    const { write, read } = first;
    const because = `Stale read: ${write.node} acknowledged a write to ${write.key} (operation ${write.index}), but the next read at ${read.node} missed it (operation ${read.index}).`;
    const anomaly = { name: 'stale-read', because, operations: [write.index, read.index], at: read.calledAt };
    return invalid(this.name, [anomaly], `${text}. ${because}`, details);
  },
});

/** For `readsAtIsolatedNode`, if the other nodes should go on. Unless they do, the isolated one has nothing to miss. */
export const readsBehindCut: Checker = {
  name: 'reads-behind-cut',
  check(history) {
    const cuts = injectedFaults(history);
    const isDuringCut = ({ calledAt }: Operation): boolean =>
      cuts.some(({ from, until = history.endedAt }) => from <= calledAt && calledAt < until);
    const unserved = readBacksOf(history.operations).filter((one) => isDuringCut(one.read) && !isFresh(one));
    return unserved.length === 0
      ? unknown(this.name, 'the isolated node had every acknowledged write, so no read could be stale')
      : valid(
          this.name,
          `${formatCount(unserved.length)} reads asked the isolated node for a write that it could not return`,
        );
  },
};

/** Reads at the second node, which is cut off from the others for a part of the run. It takes the options of `readAfterWrite`. */
export const readsAtIsolatedNode = (
  workloadOptions: NonNullable<Scenario['workloadOptions']>,
  lasts: Nanos = seconds(2),
): Scenario => ({
  ...writesUnder(
    [{ nemesis: 'partition', options: { shape: 'isolate-random', node: 'n2' }, first: seconds(4), lasts }],
    lasts + seconds(7),
  ),
  workload: readAfterWrite.name,
  workloadOptions,
  rate: 400,
});
