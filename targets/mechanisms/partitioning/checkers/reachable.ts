/**
 * Checks that every key can be read through every router at the end. A slot without an owner, a pool that stays full or a lock
 * that is never resolved affects only a few keys, and the recovery check accepts a rejection as an answer. Simulator only.
 */
import { breaches } from '../../../../checkers/lib/breaches.ts';

export const reachable = breaches({
  name: 'reachable',
  anomaly: 'unreachable-key',
  what: 'final reads in the simulator',
  cases({ header, operations }) {
    const reads = header.world === 'sim' ? operations.filter(({ phase }) => phase === 'final') : [];
    // A failed read is retried, so only the last attempt counts.
    const lastAttempts = new Map(reads.map((read) => [`${read.node} ${read.key}`, read]));
    return [...lastAttempts.values()].map(({ index, node, key = 'the accounts', completion, calledAt }) => ({
      at: calledAt,
      operations: [index],
      breach:
        completion.type === 'ok'
          ? undefined
          : `Unreachable key: ${node} could not read ${key} after all faults were healed (${completion.error}).`,
    }));
  },
});
