/** What a program can learn about its machine: name, memory and limits. None of it comes from the host. */
import { Errno, longs, Mapping, Protection, roundUp, struct } from '../abi.ts';
import { kernelRelease, memorySize, type Process } from '../system.ts';
import { machineName, pageSize, stackSize, stackTop } from '../x86-64.ts';
import type { Call, Caller, Handlers } from './call.ts';
import { mapZeros } from './mapping.ts';

const unlimited = -1;
/** `MAX_DESCRIPTORS` in the kernel. */
const maxDescriptors = 65_536;
const maxStackSize = 2 ** 30;
const Resource = { stack: 3, core: 4, descriptors: 7, count: 16 };
const defaultLimits: Readonly<Record<number, Uint8Array>> = {
  [Resource.stack]: longs(stackSize, unlimited),
  [Resource.core]: longs(0, unlimited),
  [Resource.descriptors]: longs(maxDescriptors, maxDescriptors),
};

export const ticksPerSecond = 100;
const nameSize = 65;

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
      encodeInfo({
        uptime: Math.floor(uptimeOf(call)),
        memory: memorySize,
        free: memorySize,
        processes: call.system.processes.size,
        unit: 1,
      }),
    ),
  getrlimit: (call) => call.output(1, limitOf(call.process, call.int(0))),
  // The kernel passes setrlimit on in this form, always with the ID of a process that exists.
  prlimit64(call) {
    const process = call.system.processes.get(call.int(0)) ?? call.process;
    const previous = limitOf(process, call.int(1));
    if (call.long(2) !== 0) setLimit(process, call.int(1), call.bytes(2, 16));
    if (process === call.process && call.int(1) === Resource.stack && call.long(2) !== 0) growStack(call);
    return call.long(3) === 0 ? 0 : call.output(3, previous);
  },
};

const uptimeOf = ({ system }: Call): number => system.machine.clock.monotonic() / 1e9;

/** The soft and the hard limit, as a `struct rlimit`. */
export function limitOf(process: Process, resource: number): Uint8Array {
  if (resource < 0 || resource >= Resource.count) throw new Errno('EINVAL');
  return process.limits[resource] ?? defaultLimits[resource] ?? longs(unlimited, unlimited);
}

/**
 * Only the limits of descriptors and of the stack have an effect. The others would end a program that takes too much, which the
 * simulator does by its own limits.
 */
function setLimit(process: Process, resource: number, limit: Buffer): void {
  const hard = limit.readBigUInt64LE(8);
  if (limit.readBigUInt64LE(0) > hard) throw new Errno('EINVAL');
  // Not even root may raise a hard limit in a container.
  if (hard > Buffer.from(limitOf(process, resource)).readBigUInt64LE(8)) throw new Errno('EPERM');
  process.limits = { ...process.limits, [resource]: limit };
}

/** Extends the first thread's stack to its soft limit. It never shrinks, and starts with its default size. */
export function growStack({ system, process }: Caller): void {
  const limit = Number(Buffer.from(limitOf(process, Resource.stack)).readBigUInt64LE(0));
  const size = roundUp(Math.min(limit, maxStackSize), pageSize);
  if (size <= process.stackSize) return;
  const protection = Protection.read | Protection.write;
  const flags = Mapping.private | Mapping.fixed;
  mapZeros(system, { address: stackTop - size, size: size - process.stackSize, protection, flags });
  process.stackSize = size;
}
