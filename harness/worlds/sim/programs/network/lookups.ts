/** The faults of one machine's name lookups. */
import type { DnsFault } from '#harness/core/faults/faults';
import type { Nanos } from '#harness/core/model/types';

export class Lookups {
  /** How many lookups each active fault has met. */
  private readonly counts = new Map<DnsFault, number>();

  inject(fault: DnsFault): void {
    this.counts.set(fault, 0);
  }

  /** Returns the number of lookups that the fault has met. */
  heal(fault: DnsFault): number {
    const count = this.counts.get(fault) ?? 0;
    this.counts.delete(fault);
    return count;
  }

  hidesOwnName(): boolean {
    return [...this.counts.keys()].some(({ hidesOwnName }) => hidesOwnName);
  }

  /** Call it for each question to the name server. Returns how late its answer comes, or undefined if it fails. */
  begin(): Nanos | undefined {
    let total: Nanos | undefined = 0;
    for (const [fault, count] of this.counts) {
      this.counts.set(fault, count + 1);
      total = total === undefined || fault.delay === undefined ? undefined : total + fault.delay;
    }
    return total;
  }
}
