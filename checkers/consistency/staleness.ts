/**
 * Bounded staleness of registers: a read returns a value that was current at some time within the bound before the read was
 * called (delta-atomicity, Golab et al., PODC 2011). What an asynchronous replica promises, and a linearizable one exceeds.
 */
import { checkDeltaAtomic } from 'pitchpole/porcupine-ts';
import type { Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { byKey, registerOperation } from './weak-consistency.ts';

const name = 'staleness';

export interface StalenessOptions {
  readonly withinMs: number;
}

export const staleness = ({ withinMs }: StalenessOptions): Checker => ({
  name,
  check({ operations }): Verdict {
    const stranger = operations.find(({ action }) => action !== 'read' && action !== 'write');
    if (stranger !== undefined)
      return unknown(name, `staleness is judged of reads and writes, not of ${stranger.action}`);
    const anomalies: Anomaly[] = [];
    let undecided: string | undefined;
    let reads = 0;
    for (const its of byKey(operations.filter(({ completion }) => completion.type !== 'fail'))) {
      reads += its.filter(({ action, completion }) => action === 'read' && completion.type === 'ok').length;
      const result = checkDeltaAtomic<Json>(its.map(registerOperation), { initial: null, delta: withinMs * 1e6 });
      if (result.verdict === 'unknown') undecided ??= `${its[0]?.key ?? 'the register'}: ${result.reason}`;
      if (result.verdict !== 'invalid') continue;
      const blocked = result.counterexample.blocked.map(({ operation }) => its[operation]?.index ?? -1);
      const because = sentenceOf(its[result.counterexample.blocked[0]?.operation ?? -1], withinMs);
      anomalies.push({ name: 'too-stale', because, operations: blocked });
    }
    if (anomalies.length > 0) return invalid(name, anomalies, anomalies[0]?.because ?? '');
    if (undecided !== undefined) return unknown(name, undecided);
    if (reads === 0) return unknown(name, 'no read was answered');
    return valid(name, `${reads} reads, none staler than ${withinMs} ms`);
  },
});

function sentenceOf(read: Operation | undefined, withinMs: number): string {
  const { key, node = 'A node', completion } = read ?? {};
  const value = completion?.type === 'ok' ? JSON.stringify(completion.output) : 'a value';
  return `${node} returned ${key === undefined ? '' : `${key} = `}${value}, which had been replaced more than ${withinMs} ms before.`;
}
