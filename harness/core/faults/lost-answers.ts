/** Decides which answers to clients are lost, in both worlds. */
import { counted, percent } from '../measure/format.ts';
import type { Evidence, Nanos, NodeId } from '../model/types.ts';
import type { Random } from '../util/random.ts';
import type { FaultOf } from './faults.ts';

export interface AnswerLoss {
  readonly nodes: readonly NodeId[];
  readonly evidence: Evidence;
  /** Returns whether this data from one of the nodes is lost. Its connection must then stay silent, until it is broken. */
  intercept(breakConnection: () => void): boolean;
  /** Breaks the connections that are still silent. */
  end(): Evidence;
}

/** How long a connection stays silent at most. A repeated write shows only if other clients had time to write in between. */
export const longestSilence: Nanos = 400_000_000;

export const lostAnswersEvidence = (affected: number): Evidence => ({
  took: true,
  affected,
  how: `${counted(affected, 'connection')} lost an answer and broke`,
});

export function createAnswerLoss(
  { nodes, share }: FaultOf<'lost-answers'>,
  random: Random,
  after: (delay: Nanos, action: () => void) => void,
): AnswerLoss {
  const dueBreaks = new Set<() => void>();
  let affected = 0;
  function breakOnce(breakConnection: () => void): void {
    if (dueBreaks.delete(breakConnection)) breakConnection();
  }
  return {
    nodes,
    evidence: { took: share > 0, how: `${percent(share)} of the answers to clients are dropped` },
    intercept(breakConnection) {
      if (!random.chance(share)) return false;
      affected++;
      dueBreaks.add(breakConnection);
      after(random.int(0, longestSilence), () => breakOnce(breakConnection));
      return true;
    },
    end() {
      for (const breakConnection of dueBreaks) breakOnce(breakConnection);
      return lostAnswersEvidence(affected);
    },
  };
}
