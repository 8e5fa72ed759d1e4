/** An audit reads the whole set at the leader, and each member's copy, once the database has had its time to settle. */

import type { History, Json, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { endOf, successesOf } from '../../parts/history.ts';

/** The note that ends an audit. Data: `{ from }`, the time since which its reads were sent. */
export const auditNote = 'audit';

export interface Audit {
  readonly read: Operation;
  readonly copies: readonly Operation[];
}

/** The acknowledged writes that this read was the first to miss, in the order in which they were acknowledged. */
export interface Loss {
  readonly read: Operation;
  readonly writes: readonly [Operation, ...Operation[]];
}

export interface Difference {
  readonly node: NodeId;
  readonly copy: Operation;
  /** The values that only the leader has, and those that only the copy has. */
  readonly lacking: readonly Json[];
  readonly extra: readonly Json[];
}

export function auditsIn(history: History): Audit[] {
  const reads = successesOf(history, 'read', 'readCopy');
  return history.events
    .filter(({ name }) => name === auditNote)
    .flatMap(({ at, data }) => {
      const { from } = data as { readonly from: Nanos };
      const own = reads.filter(({ calledAt }) => from <= calledAt && calledAt <= at);
      const read = own.findLast(({ action }) => action === 'read');
      return read === undefined ? [] : { read, copies: own.filter(({ action }) => action === 'readCopy') };
    });
}

export const valuesOf = ({ completion }: Operation): Set<Json> => new Set(completion.output as readonly Json[]);

export function missingFrom(read: Operation, history: History): Operation[] {
  const present = valuesOf(read);
  return successesOf(history, 'add')
    .filter((write) => endOf(write) <= read.calledAt && !present.has(write.input))
    .sort((a, b) => endOf(a) - endOf(b));
}

export function lossesIn(history: History): Loss[] {
  const known = new Set<Operation>();
  return auditsIn(history).flatMap(({ read }) => {
    const [first, ...others] = missingFrom(read, history).filter((write) => !known.has(write));
    if (first === undefined) return [];
    for (const write of [first, ...others]) known.add(write);
    return { read, writes: [first, ...others] as const };
  });
}

export function differencesIn({ read, copies }: Audit): Difference[] {
  const expected = valuesOf(read);
  return copies
    .filter(({ completion }) => completion.output !== null)
    .map((copy) => {
      const own = valuesOf(copy);
      return { node: copy.node, copy, lacking: [...expected.difference(own)], extra: [...own.difference(expected)] };
    })
    .filter(({ lacking, extra }) => lacking.length + extra.length > 0);
}
