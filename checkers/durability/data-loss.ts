/**
 * Acknowledged, then gone; read, though never written; there twice. For workloads that only add unique values (`append`,
 * `add`) and read everything back.
 *
 * A value counts as lost only against reads that were called after its acknowledgement and that lie in
 * its future for good. One read that misses it is a stale read; lost is what even the last reads do not have. So the
 * reads after everything is healed decide, and a key without one is `unknown`, not valid.
 */
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Json, JsonObject, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { lossAtFailover } from './loss-at-failover.ts';

const name = 'data-loss';
/** Anomalies told one by one for each key and kind; the rest are counted. */
const told = 5;

export interface DataLossOptions {
  /** What asynchronous replication promises: of a deposed primary no more is lost than it acknowledged in its last so many ms. */
  readonly lossWithinMs?: number;
}

export const dataLoss = (options: DataLossOptions = {}): Checker => ({
  name,
  check: (history) => judge(history, options),
});

interface Count {
  acknowledged: number;
  lost: number;
  /** Of those lost: as many as a failover may cost. */
  excused: number;
  phantoms: number;
  duplicated: number;
  /** Outcome unknown to the client, but there in the end. */
  recovered: number;
  /** Acknowledged values that no later read can speak for. */
  unread: number;
}

function judge(history: History, { lossWithinMs }: DataLossOptions): Verdict {
  const mayBeLost = lossWithinMs === undefined ? () => false : lossAtFailover(history, milliseconds(lossWithinMs));
  const keys = new Map<string, Operation[]>();
  for (const operation of history.operations) {
    if (!['append', 'add', 'read'].includes(operation.action)) continue;
    const key = operation.key ?? '';
    const group = keys.get(key);
    if (group) group.push(operation);
    else keys.set(key, [operation]);
  }
  const anomalies: Anomaly[] = [];
  const count: Count = { acknowledged: 0, lost: 0, excused: 0, phantoms: 0, duplicated: 0, recovered: 0, unread: 0 };
  for (const [key, operations] of keys) judgeKey(key, operations, { anomalies, count, mayBeLost });
  const { acknowledged, lost, phantoms, duplicated, recovered, unread } = count;
  const text = `${acknowledged} acknowledged, ${lost} lost, ${phantoms} never written, ${duplicated} doubled, ${recovered} of unknown outcome found`;
  const { excused, ...counted } = count;
  const details = { ...counted, ...(lossWithinMs === undefined ? {} : { excused }), keys: keys.size };
  if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`, details);
  if (unread > 0)
    return unknown(name, `${text}; ${unread} acknowledged values were never looked for afterwards`, details);
  return valid(name, text, details);
}

interface Read {
  readonly operation: Operation;
  readonly values: readonly Json[];
  readonly keys: ReadonlySet<string>;
}

const idOf = (value: Json): string => JSON.stringify(value);

interface Judgement {
  readonly anomalies: Anomaly[];
  readonly count: Count;
  readonly mayBeLost: (write: Operation) => boolean;
}

function judgeKey(key: string, operations: readonly Operation[], { anomalies, count, mayBeLost }: Judgement): void {
  const writes = new Map<string, Operation[]>();
  const reads: Read[] = [];
  for (const operation of operations) {
    const { action, input, completion } = operation;
    if (action !== 'read') {
      const id = idOf(input);
      writes.set(id, [...(writes.get(id) ?? []), operation]);
    } else if (completion.type === 'ok' && Array.isArray(completion.output)) {
      const values: readonly Json[] = completion.output;
      reads.push({ operation, values, keys: new Set(values.map(idOf)) });
    }
  }
  reads.sort((a, b) => a.operation.calledAt - b.operation.calledAt);
  const shown: Record<string, number> = {};
  const tell = (anomaly: Anomaly): void => {
    shown[anomaly.name] = (shown[anomaly.name] ?? 0) + 1;
    if ((shown[anomaly.name] as number) <= told) anomalies.push(anomaly);
  };
  const inKey = key === '' ? '' : ` in ${key}`;

  const finals = lastReads(reads);
  for (const [id, asked] of writes) {
    const acknowledgedAt = Math.min(
      ...asked.map(({ completion, returnedAt }) =>
        completion.type === 'ok' && returnedAt !== undefined ? returnedAt : Number.POSITIVE_INFINITY,
      ),
    );
    const there = finals.some(({ keys }) => keys.has(id));
    if (acknowledgedAt === Number.POSITIVE_INFINITY) {
      if (there && asked.some(({ completion }) => completion.type === 'info')) count.recovered++;
      continue;
    }
    count.acknowledged++;
    // A read during the load that misses it may just be stale.
    const judges = finals.filter(({ operation }) => operation.calledAt >= acknowledgedAt && operation.phase !== 'main');
    if (judges.length === 0) {
      if (!there) count.unread++;
      continue;
    }
    if (there) continue;
    const seenBefore = reads.findLast(({ keys }) => keys.has(id));
    const witness = judges.at(-1) as Read;
    const write = asked.find(({ completion }) => completion.type === 'ok') as Operation;
    count.lost++;
    if (mayBeLost(write)) {
      count.excused++;
      continue;
    }
    tell({
      name: 'lost-write',
      because: `${acknowledgerOf(write)} acknowledged ${id}${inKey} (operation ${write.index})${
        seenBefore ? `, operation ${seenBefore.operation.index} saw it` : ''
      }, and in the end it is gone: ${witness.operation.node} does not have it (operation ${witness.operation.index})${
        judges.length > 1 ? `, nor does any other of ${judges.length} last reads` : ''
      }.`,
      operations: [write.index, ...(seenBefore ? [seenBefore.operation.index] : []), witness.operation.index],
      at: acknowledgedAt,
    });
  }

  const phantoms = new Set<string>();
  const doubled = new Set<string>();
  for (const { operation, values, keys } of reads) {
    for (const id of keys) {
      if (phantoms.has(id)) continue;
      const asked = writes.get(id);
      const possible = asked?.some(
        ({ completion, calledAt }) => completion.type !== 'fail' && calledAt <= (operation.returnedAt as number),
      );
      if (possible) continue;
      phantoms.add(id);
      count.phantoms++;
      const why =
        asked === undefined
          ? 'nobody wrote it'
          : asked.every(({ completion }) => completion.type === 'fail')
            ? `its write (operation ${asked[0]?.index}) was refused${reasonOf(asked[0])}`
            : `its write (operation ${asked[0]?.index}) had not begun`;
      tell({
        name: 'phantom-read',
        because: `${id} was read${inKey} by operation ${operation.index} at ${operation.node}, but ${why}.`,
        operations: [operation.index, ...(asked ? [(asked[0] as Operation).index] : [])],
        ...defined({ at: operation.returnedAt }),
      });
    }
    if (keys.size === values.length) continue;
    const seen = new Map<string, number>();
    for (const value of values) seen.set(idOf(value), (seen.get(idOf(value)) ?? 0) + 1);
    for (const [id, times] of seen) {
      const asked = writes.get(id)?.filter(({ completion }) => completion.type !== 'fail') ?? [];
      if (times < 2 || times <= asked.length || doubled.has(id)) continue;
      doubled.add(id);
      count.duplicated++;
      tell({
        name: 'duplicated-write',
        because: `${id} is ${times} times${inKey} in operation ${operation.index} at ${operation.node}, but was written ${asked.length === 1 ? 'once' : `${asked.length} times`}.`,
        operations: [operation.index, ...asked.map(({ index }) => index)],
        ...defined({ at: operation.returnedAt }),
      });
    }
  }
}

/** A client that was sent on to another node says so in its output: `{ by: 'n2' }`. */
function acknowledgerOf({ node, completion }: Operation): string {
  const by = completion.type === 'ok' ? (completion.output as JsonObject | null)?.by : undefined;
  return typeof by === 'string' ? by : node;
}

const reasonOf = (write: Operation | undefined): string =>
  write?.completion.type === 'fail' && write.completion.error !== '' ? `: ${write.completion.error}` : '';

/** The reads after all was healed; where there are none, the last one. */
function lastReads(reads: readonly Read[]): readonly Read[] {
  const finals = reads.filter(({ operation }) => operation.phase === 'final');
  if (finals.length > 0) return finals;
  const last = reads.at(-1);
  return last === undefined ? [] : [last];
}
