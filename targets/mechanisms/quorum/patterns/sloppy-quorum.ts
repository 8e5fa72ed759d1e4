/** `quorum/sloppy-quorum`: nodes that hold a hint count towards the quorum as if they were replicas. */

import type { History } from '#harness/core/model/types';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import type { Claim } from '#targets/catalogue/flaws';
import { cards } from '#workloads/contracts/quorum/cards';
import { often, within } from '../../parts/scenario.ts';
import { registers } from './scenario.ts';

/** Counts stale reads: those that returned a value after a later write to the key had been acknowledged. */
function missedWrites({ operations }: History): number {
  const writes = operations.filter(({ action, completion }) => action === 'write' && completion.type === 'ok');
  return operations.filter(({ action, key, completion, calledAt }) => {
    if (action !== 'read' || completion.type !== 'ok') return false;
    const keyWrites = writes.filter((write) => write.key === key);
    const seen = keyWrites.find(({ input }) => input === completion.output);
    const since = completion.output === null ? 0 : (seen?.returnedAt ?? Number.POSITIVE_INFINITY);
    return keyWrites.some((write) => write.calledAt >= since && (write.returnedAt ?? calledAt) < calledAt);
  }).length;
}

const overlap: Claim = {
  id: 'quorum/overlap-formula',
  quote: 'If R + W > N, every read reaches a replica with the latest write',
  measure({ flawed, fixed }) {
    if (flawed === undefined || fixed === undefined) return undefined;
    const [sloppy, strict] = [missedWrites(flawed), missedWrites(fixed)];
    const measured = `with N=3, R=2 and W=2, reads missed ${strict} acknowledged writes with a strict quorum and ${sloppy} with a sloppy one`;
    // The formula counts a key's own replicas, so a sloppy quorum cannot refute it.
    return { measured, holds: strict === 0 };
  },
};

export const sloppyQuorum = definePattern({
  ...cards.sloppyQuorum,
  claims: [overlap],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'hints-counted',
      about: 'a node that holds a hint for an unresponsive replica counts towards the quorum',
      switches: { strict: false },
      expect: ['nonlinearizable', 'stale-read'],
      scenario: {
        ...registers,
        settings: { ...registers.settings, copies: 3, read: 2, write: 2 },
        // `missedWrites` identifies a write by its value.
        workloadOptions: { ...registers.workloadOptions, boundaryShare: 0 },
        nodes: 5,
        faults: [often('partition', {}, within(700, 1400))],
      },
    }),
  ],
});
