/**
 * A container at the moment at which its entry point has done its work, such as `initdb`, and runs the server in its own place. If no
 * other process is left then, the files and that one `exec` are all that it has. So another run can begin there, without noticing.
 */
import { isDeepStrictEqual } from 'node:util';
import { pick } from 'es-toolkit';
import type { Machine } from '../../programs/machine.ts';
import type { Caller } from '../calls/call.ts';
import type { SavedTree } from '../files/tree.ts';
import { descriptorsOf, familyOf } from '../proc/kernel-state.ts';
import type { Process } from '../system.ts';
import { Open } from '../x86-64.ts';

export interface SavedStart {
  readonly tree: SavedTree;
  readonly exec: Exec;
  readonly process: Pick<Process, (typeof keptFields)[number]>;
  readonly workingFolder: string;
  /** What the container has told its machine until then, such as its output. */
  readonly reports: readonly Report[];
}

export interface Exec {
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: readonly string[];
}

export type Report = (machine: Machine) => void;

const keptFields = ['umask', 'uid', 'gid', 'realUid', 'realGid', 'savedUid', 'savedGid', 'groups', 'settings'] as const;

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
    const kept = pick(process, keptFields);
    this.saved = { tree: system.tree.save(), exec, process: kept, workingFolder, reports: [...this.reports] };
  }
}

/** What else lasts through `exec`. It is not saved, so it must be as it was at the start. */
function inheritanceOf({ system, process }: Caller): unknown {
  const { group, session, threads } = familyOf(system, process);
  return {
    descriptors: descriptorsOf(system, process).filter(({ flags }) => !(flags & Open.closeOnExec)),
    signals: threads.map(({ signals }) => signals),
    limits: process.limits,
    group,
    session,
  };
}

/** Makes a new process the saved one. Returns what it is to execute. */
export function resume({ system, process }: Caller, saved: SavedStart): Exec {
  for (const report of saved.reports) report(system.machine);
  Object.assign(process, saved.process, { workingFolder: system.tree.find(saved.workingFolder) });
  return saved.exec;
}
