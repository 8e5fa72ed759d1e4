/**
 * The last reads of `kafka`: every log from its beginning to its end, through every node, until all nodes show as much and
 * nothing that was acknowledged lies behind the ends.
 *
 * Each log is read through one node before any is read through a second one. When time is up, what was
 * acknowledged has been looked for at least once.
 */

import type { Generator } from '../../harness/core/generators/generator.ts';
import { compareWhole, plus, type Whole } from '../../harness/core/history/exact-json.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Json, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { type KeyPlan, keyName } from './keys.ts';
import { numberOption } from './options.ts';

type Places = Readonly<Record<string, Whole>>;

/** A few logs of one node, being read to their ends. */
interface Scan {
  readonly node: NodeId;
  /** Which logs: the same number through every node. */
  readonly batch: number;
  /** The next offset of each. */
  readonly at: Places;
  /** `quiet`: the last poll brought nothing new. */
  readonly state: 'due' | 'asked' | 'quiet';
}

/** Between two rounds. */
const pause: Nanos = 250_000_000;
/** Logs in one poll: some nodes fetch message by message, and must be done before the client gives up. */
const atOnce = 2;

export function lastPolls(plan: WorkloadPlan, keys: KeyPlan): Generator {
  const { nodes, options, soFar } = plan;
  const patience = numberOption(options, 'convergeWithinMs', 10_000) * 1e6;
  const begin = (): Scan[] => {
    const batches = batchesOf(usedKeys(plan, keys));
    return nodes.flatMap((_, turn) =>
      batches.map((names, batch): Scan => {
        const node = nodes[(batch + turn) % nodes.length] as NodeId;
        return { node, batch, at: Object.fromEntries(names.map((name) => [name, 0])), state: 'due' };
      }),
    );
  };
  /** Where the last acknowledged message of each log is. */
  const ends = (): ReadonlyMap<string, Whole> => {
    const last = new Map<string, Whole>();
    for (const { action, key = '', completion } of soFar?.().operations ?? []) {
      if (action !== 'send' || completion.type !== 'ok') continue;
      const offset = completion.output as Whole;
      if (compareWhole(offset, last.get(key) ?? -1) > 0) last.set(key, offset);
    }
    return last;
  };
  return {
    next: (context) => scanning({ deadline: context.now + patience, ends: ends() }, begin(), 0).next(context),
  };
}

/** Those that were sent to, where that is known. */
function usedKeys({ soFar }: WorkloadPlan, { total }: KeyPlan): string[] {
  const all = Array.from({ length: total }, (_, index) => keyName(index));
  if (soFar === undefined) return all;
  const used = new Set(soFar().operations.map(({ key }) => key));
  return all.filter((name) => used.has(name));
}

const batchesOf = (names: readonly string[]): string[][] =>
  Array.from({ length: Math.ceil(names.length / atOnce) }, (_, batch) =>
    names.slice(batch * atOnce, (batch + 1) * atOnce),
  );

interface Reads {
  readonly deadline: Nanos;
  readonly ends: ReadonlyMap<string, Whole>;
}

function scanning(reads: Reads, scans: readonly Scan[], notBefore: Nanos): Generator {
  const { deadline } = reads;
  return {
    next(context) {
      const { now } = context;
      if (now < notBefore) return { kind: 'wait', until: notBefore, next: this };
      const due = scans.findIndex(({ state }) => state === 'due');
      if (due >= 0) {
        const scan = scans[due] as Scan;
        const invocation = { action: 'poll', input: scan.at, node: scan.node };
        return { kind: 'invoke', invocation, next: scanning(reads, scans.with(due, { ...scan, state: 'asked' }), 0) };
      }
      if (scans.some(({ state }) => state === 'asked')) return { kind: 'wait', next: this };
      const open = unsettled(scans, reads.ends);
      if (open.size === 0 || now >= deadline) return { kind: 'done' };
      const again = scans.map((scan): Scan => (open.has(scan.batch) ? { ...scan, state: 'due' } : scan));
      return scanning(reads, again, now + pause).next(context);
    },
    update({ invocation, completion, at: now }) {
      const place = scans.findIndex(({ at, state }) => state === 'asked' && at === invocation.input);
      if (place < 0) return this;
      const scan = scans[place] as Scan;
      const after = completion.type === 'ok' ? advanced(scan.at, completion.output) : scan.at;
      const state = after !== scan.at && now < deadline ? 'due' : 'quiet';
      return scanning(reads, scans.with(place, { ...scan, at: after, state }), notBefore);
    },
  };
}

/** The batches whose ends differ from node to node, or lie before something that was acknowledged. */
function unsettled(scans: readonly Scan[], ends: ReadonlyMap<string, Whole>): ReadonlySet<number> {
  const first = new Map<number, string>();
  const open = new Set<number>();
  for (const { batch, at } of scans) {
    const said = JSON.stringify(at);
    const lacks = Object.entries(at).some(([key, next]) => compareWhole(next, ends.get(key) ?? -1) <= 0);
    if (lacks || (first.get(batch) ?? said) !== said) open.add(batch);
    first.set(batch, said);
  }
  return open;
}

/** The same where nothing new came. */
function advanced(at: Places, output: Json): Places {
  const messages = output as Readonly<Record<string, readonly (readonly [Whole, Json])[]>>;
  let news = false;
  const after = Object.entries(at).map(([key, offset]) => {
    const next = (messages[key] ?? []).reduce(
      (latest, [seen]) => (compareWhole(seen, latest) >= 0 ? plus(seen, 1) : latest),
      offset,
    );
    news ||= next !== offset;
    return [key, next] as const;
  });
  return news ? Object.fromEntries(after) : at;
}
