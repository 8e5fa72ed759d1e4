/**
 * What a history of sends and polls says of the logs: which message was seen at which offset, by which operation.
 */
import { compareWhole, type Whole } from '../../harness/core/history/exact-json.ts';
import type { Json, JsonObject, Operation } from '../../harness/core/model/types.ts';

/** A message at an offset, as an acknowledged send or a poll told it. */
export interface Sighting {
  readonly offset: Whole;
  /** The message, as JSON. */
  readonly id: string;
  readonly operation: Operation;
}

export interface Log {
  readonly at: ReadonlyMap<Whole, readonly Sighting[]>;
  readonly of: ReadonlyMap<string, readonly Sighting[]>;
  /** Every send, whatever became of it. */
  readonly asked: ReadonlyMap<string, Operation>;
  /** Those that were acknowledged. */
  readonly sent: ReadonlyMap<string, Sighting>;
  /** Messages that were polled. */
  readonly seen: ReadonlySet<string>;
  /** Offsets that a node says are damaged: `{ "damaged": true }` in place of the message. */
  readonly damaged: ReadonlyMap<Whole, Operation>;
  /** The highest offset up to which a node says that nothing is kept any more. */
  readonly expired: Expiry | undefined;
  /** The highest offset that was polled. */
  readonly last: Sighting | undefined;
  /** All offsets that are known to hold something, ascending. */
  readonly offsets: readonly Whole[];
}

/** `{ "expired": true }` in place of a message: it and all before it are no longer kept. */
export interface Expiry {
  readonly offset: Whole;
  readonly operation: Operation;
}

/** What one poll brought of one key. */
export interface Poll {
  readonly operation: Operation;
  readonly key: string;
  readonly offsets: readonly Whole[];
  readonly ids: readonly string[];
  readonly damaged: readonly Whole[];
  readonly expired: Whole | undefined;
  /** Where it was asked to begin, where the operation says so. */
  readonly from: Whole | undefined;
}

export function pollsOf(operations: readonly Operation[]): Poll[] {
  return operations.flatMap((operation): Poll[] => {
    const { action, completion, input } = operation;
    if (action !== 'poll' || completion.type !== 'ok') return [];
    const messages = completion.output as Readonly<Record<string, readonly (readonly [Whole, Json])[]>>;
    const starts = Array.isArray(input) ? {} : ((input ?? {}) as Readonly<Record<string, Whole>>);
    return Object.entries(messages).map(([key, all]) => {
      const pairs = all.filter(([, message]) => !says('damaged', message) && !says('expired', message));
      return {
        operation,
        key,
        offsets: pairs.map(([offset]) => offset),
        ids: pairs.map(([, message]) => JSON.stringify(message)),
        damaged: all.filter(([, message]) => says('damaged', message)).map(([offset]) => offset),
        expired: all.findLast(([, message]) => says('expired', message))?.[0],
        from: starts[key],
      };
    });
  });
}

const says = (word: 'damaged' | 'expired', message: Json): boolean =>
  typeof message === 'object' && message !== null && !Array.isArray(message) && (message as JsonObject)[word] === true;

interface Growing {
  readonly at: Map<Whole, Sighting[]>;
  readonly of: Map<string, Sighting[]>;
  readonly asked: Map<string, Operation>;
  readonly sent: Map<string, Sighting>;
  readonly seen: Set<string>;
  readonly damaged: Map<Whole, Operation>;
  expired: Expiry | undefined;
  last: Sighting | undefined;
  offsets: Whole[];
}

export function readLogs(operations: readonly Operation[], polls: readonly Poll[]): ReadonlyMap<string, Log> {
  const logs = new Map<string, Growing>();
  const logOf = (key: string): Growing => {
    let log = logs.get(key);
    if (log === undefined) {
      log = {
        ...{ at: new Map(), of: new Map(), asked: new Map(), sent: new Map(), seen: new Set(), damaged: new Map() },
        expired: undefined,
        last: undefined,
        offsets: [],
      };
      logs.set(key, log);
    }
    return log;
  };
  const see = (log: Growing, sighting: Sighting): void => {
    grow(log.at, sighting.offset, sighting);
    grow(log.of, sighting.id, sighting);
  };
  for (const operation of operations) {
    const { action, completion, input, key = '' } = operation;
    if (action !== 'send') continue;
    const log = logOf(key);
    const id = JSON.stringify(input);
    log.asked.set(id, operation);
    if (completion.type !== 'ok') continue;
    const sighting = { offset: completion.output as Whole, id, operation };
    log.sent.set(id, sighting);
    see(log, sighting);
  }
  for (const { operation, key, offsets, ids, damaged, expired } of polls) {
    const log = logOf(key);
    if (expired !== undefined && (log.expired === undefined || compareWhole(expired, log.expired.offset) > 0))
      log.expired = { offset: expired, operation };
    for (const offset of damaged) if (!log.damaged.has(offset)) log.damaged.set(offset, operation);
    for (const [place, offset] of offsets.entries()) {
      const sighting = { offset, id: ids[place] as string, operation };
      log.seen.add(sighting.id);
      if (log.last === undefined || compareWhole(offset, log.last.offset) > 0) log.last = sighting;
      // Polls repeat each other without end: only what is new is kept.
      const known = log.at.get(offset);
      if (known?.some(({ id, operation: by }) => id === sighting.id && by.action === 'poll') !== true) {
        see(log, sighting);
      }
    }
  }
  for (const log of logs.values()) log.offsets = [...log.at.keys()].sort(compareWhole);
  return logs;
}

function grow<K>(map: Map<K, Sighting[]>, key: K, sighting: Sighting): void {
  const known = map.get(key);
  if (known === undefined) map.set(key, [sighting]);
  else known.push(sighting);
}
