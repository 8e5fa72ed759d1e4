/** What a program can learn about its machine: name, processors, memory, limits and usage. None of it comes from the host. */
import { Errno, ints, longs, struct } from '../abi.ts';
import { kernelRelease, memorySize, type Process } from '../system.ts';
import { machineName, stackSize } from '../x86-64.ts';
import type { Call, Handlers, Reply } from './call.ts';

const unlimited = -1;
/** `MAX_DESCRIPTORS` in the kernel. */
const maxDescriptors = 65_536;
const Resource = { stack: 3, core: 4, descriptors: 7, count: 16 };
const defaultLimits: Readonly<Record<number, Uint8Array>> = {
  [Resource.stack]: longs(stackSize, unlimited),
  [Resource.core]: longs(0, unlimited),
  [Resource.descriptors]: longs(maxDescriptors, maxDescriptors),
};

export const ticksPerSecond = 100;
const nameSize = 65;
const usageSize = 144;
/** The call returns 20 minus the nice value. */
const normalPriority = 20;
const allBarriers = 0x7f;

const encodeInfo = struct(112, { uptime: [0, 8], memory: [32, 8], free: [40, 8], processes: [80, 2], unit: [104, 4] });

export const limitCalls: Handlers = {
  uname(call) {
    const { options, machine } = call.system;
    const names = ['Linux', options.hostname ?? machine.id, kernelRelease, '#1 SMP', machineName, '(none)'];
    return call.output(
      0,
      Buffer.concat(names.map((name) => Buffer.concat([Buffer.from(name.slice(0, nameSize - 1))], nameSize))),
    );
  },
  sysinfo: (call) =>
    call.output(
      0,
      encodeInfo({ uptime: Math.floor(uptimeOf(call)), memory: memorySize, free: memorySize, processes: 1, unit: 1 }),
    ),
  getrusage: (call) => call.output(1, new Uint8Array(usageSize)),
  times(call) {
    const ticks = Math.floor(uptimeOf(call) * ticksPerSecond);
    return call.long(0) === 0 ? ticks : call.output(0, longs(0, 0, 0, 0), ticks);
  },
  getrlimit: (call) => call.output(1, limitOf(call.process, call.int(0))),
  setrlimit: (call) => setLimit(call, call.int(0), call.bytes(1, 16)),
  prlimit64(call) {
    const previous = limitOf(call.process, call.int(1));
    if (call.long(2) !== 0) setLimit(call, call.int(1), call.bytes(2, 16));
    return call.long(3) === 0 ? 0 : call.output(3, previous);
  },
  sched_getaffinity(call) {
    if (call.int(1) < 8) throw new Errno('EINVAL');
    return call.output(2, longs(2 ** call.system.cpus - 1), 8);
  },
  sched_getparam: (call) => call.output(1, ints(0)),
  sched_getscheduler: () => 0,
  sched_get_priority_min: () => 0,
  sched_get_priority_max: () => 0,
  getpriority: () => normalPriority,
  // One thread runs at a time, so every barrier already holds.
  membarrier: (call) => (call.int(0) === 0 ? allBarriers : 0),
};

const uptimeOf = ({ system }: Call): number => system.machine.clock.monotonic() / 1e9;

/** The soft and the hard limit, as a `struct rlimit`. */
export function limitOf(process: Process, resource: number): Uint8Array {
  if (resource < 0 || resource >= Resource.count) throw new Errno('EINVAL');
  return process.limits[resource] ?? defaultLimits[resource] ?? longs(unlimited, unlimited);
}

function setLimit({ process }: Call, resource: number, limit: Buffer): Reply {
  if (limit.readBigUInt64LE(0) > limit.readBigUInt64LE(8)) throw new Errno('EINVAL');
  process.limits = { ...process.limits, [resource]: limit };
  return 0;
}
