/** Asks the kernel about a process. `kernel/files/commands.c` has the structures. */
import { Errno, longAt } from '../abi.ts';
import type { Process, System } from '../system.ts';
import { Open } from '../x86-64.ts';

export interface DescriptorState {
  readonly number: number;
  /** See `describe_file` in the kernel. */
  readonly handle: number;
  readonly flags: number;
  /** Of a file without a type, such as `eventfd`. */
  readonly name: string;
}

export interface ThreadState {
  readonly id: number;
  /** The letter that `ps` shows. */
  readonly state: string;
  /** Empty if it is that of the process. */
  readonly name: string;
  /** In nanoseconds. */
  readonly cpuTime: number;
  readonly signals: Readonly<Record<'pending' | 'blocked' | 'ignored' | 'caught', bigint>>;
}

export interface Family {
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  readonly cpuTime: number;
  readonly hasAlarm?: boolean;
  /** Whether its container has any object of System V. */
  readonly hasIpc?: boolean;
  readonly threads: readonly ThreadState[];
}

const initId = 1;
const [descriptorSize, threadSize, nameSize] = [32, 64, 16];
const initOutputs = [1, 2].map((number) => ({
  number,
  handle: -(number * 2 ** 16 + 0o010600),
  flags: Open.writeOnly,
  name: '',
}));

/**
 * The process that `docker run --init` adds. It only appears in `/proc`, where scripts reach the container's output
 * through it.
 */
export function initOf({ options, tree, processes }: System): Process {
  const [first] = processes.values();
  return {
    ...(first as Process),
    id: initId,
    executable: '/sbin/docker-init',
    name: 'docker-init',
    args: ['/sbin/docker-init', '--', ...options.command],
    environment: Object.entries(options.environment).map(([name, value]) => `${name}=${value}`),
    workingFolder: tree.workingFolder(),
  };
}

export function descriptorsOf(system: System, process: Process): DescriptorState[] {
  if (process.id === initId) return initOutputs;
  return records(ask(system, 'descriptors', process).bytes, descriptorSize).map((record) => ({
    handle: longAt(record, 0),
    number: record.readInt32LE(8),
    flags: record.readInt32LE(12),
    name: nameAt(record, 16),
  }));
}

export function familyOf(system: System, process: Process): Family {
  if (process.id === initId) {
    const signals = { pending: 0n, blocked: 0n, ignored: 0n, caught: 0n };
    return {
      parent: 0,
      group: initId,
      session: initId,
      cpuTime: 0,
      threads: [{ id: initId, state: 'S', name: '', cpuTime: 0, signals }],
    };
  }
  const { values, bytes } = ask(system, 'threads', process);
  const threads = records(bytes, threadSize).map((record) => ({
    id: record.readInt32LE(0),
    state: String.fromCharCode(record.readInt32LE(4)),
    cpuTime: longAt(record, 40),
    name: nameAt(record, 48),
    signals: {
      pending: record.readBigUInt64LE(8),
      blocked: record.readBigUInt64LE(16),
      ignored: record.readBigUInt64LE(24),
      caught: record.readBigUInt64LE(32),
    },
  }));
  const [parent, group, session, cpuTime, alarms, ipc] = values;
  return { parent, group, session, cpuTime, hasAlarm: alarms === 1, hasIpc: ipc === 1, threads };
}

function ask({ link, processes }: System, command: 'descriptors' | 'threads', { id }: Process) {
  // A file of `/proc` can stay open longer than its process lives.
  if (!processes.has(id)) throw new Errno('ESRCH');
  return link.perform(command, [id]);
}

const records = (bytes: Buffer, size: number): Buffer[] =>
  Array.from({ length: bytes.length / size }, (_, index) => bytes.subarray(index * size, (index + 1) * size));

const nameAt = (record: Buffer, offset: number): string =>
  record.toString('utf8', offset, offset + nameSize).replace(/\0.*/s, '');
