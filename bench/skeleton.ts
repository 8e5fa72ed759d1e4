/**
 * The baseline for `bench/simulator.ts`: minimal log replication on five nodes, using the simulator's scheduler and delays.
 *
 * It has only the steps that every operation needs: a request, an append to each follower, a sync on each disk, and the
 * replies. The leader is fixed, and there are no faults, retries, disk contents, freezing, hashing or invariants. It is a
 * point of comparison, not a proven lower bound.
 */
import type { Recorder } from '../harness/core/history/history.ts';
import type { Nanos } from '../harness/core/model/types.ts';
import { createRandom } from '../harness/core/util/random.ts';
import { createDelay } from '../harness/sim/network/delay.ts';
import { diskDefaults, networkDefaults } from '../harness/sim/options.ts';
import { createScheduler } from '../harness/sim/scheduler.ts';

interface Operation {
  readonly key: string;
  /** Null for a read. */
  readonly value: number | null;
  /** The index in the history, if one is recorded. */
  readonly index: number;
  readonly thread: number;
  output: number | null;
}

interface Append {
  readonly to: number;
  readonly entries: readonly Operation[];
  readonly commit: number;
  readonly round: number;
}

interface Answer {
  readonly from: number;
  readonly match: number;
  readonly round: number;
}

interface Node {
  readonly number: number;
  readonly log: Operation[];
  readonly values: Map<string, number>;
  durable: number;
  commit: number;
  applied: number;
  syncing: boolean;
  syncedTo: number;
  /** The rounds of the appends that are waiting for a sync. */
  pendingRounds: number[];
}

interface Follower {
  readonly number: number;
  match: number;
  sent: number;
  waiting: boolean;
  round: number;
}

const count = 5;
const majority = 3;

/**
 * Each client has one operation in flight at a time.
 *
 * @param recorder records the history, if given
 */
export function simulateSkeleton(
  duration: Nanos,
  { rate, clients }: { readonly rate: number; readonly clients: number },
  seed: number,
  recorder?: Recorder,
): void {
  const scheduler = createScheduler();
  const random = createRandom(seed);
  const [travel, sync] = [createDelay(networkDefaults.delay, random), createDelay(diskDefaults.sync, random)];
  const median = ([shortest, longest]: readonly [Nanos, Nanos]): Nanos => (shortest + longest) / 2;
  const [latency, write] = [median(networkDefaults.delay.median), median(diskDefaults.sync.median)];
  const nodes = Array.from({ length: count }, (_, number): Node => {
    const rest = { durable: 0, commit: 0, applied: 0, syncing: false, syncedTo: 0 };
    return { number, log: [], values: new Map(), pendingRounds: [], ...rest };
  });
  const leader = nodes[0] as Node;
  const followers = nodes
    .slice(1)
    .map(({ number }): Follower => ({ number, match: 0, sent: 0, waiting: false, round: 0 }));
  const reads: { readonly operation: Operation; readonly round: number }[] = [];
  const idle = Array.from({ length: clients }, (_, thread) => thread);
  let [round, invoked, answered] = [0, 0, 0];

  const flush = (node: Node): void => {
    if (node.syncing || node.durable === node.log.length) return;
    node.syncing = true;
    node.syncedTo = node.log.length;
    scheduler.at(scheduler.now + sync(write), synced, node);
  };
  const synced = (node: Node): void => {
    node.syncing = false;
    node.durable = node.syncedTo;
    if (node === leader) advance();
    for (const confirmed of node.pendingRounds.splice(0)) answer(node, confirmed);
    flush(node);
  };
  const apply = (node: Node): void => {
    while (node.applied < node.commit) {
      const operation = node.log[node.applied++] as Operation;
      node.values.set(operation.key, operation.value as number);
      if (node === leader) scheduler.at(scheduler.now + travel(latency), returned, operation);
    }
  };

  const push = (follower: Follower, beat: boolean): void => {
    const fresh = !follower.waiting && follower.sent < leader.log.length;
    if (!fresh && !beat) return;
    const entries = fresh ? leader.log.slice(follower.sent) : [];
    if (fresh) {
      follower.waiting = true;
      follower.sent = leader.log.length;
    }
    const message: Append = { to: follower.number, entries, commit: leader.commit, round };
    scheduler.at(scheduler.now + travel(latency), append, message);
  };
  const append = ({ to, entries, commit, round: confirmed }: Append): void => {
    const node = nodes[to] as Node;
    for (const entry of entries) node.log.push(entry);
    node.commit = Math.min(commit, node.log.length);
    apply(node);
    if (entries.length === 0) answer(node, confirmed);
    else node.pendingRounds.push(confirmed);
    flush(node);
  };
  const answer = ({ number, durable }: Node, confirmed: number): void => {
    const message: Answer = { from: number, match: durable, round: confirmed };
    scheduler.at(scheduler.now + travel(latency), onAnswer, message);
  };
  const onAnswer = ({ from, match, round: confirmed }: Answer): void => {
    const follower = followers[from - 1] as Follower;
    if (confirmed > follower.round) follower.round = confirmed;
    if (match > follower.match) {
      follower.match = match;
      advance();
    }
    if (follower.match === follower.sent) follower.waiting = false;
    serve();
    push(follower, false);
  };

  const advance = (): void => {
    for (;;) {
      const next = leader.commit + 1;
      let have = leader.durable >= next ? 1 : 0;
      for (const { match } of followers) if (match >= next) have++;
      if (have < majority) break;
      leader.commit = next;
    }
    apply(leader);
  };
  const serve = (): void => {
    for (let first = reads[0]; first !== undefined; first = reads[0]) {
      let have = 1;
      for (const { round: confirmed } of followers) if (confirmed >= first.round) have++;
      if (have < majority) return;
      reads.shift();
      first.operation.output = leader.values.get(first.operation.key) ?? null;
      scheduler.at(scheduler.now + travel(latency), returned, first.operation);
    }
  };

  const arrive = (operation: Operation): void => {
    if (operation.value === null) {
      reads.push({ operation, round: ++round });
    } else {
      leader.log.push(operation);
      flush(leader);
    }
    for (const follower of followers) push(follower, operation.value === null);
  };
  const returned = (operation: Operation): void => {
    recorder?.complete(operation.index, { type: 'ok', output: operation.output }, scheduler.now);
    idle.push(operation.thread);
    answered++;
  };
  const ask = (gap: Nanos): void => {
    scheduler.at(scheduler.now + gap, ask, gap);
    const thread = idle.shift();
    if (thread === undefined) return;
    const [key, value] = [`k${++invoked % 5}`, invoked % 2 === 0 ? null : invoked];
    const invocation = { action: value === null ? 'read' : 'write', input: value, key };
    const index = recorder?.invoke(invocation, thread, 'n1', scheduler.now, 'main') ?? invoked;
    scheduler.at(scheduler.now + travel(latency), arrive, { key, value, index, thread, output: null });
  };
  scheduler.at(0, ask, Math.round(1e9 / rate));
  while (scheduler.now < duration) scheduler.step();
  if (answered < invoked * 0.99) throw new Error(`the skeleton answered ${answered} of ${invoked} operations`);
}
