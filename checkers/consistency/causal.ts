/**
 * Causal consistency of registers, all keys together: whoever has seen a write has also seen what its writer had seen, and in the end
 * there is one order of all writes. Stronger than the session guarantees, which speak of one key and one client at a time.
 *
 * Each operation is taken for a transaction of its own, and elle-ts decides. Values must be unique for their key.
 */
import type { History, Operation } from '../../harness/core/model/types.ts';
import { type Checker, unknown, type Verdict } from '../../harness/core/model/verdict.ts';
import { transactional } from '../transactions/transactional.ts';

const name = 'causal';

export const causal = (): Checker => ({
  name,
  check(history: History): Verdict {
    const { operations } = history;
    const stranger = operations.find(({ action }) => action !== 'read' && action !== 'write');
    if (stranger !== undefined)
      return unknown(name, `causal consistency is judged of reads and writes, not of ${stranger.action}`);
    if (!operations.some(({ action, completion }) => action === 'read' && completion.type === 'ok'))
      return unknown(name, 'no read was answered');
    const judge = transactional({ workload: 'rw-register', consistency: 'causal' });
    const verdict = judge.check({ ...history, operations: operations.map(asTransaction) });
    const anomalies = verdict.anomalies.map((anomaly) => ({ ...anomaly, name: 'noncausal' }));
    return { ...verdict, checker: name, anomalies };
  },
});

function asTransaction(operation: Operation): Operation {
  const { action, key = '', input, completion } = operation;
  const step = action === 'read' ? ['r', key, null] : ['w', key, input];
  const output = action === 'read' && completion.type === 'ok' ? [['r', key, completion.output]] : [step];
  return {
    ...operation,
    action: 'txn',
    input: [step],
    completion: completion.type === 'ok' ? { type: 'ok', output } : completion,
  };
}
