/** Keeps track of what a program has asked for and the simulator lacks, so that no failure is blamed on the program for it. */
import { SimulationRefusal } from '../../../core/util/errors.ts';
import type { Machine } from '../programs/machine.ts';
import { useContainers } from './halts.ts';

const keptOutput = 4096;

export class Gaps {
  private readonly machine: Machine;
  private readonly ignored: readonly string[];
  private readonly absentFiles = new Set<string>();
  private output = '';
  private wantedRing = false;

  /** @param ignored the calls without which the user says the program works */
  constructor(machine: Machine, ignored: readonly string[]) {
    this.machine = machine;
    this.ignored = ignored;
  }

  missingCall(name: string, detail?: string): void {
    const what = `the system call \`${name}\`${detail === undefined ? '' : ` with ${detail}`}`;
    if (this.ignored.includes(name)) {
      this.machine.substitute(`${what} failed`);
      return;
    }
    this.wantedRing ||= name === 'io_uring_setup';
    this.machine.lack(what);
  }

  /** Every runtime looks for files in `/proc` and `/sys` that it can do without. One counts if the program names it as it dies. */
  absentSystemFile(path: string): void {
    this.absentFiles.add(path);
  }

  printed(text: string): void {
    this.output += text;
    if (this.output.length > 2 * keptOutput) this.output = this.output.slice(-keptOutput);
  }

  /** Call it when the program exits with an error. Many only probe for io_uring, so that shows whether one needs it. */
  failed(): void {
    const { machine } = this;
    for (const path of this.absentFiles) if (this.output.includes(path)) machine.lack(`the file ${path}`);
    if (!this.wantedRing) return;
    machine.refuse(
      new SimulationRefusal(
        `${machine.id} called \`io_uring_setup\`, which cannot be simulated, and exited without it.`,
        useContainers,
      ),
    );
  }
}
