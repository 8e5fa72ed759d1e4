/** The reasons for which a Linux program ends a run. None of them is a verdict on the program. */
import { getSystemErrorName } from 'node:util';
import type { NodeId } from '#harness/core/model/types';
import { HarnessError, SimulationGap } from '#harness/core/util/errors';
import { hex } from './abi.ts';
import type { haltReasons } from './link/protocol.ts';
import { callNames } from './x86-64.ts';

export const useContainers = 'Run the test on containers, with `-w docker`.';

type Reason = (typeof haltReasons)[number] | 'killed';

export class Halt {
  readonly reason: Reason;
  readonly call: number;
  readonly detail: number;
  /** The source file of a failed assertion, whose line is the detail. Otherwise it is empty. */
  readonly file: string;

  constructor(reason: Reason, call = -1, detail = 0, file = '') {
    this.reason = reason;
    this.call = call;
    this.detail = detail;
    this.file = file;
  }
}

export function explainHalt(node: NodeId, { reason, call, detail, file }: Halt): HarnessError {
  const name = `\`${callNames.get(call)}\``;
  const broken = (message: string, hint: string): HarnessError => new HarnessError({ code: 'broken', message, hint });
  switch (reason) {
    case 'spins':
      return new SimulationGap(
        `A thread of ${node} spins without a system call, so simulated time cannot pass (limit: 10 s of CPU time). Its last call was ${name}.`,
      );
    case 'fault': {
      const place = file === '' ? hex(detail) : `the assertion in ${file.replace(/.*\/kernel\//, 'kernel/')}:${detail}`;
      return broken(
        `The simulator's kernel failed in ${name} of ${node}, at ${place}.`,
        `This is a bug in pitchpole, and not in the service. ${useContainers}`,
      );
    }
    case 'killed':
      return broken(
        `The real process of ${node} was killed from outside the simulation.`,
        'Check that this machine has enough free memory.',
      );
    case 'boot-failed':
    case 'exhausted':
      return broken(
        `This machine refused memory, a process or a file for ${node} (${getSystemErrorName(-detail)}).`,
        'Check its limits, and that the mounted files can be read.',
      );
  }
}
