/**
 * A container at the moment at which its entry point has done its work, such as `initdb`, and runs the server in its own place. If no
 * other process is left then, the files and that one `exec` are all that it has. So another run can begin there. To the server, that is a pause
 * before its first instruction.
 */
import { isDeepStrictEqual } from 'node:util';
import { pick } from 'es-toolkit';
import type { Nanos } from '#harness/core/model/types';
import type { Machine } from '../../programs/machine.ts';
import type { Caller, Reply } from '../calls/call.ts';
import type { SavedTree } from '../files/tree.ts';
import { descriptorsOf, familyOf } from '../proc/kernel-state.ts';
import type { Process } from '../system.ts';
import { Open } from '../x86-64.ts';

export interface SavedStart {
  readonly tree: SavedTree;
  readonly exec: Exec;
  readonly process: Pick<Process, (typeof keptFields)[number]>;
  readonly workingFolder: string;
  /** The entry point may have passed this number on. */
  readonly cpus: number;
  /** On the node's wall clock. */
  readonly savedAt: Nanos;
  /** How far its monotonic clock was ahead of that. */
  readonly monotonicLead: Nanos;
  /** What the container has told its machine until then, such as its output. */
  readonly reports: readonly Report[];
}

export interface Exec {
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: readonly string[];
}

export type Report = (machine: Machine) => void;

const keptFields = [
  'umask',
  'uid',
  'gid',
  'realUid',
  'realGid',
  'savedUid',
  'savedGid',
  'groups',
  'settings',
  'startedAt',
] as const;

/** Below this number of calls of the simulator, nothing is worth skipping. A server makes as many with several threads. */
const manyCalls = 500;

/** Is told what the first process of one container does, and keeps the last moment at which another run could begin. */
export class StartSaver {
  saved: SavedStart | undefined;
  /** Nothing later can be skipped. */
  isOver = false;
  readonly reports: Report[] = [];
  private first: { readonly id: number; readonly inheritance: unknown } | undefined;
  private calls = 0;
  private callsOfOtherThreads = 0;

  called({ process, thread = process.id }: Caller): void {
    this.calls++;
    if (process.id === this.first?.id && thread !== process.id) this.callsOfOtherThreads++;
    if (this.callsOfOtherThreads > manyCalls) this.isOver = true;
  }

  /** The new program has been loaded, and has not run yet. */
  executed(caller: Caller, exec: Exec): void {
    const { process, system } = caller;
    this.first ??= { id: process.id, inheritance: inheritanceOf(caller) };
    if (this.isOver || this.calls < manyCalls || process.id !== this.first.id || system.processes.size > 1) return;
    const workingFolder = system.tree.visiblePathOf(process.workingFolder);
    if (workingFolder === undefined || !isDeepStrictEqual(inheritanceOf(caller), this.first.inheritance)) return;
    const { tree, cpus, machine } = system;
    const savedAt = machine.clock.now();
    this.saved = {
      tree: tree.save(),
      exec,
      process: pick(process, keptFields),
      workingFolder,
      cpus,
      savedAt,
      monotonicLead: machine.clock.monotonic() - savedAt,
      reports: [...this.reports],
    };
  }
}

/** What else lasts through `exec`. It is not saved, so it must be as it was at the start. */
function inheritanceOf({ system, process }: Caller): unknown {
  const { group, session, hasAlarm, hasIpc, threads } = familyOf(system, process);
  return {
    descriptors: descriptorsOf(system, process).filter(({ flags }) => !(flags & Open.closeOnExec)),
    signals: threads.map(({ signals }) => signals),
    limits: process.limits,
    group,
    session,
    hasAlarm,
    hasIpc,
  };
}

/** Makes a new process the saved one. It goes on when its clock has reached the saved time, so that no file is from the future. */
export function resume({ system, process }: Caller, saved: SavedStart, execute: (exec: Exec) => void): Reply {
  const { machine, tree, post } = system;
  for (const report of saved.reports) report(machine);
  machine.substitute(`the first start was reused, up to the \`exec\` of \`${saved.exec.path}\``);
  Object.assign(process, saved.process, { workingFolder: tree.find(saved.workingFolder) });
  execute(saved.exec);
  machine.after(saved.savedAt - machine.clock.now(), () => post('finish', [process.id, 0]));
  return 'wait';
}
