/**
 * Checks bounded staleness of registers: each read returns a value that was current at most `withinMs` before the read began
 * (delta-atomicity, Golab et al., PODC 2011). This is the usual guarantee of an asynchronous replica.
 */

import { checkDeltaAtomic } from 'pitchpole/porcupine-ts';
import type { Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { withProofs } from '../lib/with-proofs.ts';
import { byKey, registerOperation } from './weak-consistency.ts';

const name = 'staleness';

export interface StalenessOptions {
  /** The maximum staleness of a read, in milliseconds. Required. */
  readonly withinMs: number;
}

/** @example staleness({ withinMs: '2s' }) */
export const staleness = ({ withinMs }: StalenessOptions): Checker =>
  withProofs({
    name,
    check({ operations }): Verdict {
      const other = operations.find(({ action }) => action !== 'read' && action !== 'write');
      if (other !== undefined) return unknown(name, `this checker supports only reads and writes, not ${other.action}`);
      const anomalies: Anomaly[] = [];
      let undecided: string | undefined;
      let reads = 0;
      for (const group of byKey(operations.filter(({ completion }) => completion.type !== 'fail'))) {
        reads += group.filter(({ action, completion }) => action === 'read' && completion.type === 'ok').length;
        const result = checkDeltaAtomic<Json>(group.map(registerOperation), { initial: null, delta: withinMs * 1e6 });
        if (result.verdict === 'unknown') undecided ??= `${group[0]?.key ?? 'the register'}: ${result.reason}`;
        if (result.verdict !== 'invalid') continue;
        const blocked = result.counterexample.blocked.map(({ operation }) => group[operation]?.index ?? -1);
        anomalies.push(tooStale(group[result.counterexample.blocked[0]?.operation ?? -1], blocked, withinMs));
      }
      if (anomalies.length > 0) return invalid(name, anomalies, anomalies[0]?.because ?? '');
      if (undecided !== undefined) return unknown(name, undecided);
      if (reads === 0) return unknown(name, 'no read succeeded');
      return valid(name, `${reads} reads, none staler than ${withinMs} ms`);
    },
  });

function tooStale(read: Operation | undefined, operations: readonly number[], withinMs: number): Anomaly {
  const { key, node = 'a node', completion } = read ?? {};
  const values = completion?.type === 'ok' ? [completion.output] : [];
  const value = values.length === 0 ? 'a value' : JSON.stringify(values[0]);
  const because = `Stale read: ${node} returned ${key === undefined ? '' : `${key} = `}${value}, which had been replaced more than ${withinMs} ms before.`;
  return { name: 'too-stale', because, operations, values };
}
