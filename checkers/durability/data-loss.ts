/**
 * Detects lost writes, phantom reads and duplicates, for workloads that only add unique values (`append`, `add`) and read all
 * of them back.
 *
 * A single read that misses a value may just be stale. A value is lost only if every final read lacks it and at least one of
 * them began after its acknowledgement. A key without such a read makes the verdict unknown.
 */

import type { Miss } from '../../harness/core/costs/model.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Json, JsonObject, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { withLossCount } from '../lib/losses.ts';
import { withEmptyReads } from '../lib/services.ts';
import { withProofs } from '../lib/with-proofs.ts';
import { append } from '../models/collections.ts';
import { lossAtFailover } from './loss-at-failover.ts';

const name = 'data-loss';
/** Anomalies that are listed for each key and kind. The rest are only counted. */
const maxListed = 5;

export interface DataLossOptions {
  /**
   * For asynchronous replication: a failover may lose the writes that the old primary acknowledged within this many milliseconds
   * of its last acknowledgement. Default: no loss is tolerated.
   */
  readonly lossWithinMs?: number;
}

export const dataLoss = (options: DataLossOptions = {}): Checker =>
  withProofs({
    name,
    check: (history) => check(history, options),
    misses: (history, { details }) => ({ lost: Object(details).lost > 0 ? lossesIn(history) : [] }),
  });

interface Counts {
  acknowledged: number;
  lost: number;
  /** Lost values that a failover explains. */
  tolerated: number;
  phantoms: number;
  duplicated: number;
  /** Values with an unknown outcome that are in a final read. */
  recovered: number;
  /** Acknowledged values with no final read after them. */
  unread: number;
}

function check(history: History, { lossWithinMs }: DataLossOptions): Verdict {
  const mayBeLost = lossWithinMs === undefined ? () => false : lossAtFailover(history, milliseconds(lossWithinMs));
  const byKey = operationsByKey(history);
  const counts = noCounts();
  const anomalies = [...byKey].flatMap(([key, operations]) => {
    const index = indexKey(key, operations);
    const listed = new Map<string, number>();
    return [...findLosses(index, counts, mayBeLost), ...findExtraValues(index, counts)].filter((anomaly) => {
      const count = (listed.get(anomaly.name) ?? 0) + 1;
      listed.set(anomaly.name, count);
      return count <= maxListed;
    });
  });
  const { tolerated, ...others } = counts;
  const { acknowledged, lost, phantoms, duplicated, recovered, unread } = others;
  const text = `${acknowledged} acknowledged, ${lost} lost, ${phantoms} never written, ${duplicated} duplicated, ${recovered} of unknown outcome found`;
  const details = { ...others, ...(lossWithinMs === undefined ? {} : { excused: tolerated }), keys: byKey.size };
  const loss = { anomaly: 'lost-write', lost, of: acknowledged, noun: 'acknowledged write' };
  if (anomalies.length > 0)
    return invalid(name, withLossCount(anomalies, loss), `${text}. ${anomalies[0]?.because}`, details);
  if (unread > 0) return unknown(name, `${text}; no final read followed ${unread} acknowledged values`, details);
  return valid(name, text, details);
}

const noCounts = (): Counts => ({
  acknowledged: 0,
  lost: 0,
  tolerated: 0,
  phantoms: 0,
  duplicated: 0,
  recovered: 0,
  unread: 0,
});

function operationsByKey(history: History): Map<string, Operation[]> {
  const byKey = new Map<string, Operation[]>();
  for (const operation of withEmptyReads(history, [])) {
    if (['append', 'add', 'read'].includes(operation.action)) append(byKey, operation.key ?? '', operation);
  }
  return byKey;
}

/** Also those that a failover explains, and those beyond `maxListed`. */
function lossesIn(history: History): Miss[] {
  const anomalies = [...operationsByKey(history)].flatMap(([key, operations]) => [
    ...findLosses(indexKey(key, operations), noCounts(), () => false),
  ]);
  return anomalies.flatMap(({ operations }) => {
    const [write, read] = [operations[0], operations.at(-1)].map((index) => history.operations[index ?? -1]);
    return write === undefined || read === undefined ? [] : { write, read };
  });
}

interface Read {
  readonly operation: Operation;
  readonly values: readonly Json[];
  readonly ids: ReadonlySet<string>;
}

/** The operations on one key. Values are identified by their JSON text. */
interface KeyIndex {
  /** ` in k0` for messages, or empty if there are no keys. */
  readonly inKey: string;
  readonly writes: ReadonlyMap<string, readonly Operation[]>;
  /** The successful reads, in call order. */
  readonly reads: readonly Read[];
}

const idOf = (value: Json): string => JSON.stringify(value);

function indexKey(key: string, operations: readonly Operation[]): KeyIndex {
  const writes = new Map<string, Operation[]>();
  const reads: Read[] = [];
  for (const operation of operations) {
    const { action, input, completion } = operation;
    if (action !== 'read') append(writes, idOf(input), operation);
    else if (completion.type === 'ok' && Array.isArray(completion.output)) {
      const values: readonly Json[] = completion.output;
      reads.push({ operation, values, ids: new Set(values.map(idOf)) });
    }
  }
  reads.sort((a, b) => a.operation.calledAt - b.operation.calledAt);
  return { inKey: key === '' ? '' : ` in ${key}`, writes, reads };
}

function* findLosses(
  { inKey, writes, reads }: KeyIndex,
  counts: Counts,
  mayBeLost: (write: Operation) => boolean,
): Generator<Anomaly> {
  const finals = finalReads(reads);
  for (const [id, attempts] of writes) {
    const acknowledgedAt = Math.min(
      ...attempts.map(({ completion, returnedAt = Infinity }) => (completion.type === 'ok' ? returnedAt : Infinity)),
    );
    const isPresent = finals.some(({ ids }) => ids.has(id));
    if (acknowledgedAt === Infinity) {
      if (isPresent && attempts.some(({ completion }) => completion.type === 'info')) counts.recovered++;
      continue;
    }
    counts.acknowledged++;
    if (isPresent) continue;
    // A read during the main phase may just be stale.
    const later = finals.filter(({ operation }) => operation.calledAt >= acknowledgedAt && operation.phase !== 'main');
    const last = later.at(-1)?.operation;
    if (last === undefined) {
      counts.unread++;
      continue;
    }
    const write = attempts.find(({ completion }) => completion.type === 'ok') as Operation;
    counts.lost++;
    if (mayBeLost(write)) {
      counts.tolerated++;
      continue;
    }
    const seenBy = reads.findLast(({ ids }) => ids.has(id))?.operation.index;
    const seen = seenBy === undefined ? '' : ` and operation ${seenBy} read it`;
    const missingFrom = later.length > 1 ? `all ${later.length} final reads, the last` : 'the final read';
    yield {
      name: 'lost-write',
      because: `Lost write: ${acknowledgerOf(write)} acknowledged ${id}${inKey} (operation ${write.index})${seen}, but it is missing from ${missingFrom} at ${last.node} (operation ${last.index}).`,
      operations: [write.index, ...(seenBy === undefined ? [] : [seenBy]), last.index],
      values: [write.input],
      at: acknowledgedAt,
    };
  }
}

/** Finds phantoms and duplicates. Each value is reported once. */
function* findExtraValues({ inKey, writes, reads }: KeyIndex, counts: Counts): Generator<Anomaly> {
  const phantoms = new Set<string>();
  const duplicates = new Set<string>();
  for (const { operation, values, ids } of reads) {
    const { index, node, returnedAt } = operation;
    const evidence = (id: string) => ({ values: [JSON.parse(id) as Json], ...defined({ at: returnedAt }) });
    for (const id of ids) {
      const attempts = writes.get(id);
      const isExplained = attempts?.some(
        ({ completion, calledAt }) => completion.type !== 'fail' && calledAt <= (returnedAt as number),
      );
      if (isExplained || phantoms.has(id)) continue;
      phantoms.add(id);
      counts.phantoms++;
      const because = `Phantom read: ${node} returned ${id}${inKey} (operation ${index}), but ${whyImpossible(attempts ?? [])}.`;
      const operations = attempts?.[0] === undefined ? [index] : [index, attempts[0].index];
      yield { name: 'phantom-read', because, operations, ...evidence(id) };
    }
    if (ids.size === values.length) continue;
    const occurrences = new Map<string, number>();
    for (const id of values.map(idOf)) occurrences.set(id, (occurrences.get(id) ?? 0) + 1);
    for (const [id, times] of occurrences) {
      const attempts = writes.get(id)?.filter(({ completion }) => completion.type !== 'fail') ?? [];
      if (times < 2 || times <= attempts.length || duplicates.has(id)) continue;
      duplicates.add(id);
      counts.duplicated++;
      const written = attempts.length === 1 ? 'once' : `${attempts.length} times`;
      const because = `Duplicate write: ${node} returned ${id} ${times} times${inKey} (operation ${index}), but it was written ${written}.`;
      const operations = [index, ...attempts.map((write) => write.index)];
      yield { name: 'duplicated-write', because, operations, ...evidence(id) };
    }
  }
}

function whyImpossible(attempts: readonly Operation[]): string {
  const [first] = attempts;
  if (first === undefined) return 'no client wrote it';
  const { index, completion } = first;
  if (completion.type !== 'fail' || attempts.some((write) => write.completion.type !== 'fail')) {
    return `its write (operation ${index}) had not begun`;
  }
  return `its write (operation ${index}) failed${completion.error === '' ? '' : `: ${completion.error}`}`;
}

/** A client that was redirected records the acknowledging node in its output: `{ by: 'n2' }`. */
function acknowledgerOf({ node, completion }: Operation): string {
  const by = completion.type === 'ok' ? (completion.output as JsonObject | null)?.by : undefined;
  return typeof by === 'string' ? by : node;
}

/** The reads of the final phase, or the last read if there are none. */
function finalReads(reads: readonly Read[]): readonly Read[] {
  const finals = reads.filter(({ operation }) => operation.phase === 'final');
  return finals.length > 0 ? finals : reads.slice(-1);
}
