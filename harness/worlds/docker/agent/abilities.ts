/** Finds out which faults this host supports by trying each on a throwaway network namespace, process or disk. */

import { existsSync, mkdirSync } from 'node:fs';
import { mapValues } from 'es-toolkit';
import { execa } from 'execa';
import type { DiskFault } from '#harness/core/faults/faults';
import { setClockOffset } from './clock/vdso.ts';
import { diskFaults } from './disk/disk-faults.ts';
import { cutPower, isShutDown, makeDisk, removeDisk } from './disk/power.ts';
import { traceSyncs } from './disk/syncs.ts';
import { queueNumber, startQueue } from './network/queue.ts';
import { breakConnections } from './network/reset.ts';
import { type Abilities, type Ability, impossible } from './protocol.ts';
import { reason } from './tool-errors.ts';

export async function probeAbilities(): Promise<Abilities> {
  const [cut, queue, loss, duplication, reset, clock, syncs, disk] = await Promise.all([
    probeCut(),
    probeQueue(),
    probeLoss(),
    probeDuplication(),
    probeReset(),
    probeClock(),
    probeTracing(),
    probeDisk(),
  ]);
  return {
    kill: { means: 'SIGKILL to every process of the container' },
    wipe: { means: 'SIGKILL, then the data folder is emptied' },
    pause: { means: 'SIGSTOP to every process of the container' },
    'pause-process': { means: 'SIGSTOP to one process of the container' },
    'kill-process': { means: 'SIGKILL to one process of the container' },
    dns: describedAs(queue, `iptables drops the lookups, or ${queueDaemon} delays them`),
    power: describedAs(disk, 'ext4 on a loop device, shut down without flushing'),
    cut,
    hold: describedAs(queue, `${queueDaemon} holds packets and releases them in order`),
    reset,
    slow: describedAs(queue, `${queueDaemon} delays packets`),
    loss,
    duplication,
    reordering: describedAs(queue, `${queueDaemon} delays some packets`),
    bandwidth: describedAs(queue, `${queueDaemon} limits the bytes per second`),
    corruption: { reason: impossible.corruption },
    clock,
    drift: describedAs(clock, 'a patched vDSO in each process, with its offset updated every 20 ms'),
    ...diskAbilities(disk, syncs),
    'disk-rot': { means: 'data files are edited between SIGKILL and the next start' },
    'torn-write': describedAs(
      disk,
      'ext4 on a loop device, shut down between a write and its sync, with part of the write restored',
    ),
    'crash-point': describedAs(syncs, 'ptrace holds the node at a file operation for a kill or a power cut'),
    redelivery: { reason: impossible.redelivery },
    stall: describedAs(queue, `${queueDaemon} holds the packets of the open TCP connections`),
    'segment-reset': { reason: impossible['segment-reset'] },
    files: { means: 'prlimit on each process of the container' },
  };
}

const diskAbilities = (disk: Ability, tracer: Ability): Pick<Abilities, DiskFault['kind']> =>
  mapValues(diskFaults, ({ needs, means }) => describedAs(needs === 'disk' ? disk : tracer, means)) as Pick<
    Abilities,
    DiskFault['kind']
  >;

const queueDaemon = 'an NFQUEUE daemon in the network namespace of each node';

/** The same ability with another description. */
const describedAs = (ability: Ability, means: string): Ability => ('means' in ability ? { means } : ability);

const attemptWith = async (means: string, attempt: () => Promise<unknown>): Promise<Ability> => {
  try {
    await attempt();
    return { means };
  } catch (error) {
    return { reason: reason(error) };
  }
};

const filter = (...rule: string[]) => execa('unshare', ['-n', 'iptables', '-w', ...rule]);
const randomHalf = ['-m', 'statistic', '--mode', 'random', '--probability', '0.5'];

const probeCut = (): Promise<Ability> =>
  attemptWith('iptables in the network namespace of each node', () =>
    filter('-A', 'INPUT', '-s', '192.0.2.1', '-j', 'DROP'),
  );

const probeLoss = (): Promise<Ability> =>
  attemptWith('iptables (statistic) in the network namespace of each node', () =>
    filter('-A', 'OUTPUT', ...randomHalf, '-j', 'DROP'),
  );

const probeDuplication = (): Promise<Ability> =>
  attemptWith('iptables (statistic and TEE) in the network namespace of each node', () =>
    filter('-t', 'mangle', '-A', 'POSTROUTING', ...randomHalf, '-j', 'TEE', '--gateway', '192.0.2.1'),
  );

const probeQueue = (): Promise<Ability> =>
  attemptWith(queueDaemon, async () => {
    const daemon = await startQueue(['unshare', '-n'], []);
    await daemon.stop();
    await filter('-A', 'OUTPUT', '-j', 'NFQUEUE', '--queue-num', String(queueNumber), '--queue-bypass');
  });

const probeReset = (): Promise<Ability> =>
  attemptWith('the kernel destroys the sockets (ss -K)', async () => {
    const { proven } = await breakConnections(['unshare', '-n', 'sh', '-c', 'ip link set lo up; exec "$@"', 'sh']);
    if (!proven) throw new Error('the kernel cannot destroy sockets (INET_DIAG_DESTROY)');
  });

const withChild = async (use: (pid: number) => Promise<unknown>): Promise<void> => {
  const child = execa('sleep', ['30'], { reject: false });
  try {
    await use(child.pid as number);
  } finally {
    child.kill('SIGKILL');
  }
};

const probeClock = (): Promise<Ability> =>
  attemptWith('a patched vDSO in each process', () => withChild((pid) => setClockOffset(pid, 3_600_000_000_000n)));

const probeTracing = (): Promise<Ability> =>
  attemptWith('ptrace', () =>
    withChild(async (pid) => {
      const tracer = await traceSyncs([pid], { delay: 0, overrides: [] });
      await tracer.stop();
    }),
  );

/** Needs loop devices, which the agent gets only if the run uses them. */
const probeDisk = async (): Promise<Ability> => {
  if (!existsSync('/dev/loop-control')) return { reason: 'this run was started without dedicated disks' };
  return attemptWith('ext4 on a loop device', async () => {
    const disk = await makeDisk(`/journal/disks/pitchpole-trial-${process.pid}.img`, 16);
    try {
      mkdirSync('/trial', { recursive: true });
      await execa('mount', [disk.device, '/trial']);
      try {
        await cutPower('/trial');
        if (!isShutDown('/trial')) throw new Error('the file system still accepted writes after shutdown');
      } finally {
        await execa('umount', ['/trial']);
      }
    } finally {
      await removeDisk(disk.image);
    }
  });
};
