/**
 * Checks causal consistency across all registers: a client that sees a write also sees everything that its writer had seen, and
 * all writes converge to one order. This is stronger than the session guarantees, which cover one key and one client at a time.
 *
 * Each operation is passed to elle-ts as its own transaction. Values must be unique per key.
 */
import type { History, Operation } from '../../harness/core/model/types.ts';
import { type Checker, unknown, type Verdict } from '../../harness/core/model/verdict.ts';
import { transactional } from '../transactions/transactional.ts';

const name = 'causal';

export const causal = (): Checker => ({
  name,
  check(history: History): Verdict {
    const { operations } = history;
    const other = operations.find(({ action }) => action !== 'read' && action !== 'write');
    if (other !== undefined) return unknown(name, `this checker supports only reads and writes, not ${other.action}`);
    if (!operations.some(({ action, completion }) => action === 'read' && completion.type === 'ok'))
      return unknown(name, 'no read succeeded');
    const checker = transactional({ workload: 'rw-register', consistency: 'causal' });
    const verdict = checker.check({ ...history, operations: operations.map(asTransaction) });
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
