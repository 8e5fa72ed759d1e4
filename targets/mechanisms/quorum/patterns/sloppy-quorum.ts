/** `quorum/sloppy-quorum`: nodes that keep a write for others are counted as if the others had it. */
import { defineFlaw, definePattern } from '../../../../harness/core/model/define.ts';
import type { Claim } from '../../../../harness/core/model/target.ts';
import type { History } from '../../../../harness/core/model/types.ts';
import { often, within } from '../../parts/scenario.ts';
import { registers } from './scenario.ts';

/** Reads of a value that another one had replaced before: that was written after it, and acknowledged before the read. */
function missedWrites({ operations }: History): number {
  const writes = operations.filter(({ action, completion }) => action === 'write' && completion.type === 'ok');
  return operations.filter(({ action, key, completion, calledAt }) => {
    if (action !== 'read' || completion.type !== 'ok') return false;
    const its = writes.filter((write) => write.key === key);
    const seen = its.find(({ input }) => input === completion.output);
    const since = completion.output === null ? 0 : (seen?.returnedAt ?? Number.POSITIVE_INFINITY);
    return its.some((write) => write.calledAt >= since && (write.returnedAt ?? calledAt) < calledAt);
  }).length;
}

const overlap: Claim = {
  id: 'quorum/overlap-formula',
  quote: 'W + R > N ensures overlap',
  measure({ flawed, fixed }) {
    if (flawed === undefined || fixed === undefined) return undefined;
    const [sloppy, strict] = [missedWrites(flawed), missedWrites(fixed)];
    const measured = `with N=3, R=2 and W=2 a strict quorum has missed ${strict} acknowledged writes, and a sloppy one ${sloppy}`;
    return { measured, holds: sloppy === 0 && strict === 0 };
  },
};

export const sloppyQuorum = definePattern({
  id: 'quorum/sloppy-quorum',
  title: 'A sloppy quorum that is taken for a strict one',
  card: {
    section: 'M6: Quorum (P6), Specification; the document has no failure pattern of this name',
    symptoms: 'Failure Mode: Insufficient replicas',
    prevention: 'Formula: W + R > N ensures overlap',
    resolution: 'Recovery: Hinted handoff',
  },
  claims: [overlap],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'hints-counted',
      about: 'whoever keeps a write for a node that does not answer counts as that node',
      switches: { strict: false },
      expect: ['nonlinearizable', 'stale-read'],
      scenario: {
        ...registers,
        settings: { ...registers.settings, copies: 3, read: 2, write: 2 },
        nodes: 5,
        faults: [often('partition', {}, within(700, 1400))],
      },
    }),
  ],
});
