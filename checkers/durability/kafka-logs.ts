/** Reconstructs the logs from a history of sends and polls: which operation saw which message at which offset. */
import { compareWhole, type Whole } from '../../harness/core/history/exact-json.ts';
import type { Json, JsonObject, Operation } from '../../harness/core/model/types.ts';
import { append } from '../models/collections.ts';
import type { Sighting } from './kafka-anomalies.ts';

/** Messages are identified by their JSON text. */
export interface Log {
  readonly byOffset: Map<Whole, Sighting[]>;
  readonly byMessage: Map<string, Sighting[]>;
  /** The send of each message, whatever its outcome. */
  readonly senders: Map<string, Operation>;
  readonly acknowledged: Map<string, Sighting>;
  readonly polled: Set<string>;
  /** Offsets that a poll reported as damaged. */
  readonly damaged: Map<Whole, Operation>;
  /** The highest offset that a poll reported as expired. */
  expired: Whole | undefined;
  /** The polled message with the highest offset. */
  highest: Sighting | undefined;
  /** The offsets known to hold a message, ascending. */
  offsets: readonly Whole[];
}

/** The result of one poll for one key. */
export interface Poll {
  readonly operation: Operation;
  readonly key: string;
  readonly offsets: readonly Whole[];
  readonly ids: readonly string[];
  readonly damaged: readonly Whole[];
  readonly expired: Whole | undefined;
  /** The requested start offset, if the operation gives one. */
  readonly from: Whole | undefined;
}

export function pollsOf(operations: readonly Operation[]): Poll[] {
  return operations.flatMap((operation): Poll[] => {
    const { action, completion, input } = operation;
    if (action !== 'poll' || completion.type !== 'ok') return [];
    const messages = completion.output as Readonly<Record<string, readonly (readonly [Whole, Json])[]>>;
    const starts = Array.isArray(input) ? {} : ((input ?? {}) as Readonly<Record<string, Whole>>);
    return Object.entries(messages).map(([key, all]) => {
      const pairs = all.filter(([, message]) => !isMarker('damaged', message) && !isMarker('expired', message));
      return {
        operation,
        key,
        offsets: pairs.map(([offset]) => offset),
        ids: pairs.map(([, message]) => JSON.stringify(message)),
        damaged: all.filter(([, message]) => isMarker('damaged', message)).map(([offset]) => offset),
        expired: all.findLast(([, message]) => isMarker('expired', message))?.[0],
        from: starts[key],
      };
    });
  });
}

const isMarker = (kind: 'damaged' | 'expired', message: Json): boolean =>
  typeof message === 'object' && message !== null && !Array.isArray(message) && (message as JsonObject)[kind] === true;

const emptyLog = (): Log => ({
  byOffset: new Map(),
  byMessage: new Map(),
  senders: new Map(),
  acknowledged: new Map(),
  polled: new Set(),
  damaged: new Map(),
  expired: undefined,
  highest: undefined,
  offsets: [],
});

export function readLogs(operations: readonly Operation[], polls: readonly Poll[]): ReadonlyMap<string, Log> {
  const logs = new Map<string, Log>();
  const logOf = (key: string): Log => {
    const log = logs.get(key) ?? emptyLog();
    logs.set(key, log);
    return log;
  };
  const record = (log: Log, sighting: Sighting): void => {
    append(log.byOffset, sighting.offset, sighting);
    append(log.byMessage, sighting.id, sighting);
  };
  for (const operation of operations) {
    const { action, completion, input, key = '' } = operation;
    if (action !== 'send') continue;
    const log = logOf(key);
    const id = JSON.stringify(input);
    log.senders.set(id, operation);
    if (completion.type !== 'ok') continue;
    const sighting = { offset: completion.output as Whole, id, operation };
    log.acknowledged.set(id, sighting);
    record(log, sighting);
  }
  for (const { operation, key, offsets, ids, damaged, expired } of polls) {
    const log = logOf(key);
    if (expired !== undefined && (log.expired === undefined || compareWhole(expired, log.expired) > 0))
      log.expired = expired;
    for (const offset of damaged) if (!log.damaged.has(offset)) log.damaged.set(offset, operation);
    for (const [position, offset] of offsets.entries()) {
      const sighting = { offset, id: ids[position] as string, operation };
      log.polled.add(sighting.id);
      if (log.highest === undefined || compareWhole(offset, log.highest.offset) > 0) log.highest = sighting;
      // Many polls return the same message, so only the first one is recorded.
      const isRepeat = log.byOffset
        .get(offset)
        ?.some((seen) => seen.id === sighting.id && seen.operation.action === 'poll');
      if (isRepeat !== true) record(log, sighting);
    }
  }
  for (const log of logs.values()) log.offsets = [...log.byOffset.keys()].sort(compareWhole);
  return logs;
}
