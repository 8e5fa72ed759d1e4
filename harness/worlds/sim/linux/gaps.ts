/** Keeps track of what a program has asked for and the simulator lacks, so that no failure is blamed on the program for it. */
import { stoppedSpin } from '#harness/core/faults/caveats';
import { seconds } from '#harness/core/model/define';
import { SimulationRefusal } from '#harness/core/util/errors';
import type { Machine } from '../programs/machine.ts';
import { useContainers } from './halts.ts';

/** A program that needs io_uring gives up at once. One that exits later has only probed for it. */
const timeToGiveUp = seconds(1);

export class Gaps {
  private readonly machine: Machine;
  private readonly ignored: readonly string[];
  private askedForRingAt = Number.NEGATIVE_INFINITY;

  /** @param ignored the calls and files without which the user says the program works */
  constructor(machine: Machine, ignored: readonly string[]) {
    this.machine = machine;
    this.ignored = ignored;
  }

  missingCall(name: string, detail?: string): void {
    this.note(name, `the system call \`${name}\`${detail === undefined ? '' : ` with ${detail}`}`);
  }

  missingFile(path: string): void {
    this.note(path, `the file \`${path}\``);
  }

  /** That is no gap, but the run may not repeat. */
  stoppedSpin(): void {
    this.machine.substitute(stoppedSpin);
  }

  /** That is no gap, because the call fails in Docker too, unless the container has a seccomp profile of its own. */
  askedForRing(): void {
    if (!this.ignored.includes('io_uring_setup')) this.askedForRingAt = this.machine.clock.monotonic();
  }

  /** Refuses the simulation if the program needs io_uring. Call it when the program exits with an error. */
  failed(): void {
    const { machine } = this;
    if (machine.incarnation > 1 || machine.clock.monotonic() - this.askedForRingAt > timeToGiveUp) return;
    machine.refuse(
      new SimulationRefusal(
        `${machine.id} called \`io_uring_setup\`, which cannot be simulated, and exited without it.`,
        useContainers,
      ),
    );
  }

  private note(name: string, what: string): void {
    if (this.ignored.includes(name)) this.machine.substitute(`${what} was not available`);
    else this.machine.lack(what);
  }
}
