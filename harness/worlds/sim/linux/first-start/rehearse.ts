/**
 * Makes the first starts that trials reuse. Each container runs alone, until it turns to the network. The seed is fixed, so the result
 * depends only on the containers, and a replay gets the same. It is never written to a file.
 */
import { seconds } from '#harness/core/model/define';
import type { NodeId } from '#harness/core/model/types';
import { clientsId } from '#harness/core/model/world';
import { epochMs as usualEpochMs } from '../../clock.ts';
import { startJitterDefault } from '../../options.ts';
import { createKernel, type Kernel } from '../../programs/kernel.ts';
import { limitsFor } from '../../programs/limits.ts';
import type { Endpoint, Machine, Program } from '../../programs/machine.ts';
import type { LinuxOptions } from '../options.ts';
import { linuxProgram } from '../program.ts';
import { type SavedStart, StartSaver } from './saved-start.ts';

const longestRehearsal = seconds(120);

const neverStarted: Program = {
  description: 'a machine that only takes up its address',
  start() {
    throw new Error('it has no program');
  },
};

/**
 * @param containers all machines of the run but that of the clients, in their order. Undefined for one that is to start cold.
 * @returns nothing for a container whose start has nothing to skip
 */
export async function rehearse(
  containers: ReadonlyMap<NodeId, LinuxOptions | undefined>,
  epochMs = usualEpochMs,
): Promise<Map<NodeId, SavedStart>> {
  const kernel = createKernel({ seed: 0, runsLinuxPrograms: true, clock: { epochMs } }, containers.size + 1);
  const savers = new Map<NodeId, StartSaver>();
  try {
    for (const [id, options] of [[clientsId, undefined] as const, ...containers]) {
      if (options === undefined) kernel.addHost({ id, program: neverStarted, observer: { printed() {}, exited() {} } });
      else savers.set(id, await startAlone(kernel, id, options));
    }
    await runUntilOver(kernel, savers);
  } finally {
    await kernel.close();
  }
  return new Map([...savers].flatMap(([id, { saved }]) => (saved === undefined ? [] : [[id, saved]])));
}

async function startAlone(kernel: Kernel, id: NodeId, options: LinuxOptions): Promise<StartSaver> {
  const startSaver = new StartSaver();
  const linux = await linuxProgram({ ...options, healthCheck: undefined, startSaver });
  const program: Program = { ...linux, start: (machine) => linux.start(watched(machine, startSaver)) };
  kernel.loop.clockTrap = linux.clockTrap;
  const exited = (): void => {
    startSaver.isOver = true;
  };
  const observer = { printed() {}, exited };
  const host = kernel.addHost({ id, program, observer, limits: limitsFor(undefined) });
  // As in a run, no two start at one time. A shell seeds its random numbers with that.
  kernel.scheduler.at(host.random.split('start').int(0, startJitterDefault), () => host.restart(), undefined);
  return startSaver;
}

async function runUntilOver(
  { scheduler, loop, internet }: Kernel,
  savers: ReadonlyMap<NodeId, StartSaver>,
): Promise<void> {
  let isLate = false;
  scheduler.at(longestRehearsal, () => (isLate = true), undefined);
  await loop.run(() => {
    for (const host of internet.hosts) if (savers.get(host.id)?.isOver) host.terminate();
    return isLate || savers.values().every(({ isOver }) => isOver);
  });
}

/** What a container does after it has turned to the network may depend on the others. */
function watched(machine: Machine, saver: StartSaver): Machine {
  const contacts = ({ address }: Pick<Endpoint, 'address'>): void => {
    saver.isOver ||= address !== '127.0.0.1';
  };
  const report = (tell: (other: Machine) => void): void => void saver.reports.push(tell);
  return {
    ...machine,
    listen(at, ...rest) {
      contacts(at);
      return machine.listen(at, ...rest);
    },
    connect(to, ...rest) {
      contacts(to);
      return machine.connect(to, ...rest);
    },
    bind(at, ...rest) {
      saver.isOver = true;
      return machine.bind(at, ...rest);
    },
    print: (stream, text) => report((other) => other.print(stream, text)),
    lack: (what) => report((other) => other.lack(what)),
    substitute: (text) => report((other) => other.substitute(text)),
    processCrashed: (name, signal) => report((other) => other.processCrashed(name, signal)),
    writeAssertions(bytes) {
      const copy = Uint8Array.from(bytes);
      report((other) => other.writeAssertions(copy));
    },
  };
}
