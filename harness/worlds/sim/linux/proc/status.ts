/** The files `stat` and `status` of a process or a thread, as proc(5) describes them. */
import { Errno } from '../abi.ts';
import { capabilities, isPrivileged } from '../calls/identity.ts';
import { ticksPerSecond } from '../calls/limits.ts';
import type { Process, System } from '../system.ts';
import { pageSize, stackTop } from '../x86-64.ts';
import { type Family, familyOf, type ThreadState } from './kernel-state.ts';
import { fields, zeros } from './node.ts';

/** The size of every process. */
export const pages = 1024;

const stateNames: Readonly<Record<string, string>> = { R: 'running', S: 'sleeping', T: 'stopped' };
const [noTerminal, normalPriority, childSignal] = ['0 -1', '20 0', 17];
const capabilityText = (set: number): string => set.toString(16).padStart(16, '0');

function stateOf(system: System, process: Process, id: number): Family & ThreadState {
  const family = familyOf(system, process);
  // The first thread may end before the others.
  const thread = family.threads.find((each) => each.id === id) ?? (id === process.id ? family.threads[0] : undefined);
  if (thread === undefined) throw new Errno('ESRCH');
  return {
    ...family,
    ...thread,
    name: thread.name || process.name,
    cpuTime: (id === process.id ? family : thread).cpuTime,
  };
}

export function describeStat(system: System, process: Process, id: number, startTicks: number): string {
  const { name, state, parent, group, session, threads, cpuTime } = stateOf(system, process, id);
  const ticks = Math.floor((cpuTime / 1e9) * ticksPerSecond);
  return [
    `${id} (${name}) ${state} ${parent} ${group} ${session} ${noTerminal}`,
    `${zeros(5)} ${ticks} ${zeros(3)} ${normalPriority}`,
    `${threads.length} 0 ${startTicks} ${pages * pageSize} ${pages} ${2n ** 64n - 1n} 0 0 ${stackTop - 8}`,
    `${zeros(9)} ${childSignal} ${zeros(14)}`,
  ].join(' ');
}

export function describeStatus(system: System, process: Process, id: number): string[] {
  const { name, state, parent, group, session, threads, signals } = stateOf(system, process, id);
  const { uid, gid } = process;
  const kilobytes = (bytes: number): string => `${`${bytes / 1024}`.padStart(8)} kB`;
  const sized = (names: string, bytes: number): Record<string, string> =>
    Object.fromEntries(names.split(' ').map((each) => [each, kilobytes(bytes)]));
  const mask = (set: bigint): string => set.toString(16).padStart(16, '0');
  return fields({
    Name: name,
    Umask: process.umask.toString(8).padStart(4, '0'),
    State: `${state} (${stateNames[state]})`,
    Tgid: process.id,
    Ngid: 0,
    Pid: id,
    PPid: parent,
    TracerPid: 0,
    Uid: [process.realUid, uid, process.savedUid, uid].join('\t'),
    Gid: [process.realGid, gid, process.savedGid, gid].join('\t'),
    FDSize: 64,
    Groups: `${process.groups.join(' ')} `,
    NStgid: process.id,
    NSpid: id,
    NSpgid: group,
    NSsid: session,
    ...sized('VmPeak VmSize VmHWM VmRSS RssAnon VmData', pages * pageSize),
    ...sized('VmLck VmPin RssFile RssShmem VmExe VmLib VmPTE VmSwap', 0),
    VmStk: kilobytes(process.stackSize),
    Threads: threads.length,
    SigPnd: mask(signals.pending),
    SigBlk: mask(signals.blocked),
    SigIgn: mask(signals.ignored),
    SigCgt: mask(signals.caught),
    CapInh: capabilityText(0),
    CapPrm: capabilityText(isPrivileged(process) ? capabilities : 0),
    CapEff: capabilityText(isPrivileged(process) ? capabilities : 0),
    CapBnd: capabilityText(capabilities),
    CapAmb: capabilityText(0),
    NoNewPrivs: 0,
    Seccomp: 0,
    Cpus_allowed: (2 ** system.cpus - 1).toString(16),
    Cpus_allowed_list: system.cpus === 1 ? 0 : `0-${system.cpus - 1}`,
    Mems_allowed: 1,
    Mems_allowed_list: 0,
    voluntary_ctxt_switches: 0,
    nonvoluntary_ctxt_switches: 0,
  });
}
