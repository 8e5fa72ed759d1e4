/** Lists the processes of a container for `Cluster.processesOf`. */
import type { NodeProcess } from '#harness/core/faults/cluster';
import { FileType, typeOf } from '../abi.ts';
import type { Process, System } from '../system.ts';
import { descriptorsOf, familyOf } from './kernel-state.ts';

export const listProcesses = (system: System): NodeProcess[] =>
  system.link.withoutQueued(() =>
    [...system.processes.values()]
      .filter((process) => !process.isOfHealthCheck && process.executable !== '' && hasSocket(system, process))
      .map((process) => ({
        id: process.id,
        name: process.name,
        isWorker: system.processes.get(familyOf(system, process).parent)?.executable === process.executable,
      })),
  );

/** A file that only the kernel knows has a negative handle, whose lowest 16 bits are its mode. */
const hasSocket = (system: System, process: Process): boolean =>
  descriptorsOf(system, process).some(
    ({ handle }) => handle < 0 && typeOf({ mode: -handle % 2 ** 16 }) === FileType.socket,
  );
