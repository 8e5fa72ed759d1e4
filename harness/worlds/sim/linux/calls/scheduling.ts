/**
 * Priorities, policies and the choice of processors. Only the seed decides which thread runs, so a program can merely read back
 * what it has set. All threads of a process share one setting, so they may raise their priority, which a container may not.
 */
import { Errno, ints, longs, Missing, struct } from '../abi.ts';
import type { Process } from '../system.ts';
import type { Call, Handlers, Reply } from './call.ts';

const Policy = { normal: 0, fifo: 1, roundRobin: 2, batch: 3, idle: 5, deadline: 6 };
const resetOnFork = 0x4000_0000;
const Nice = { least: -20, most: 19 };
const ofProcess = 0;
const ofUser = 2;
const attributesSize = 48;
const timeSlice = 4_000_000;
const allBarriers = 0x7f;
const currentPersonality = -1;
const noRandomAddresses = 0x4_0000;

const encodeAttributes = struct(attributesSize, { size: [0, 4], policy: [4, 4], nice: [16, 4] });

export const schedulingCalls: Handlers = {
  sched_getaffinity(call) {
    if (call.int(1) < 8 || call.int(1) % 8 !== 0) throw new Errno('EINVAL');
    return call.output(2, longs(targetOf(call, 0).settings.affinity ?? allCpus(call)), 8);
  },
  sched_setaffinity(call) {
    const target = targetOf(call, 0);
    const cpus = (call.bytes(2, Math.min(call.int(1) >>> 0, 1))[0] ?? 0) & allCpus(call);
    if (cpus === 0) throw new Errno('EINVAL');
    // A worker that binds itself to a processor must not take the others from its process.
    return (call.int(0) || call.thread) === target.id ? remember(target, 'affinity', cpus) : 0;
  },
  sched_getscheduler: (call) => targetOf(call, 0).settings.policy ?? Policy.normal,
  sched_setscheduler(call) {
    const target = targetOf(call, 0);
    const policy = call.int(1) & ~resetOnFork;
    const isRealTime = priorityRange(policy)[0] > 0;
    if (policy === Policy.deadline || isRealTime !== (priorityAt(call, 2) !== 0)) throw new Errno('EINVAL');
    if (isRealTime) throw new Errno('EPERM');
    return remember(target, 'policy', policy);
  },
  sched_getparam: (call) => outputAbout(call, ints(0)),
  sched_setparam(call) {
    targetOf(call, 0);
    if (priorityAt(call, 1) !== 0) throw new Errno('EINVAL');
    return 0;
  },
  sched_getattr(call) {
    const { policy = Policy.normal, nice = 0 } = targetOf(call, 0).settings;
    if (call.int(2) < attributesSize) throw new Errno('EINVAL');
    return call.output(1, encodeAttributes({ size: attributesSize, policy, nice }));
  },
  sched_rr_get_interval: (call) => outputAbout(call, longs(0, timeSlice)),
  sched_get_priority_min: (call) => priorityRange(call.int(0))[0],
  sched_get_priority_max: (call) => priorityRange(call.int(0))[1],
  // The result is never negative.
  getpriority: (call) => Nice.most + 1 - (priorityTargetOf(call).settings.nice ?? 0),
  setpriority: (call) =>
    remember(priorityTargetOf(call), 'nice', Math.min(Math.max(call.int(2), Nice.least), Nice.most)),
  ioprio_get: ({ process }) => process.settings['I/O priority'] ?? 0,
  ioprio_set: (call) => remember(call.process, 'I/O priority', call.int(2)),
  // One thread runs at a time, so every barrier already holds.
  membarrier(call) {
    const command = call.int(0);
    if (call.int(1) !== 0 || (command & ~allBarriers) !== 0 || (command & (command - 1)) !== 0)
      throw new Errno('EINVAL');
    return command === 0 ? allBarriers : 0;
  },
  // Addresses are never random.
  personality(call) {
    const previous = call.process.settings.personality ?? 0;
    if (call.int(0) === currentPersonality) return previous;
    if (call.int(0) & ~noRandomAddresses) throw new Missing('EINVAL', `persona ${call.int(0)}`);
    remember(call.process, 'personality', call.int(0));
    return previous;
  },
};

const allCpus = ({ system }: Call): number => 2 ** system.cpus - 1;

/** Only the kernel knows threads, so an ID that is not a process counts as a thread of the caller. */
function targetOf(call: Call, index: number): Process {
  if (call.int(index) < 0) throw new Errno('ESRCH');
  return call.system.processes.get(call.int(index)) ?? call.process;
}

function priorityTargetOf(call: Call): Process {
  if (call.int(0) < ofProcess || call.int(0) > ofUser) throw new Errno('EINVAL');
  return call.int(0) === ofProcess ? targetOf(call, 1) : call.process;
}

function remember(process: Process, name: string, value: number): Reply {
  process.settings = { ...process.settings, [name]: value };
  return 0;
}

function outputAbout(call: Call, bytes: Uint8Array): Reply {
  if (call.int(0) < 0 || call.long(1) === 0) throw new Errno('EINVAL');
  return call.output(1, bytes);
}

function priorityAt(call: Call, index: number): number {
  if (call.long(index) === 0) throw new Errno('EINVAL');
  return call.bytes(index, 4).readInt32LE();
}

function priorityRange(policy: number): readonly [number, number] {
  if (!Object.values(Policy).includes(policy)) throw new Errno('EINVAL');
  return policy === Policy.fifo || policy === Policy.roundRobin ? [1, 99] : [0, 0];
}
