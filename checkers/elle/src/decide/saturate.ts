// Derives every edge that a level's rules force. The reader of a version precedes the writer of the next one, and a
// writer that precedes a reader also precedes the version that it read. This repeats until it reaches a fixed point or
// closes a cycle, which refutes the level. It usually leaves little to search.
import type { Problem, Read, Register, Writer } from './problem.ts';
import { close, leads, type Relation, state } from './relation.ts';

/**
 * The rule that forced an edge. `missed`: the reader did not observe a later write. `newest`: an earlier writer
 * precedes the reader. `apart`: two writers must not overlap.
 */
export type Forced = 'missed' | 'newest' | 'apart';

/** Called for each forced edge. For `missed` and `newest`, it also receives the read and the other writer. */
export type OnForced = (
  from: number,
  to: number,
  rule: Forced,
  register: Register,
  read?: Read,
  other?: Writer,
) => void;

export type Outcome = 'consistent' | 'cyclic' | 'spent';

/** @param limit The total budget, compared with `relation.work`. */
export function saturate(problem: Problem, relation: Relation, limit: number, onForced?: OnForced): Outcome {
  for (;;) {
    if (close(relation) !== undefined) return 'cyclic';
    const outcome = force(problem, relation, onForced);
    if (outcome !== 'more') return outcome;
    if (relation.work > limit) return 'spent';
  }
}

function force({ registers }: Problem, relation: Relation, onForced: OnForced | undefined): Outcome | 'more' {
  let found = false;
  /** Adds a new edge. Returns false if it closes a cycle. */
  const put: (...order: Parameters<OnForced>) => boolean = (from, to, ...reason) => {
    onForced?.(from, to, ...reason);
    if (from === to || leads(relation, to, from)) return false;
    state(relation, from, to);
    found = true;
    return true;
  };
  for (const register of registers) {
    const { writers, reads } = register;
    relation.work += writers.length * (reads.length + 1);
    for (const writer of writers) {
      if (writer.into === writer.out) continue;
      relation.work += writers.length;
      for (const other of writers) {
        if (writer === other || !leads(relation, writer.into, other.out) || leads(relation, writer.out, other.into))
          continue;
        if (!put(writer.out, other.into, 'apart', register)) return 'cyclic';
      }
    }
    for (const read of reads) {
      const { at, isMissed, isNewest, reader } = read;
      if (!isMissed && !isNewest) continue;
      const from = writers[read.from]!;
      for (const other of writers) {
        if (other === from || other.transaction === reader) continue;
        if (isMissed && !leads(relation, at, other.out) && leads(relation, from.out, other.into)) {
          if (!put(at, other.out, 'missed', register, read, other)) return 'cyclic';
        }
        if (isNewest && !leads(relation, other.out, from.into) && leads(relation, other.out, at)) {
          if (!put(other.out, from.into, 'newest', register, read, other)) return 'cyclic';
        }
      }
    }
  }
  return found ? 'more' : 'consistent';
}
