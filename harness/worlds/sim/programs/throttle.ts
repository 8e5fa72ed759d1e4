/** A limit on the CPU time of a machine, as a cgroup enforces it. Code takes no time in the simulator, so each event costs the same. */
import type { Nanos } from '#harness/core/model/types';

const period: Nanos = 100_000_000;
const costOfEvent: Nanos = 100_000;

export class Throttle {
  /** The lowest applies. */
  readonly limits = new Set<{ readonly share: number }>();
  private periodEnd: Nanos = 0;
  private used: Nanos = 0;

  /** Call it before each event. Returns how long the machine must wait first. */
  waitAt(now: Nanos): Nanos {
    if (this.limits.size === 0) return 0;
    if (now >= this.periodEnd) {
      this.periodEnd = now + period;
      this.used = 0;
    }
    const quota = period * Math.min(...[...this.limits].map(({ share }) => share));
    if (this.used >= quota) return this.periodEnd - now;
    this.used += costOfEvent;
    return 0;
  }
}
