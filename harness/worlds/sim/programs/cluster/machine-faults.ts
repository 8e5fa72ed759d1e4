/** Faults inside a machine that goes on running: its name lookups, its CPU time, and single processes. */
import type { NodeProcess } from '#harness/core/faults/cluster';
import type { FaultTable } from '#harness/core/faults/faults';
import { counted, formatDuration, percent } from '#harness/core/measure/format';
import type { Evidence } from '#harness/core/model/types';
import type { Injector } from '../../injector.ts';
import type { ProgramHost } from '../host.ts';

export const processesOf = (host: ProgramHost): readonly NodeProcess[] => host.process?.running.processes?.list() ?? [];

const nothingToHeal = (): Evidence => ({ took: true, how: 'nothing to heal' });

export function machineFaults({ hostOf, activate, activateEach }: Injector<ProgramHost>): FaultTable {
  return {
    dns({ nodes, ...fault }) {
      const effect = fault.delay === undefined ? 'fail' : `take ${formatDuration(fault.delay)}`;
      return activateEach(
        `break ${JSON.stringify(fault)}`,
        nodes,
        ({ lookups }) => {
          lookups.inject(fault);
          return { took: true, how: `its lookups ${effect}` };
        },
        ({ lookups }) => {
          const affected = lookups.heal(fault);
          return { took: true, affected, how: `${counted(affected, 'lookup')} met the fault` };
        },
      );
    },
    cpu: (fault) =>
      activateEach(
        `throttle to ${fault.share}`,
        fault.nodes,
        ({ throttle }) => {
          throttle.limits.add(fault);
          return { took: true, how: `limited to ${percent(fault.share)} of a core` };
        },
        ({ throttle }) => {
          throttle.limits.delete(fault);
          return { took: true, how: 'the limit is lifted' };
        },
      ),
    'pause-process'({ node, process: id }) {
      const signal = signalling(hostOf(node), id);
      return activate(
        `pause process ${id} of ${node}`,
        () => signal('SIGSTOP'),
        () => ({ took: true, how: signal('SIGCONT').how }),
      );
    },
    'kill-process': ({ node, process: id }) =>
      activate(`kill process ${id} of ${node}`, () => signalling(hostOf(node), id)('SIGKILL'), nothingToHeal),
  };
}

/** After a restart of the node, the number would be another process's. */
function signalling(host: ProgramHost, id: number): (signal: string) => Evidence {
  const { process } = host;
  return (signal) =>
    process?.isAlive && process.running.processes?.signal(id, signal)
      ? { took: true, how: `${host.id}: process ${id} got ${signal}` }
      : { took: false, nothingToDo: true, how: `${host.id}: process ${id} has exited` };
}
