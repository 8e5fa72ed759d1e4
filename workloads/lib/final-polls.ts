/**
 * The final reads of `kafka`. Every log is polled from start to end through every node, until all nodes reach the same
 * offsets and those include every acknowledged message.
 *
 * Each log is read through one node before any is read through a second, so that all logs are covered early.
 */

import type { Generator } from '../../harness/core/generators/generator.ts';
import { compareWhole, plus, type Whole } from '../../harness/core/history/exact-json.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Json, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { recoveryTimeOf } from './final-reads.ts';
import { type KeyPlan, usedKeys } from './keys.ts';

type Offsets = Readonly<Record<string, Whole>>;

/** The progress of reading one batch of logs through one node. */
interface Scan {
  readonly node: NodeId;
  /** Identifies the batch across nodes. */
  readonly batch: number;
  /** The next offset of each log. */
  readonly offsets: Offsets;
  /** `idle`: it has nothing more to poll in this round. */
  readonly state: 'due' | 'running' | 'idle';
}

/** The pause between rounds. */
const pause: Nanos = 250_000_000;
/** Logs per poll. Some nodes fetch one message at a time, and must finish before the client times out. */
const batchSize = 2;

export function finalPolls(plan: WorkloadPlan, keys: KeyPlan): Generator {
  const { nodes, soFar } = plan;
  const recoveryTime = recoveryTimeOf(plan);
  const initialScans = (): Scan[] => {
    const batches = batchesOf(usedKeys(plan, keys));
    return nodes.flatMap((_, turn) =>
      batches.map((names, batch): Scan => {
        const node = nodes[(batch + turn) % nodes.length] as NodeId;
        return { node, batch, offsets: Object.fromEntries(names.map((name) => [name, 0])), state: 'due' };
      }),
    );
  };
  const acknowledgedEnds = (): ReadonlyMap<string, Whole> => {
    const ends = new Map<string, Whole>();
    for (const { action, key = '', completion } of soFar?.().operations ?? []) {
      if (action !== 'send' || completion.type !== 'ok') continue;
      const offset = completion.output as Whole;
      if (compareWhole(offset, ends.get(key) ?? -1) > 0) ends.set(key, offset);
    }
    return ends;
  };
  return {
    next: (context) =>
      scanning({ deadline: context.now + recoveryTime, ends: acknowledgedEnds() }, initialScans(), 0).next(context),
  };
}

const batchesOf = (names: readonly string[]): string[][] =>
  Array.from({ length: Math.ceil(names.length / batchSize) }, (_, batch) =>
    names.slice(batch * batchSize, (batch + 1) * batchSize),
  );

interface Goal {
  readonly deadline: Nanos;
  /** The offset of the last acknowledged message of each log. */
  readonly ends: ReadonlyMap<string, Whole>;
}

function scanning(goal: Goal, scans: readonly Scan[], notBefore: Nanos): Generator {
  const { deadline } = goal;
  return {
    next(context) {
      const { now } = context;
      if (now < notBefore) return { kind: 'wait', until: notBefore, next: this };
      const due = scans.findIndex(({ state }) => state === 'due');
      if (due >= 0) {
        const scan = scans[due] as Scan;
        const invocation = { action: 'poll', input: scan.offsets, node: scan.node };
        return { kind: 'invoke', invocation, next: scanning(goal, scans.with(due, { ...scan, state: 'running' }), 0) };
      }
      if (scans.some(({ state }) => state === 'running')) return { kind: 'wait', next: this };
      const unsettled = unsettledBatches(scans, goal);
      if (unsettled.size === 0 || now >= deadline) return { kind: 'done' };
      const nextRound = scans.map((scan): Scan => (unsettled.has(scan.batch) ? { ...scan, state: 'due' } : scan));
      return scanning(goal, nextRound, now + pause).next(context);
    },
    update({ invocation, completion, at }) {
      const index = scans.findIndex(({ offsets, state }) => state === 'running' && offsets === invocation.input);
      if (index < 0) return this;
      const scan = scans[index] as Scan;
      const offsets = completion.type === 'ok' ? advance(scan.offsets, completion.output) : scan.offsets;
      // A slow node that keeps returning acknowledged messages may finish after the deadline.
      const state = offsets !== scan.offsets && (at < deadline || isBehind(offsets, goal)) ? 'due' : 'idle';
      return scanning(goal, scans.with(index, { ...scan, offsets, state }), notBefore);
    },
  };
}

/** Whether an acknowledged message has not been reached yet. */
const isBehind = (offsets: Offsets, { ends }: Goal): boolean =>
  Object.entries(offsets).some(([key, next]) => compareWhole(next, ends.get(key) ?? -1) <= 0);

/** The batches on which nodes disagree, or in which a node is behind. */
function unsettledBatches(scans: readonly Scan[], goal: Goal): ReadonlySet<number> {
  const previous = new Map<number, string>();
  const unsettled = new Set<number>();
  for (const { batch, offsets } of scans) {
    const text = JSON.stringify(offsets);
    if (isBehind(offsets, goal) || (previous.get(batch) ?? text) !== text) unsettled.add(batch);
    previous.set(batch, text);
  }
  return unsettled;
}

/** Returns the same object if the poll returned nothing new. */
function advance(offsets: Offsets, output: Json): Offsets {
  const messages = output as Readonly<Record<string, readonly (readonly [Whole, Json])[]>>;
  let changed = false;
  const after = Object.entries(offsets).map(([key, offset]) => {
    const next = (messages[key] ?? []).reduce(
      (latest, [seen]) => (compareWhole(seen, latest) >= 0 ? plus(seen, 1) : latest),
      offset,
    );
    changed ||= next !== offset;
    return [key, next] as const;
  });
  return changed ? Object.fromEntries(after) : offsets;
}
