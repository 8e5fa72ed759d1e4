/**
 * The clocks that a process reads. Code takes no simulated time, so a loop that waits for the clock would never end.
 * After many readings in one event, each further reading therefore takes a little time. That lets a short wait finish,
 * such as that of an ID generator for the next millisecond. A long one is refused, because it would put the process
 * ahead of the rest of the simulation.
 */
import type { Nanos } from '#harness/core/model/types';
import type { NodeProcess, Runtime } from './process.ts';

const freeReadings = 10_000;
const readingCost: Nanos = 100;
const maxBlockedMs = 100;

export class ProcessClock {
  /** The wall clock at the start of the process, in milliseconds since 1970. */
  readonly startedAtMs: number;
  readonly #owner: Pick<NodeProcess, 'machine' | 'refuse'>;
  readonly #startedAt: Nanos;
  #readings = 0;
  #blocked: Nanos = 0;

  constructor(owner: Pick<NodeProcess, 'machine' | 'refuse'>) {
    this.#owner = owner;
    this.#startedAt = owner.machine.clock.monotonic();
    this.startedAtMs = owner.machine.clock.epochMs + owner.machine.clock.now() / 1e6;
  }

  /** The value of `Date.now()`. */
  nowMs(): number {
    if (++this.#readings > freeReadings) this.block(readingCost);
    const { clock } = this.#owner.machine;
    const reading = clock.epochMs + Math.floor(clock.now() / 1e6);
    clock.mayTick();
    return reading;
  }

  monotonic(): Nanos {
    if (++this.#readings > freeReadings) this.block(readingCost);
    return this.#owner.machine.clock.monotonic();
  }

  uptime(): Nanos {
    return this.monotonic() - this.#startedAt;
  }

  /** Lets time pass within the current event. */
  block(length: Nanos): void {
    this.#blocked += length;
    if (this.#blocked > maxBlockedMs * 1e6) {
      this.#owner.refuse(`a busy wait of more than ${maxBlockedMs} ms`, 'Wait with a timer instead.');
    }
    const { clock } = this.#owner.machine;
    clock.runAhead(clock.due(length));
  }

  startEvent(): void {
    this.#readings = 0;
    this.#blocked = 0;
  }
}

/** The members of `process` that read a clock. */
export function processClocks(clock: Runtime['clock']): object {
  const hrtime = ([seconds, nanos]: readonly [number, number] = [0, 0]): [number, number] => {
    const passed = clock.monotonic() - seconds * 1e9 - nanos;
    return [Math.floor(passed / 1e9), passed % 1e9];
  };
  hrtime.bigint = (): bigint => BigInt(clock.monotonic());
  return { hrtime, uptime: () => clock.uptime() / 1e9 };
}
