/** One Node.js process or worker thread: its start, its events, and its instances of the built-in modules. */

import { AsyncResource } from 'node:async_hooks';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Nanos } from '#harness/core/model/types';
import { clientsId } from '#harness/core/model/world';
import { type HarnessError, SimulationRefusal, UnsimulatedClient } from '#harness/core/util/errors';
import type { Cancel, Child, Machine, RunningProgram } from '../programs/machine.ts';
import { builtinModules } from './builtins.ts';
import { ProcessClock } from './clock.ts';
import { Tree } from './fs/tree.ts';
import { ProcessHandle } from './handles.ts';
import { ignoredHooks } from './loader/hooks.ts';
import { Loader } from './loader/loader.ts';
import { filesOfImage } from './loader/packages.ts';
import type { LoadProblems } from './loader/problems.ts';
import { sharedResolver } from './loader/resolve.ts';
import { dynamicImportName } from './loader/transform.ts';
import { createProcessObject } from './modules/process.ts';
import { unknownModule } from './modules/unsupported.ts';
import type { Launch } from './options.ts';
import { bindToContext, type Handle, type NodeProcess, outsideProcess, setCurrentProcess } from './process.ts';
import { callerIn, capturedFrames, useNeutralStacks } from './realm/stack-traces.ts';
import { type Origin, Termination } from './termination.ts';

const thisFile = fileURLToPath(import.meta.url);

export class SimulatedProcess implements NodeProcess, RunningProgram {
  readonly usesMicrotasks = true;
  readonly bind = bindToContext;
  readonly machine: Machine;
  readonly launch: Launch;
  readonly main: NodeProcess;
  readonly tree: Tree;
  readonly problems: LoadProblems;
  readonly clock: ProcessClock;
  readonly process: NodeJS.Process;
  readonly globals: Record<PropertyKey, unknown> = Object.create(null);
  readonly #loader: Loader;
  readonly #termination: Termination;
  readonly #builtins = new Map<string, unknown>();
  readonly #alive = new Set<ProcessHandle>();
  readonly #isIdle = (): boolean => this.#alive.size === 0;
  readonly #cleanUps = new Set<() => void>();
  /** The process's `Error.stackTraceLimit` between its events, and that of the harness during them. */
  #otherStackLimit = capturedFrames;

  constructor(machine: Machine, launch: Launch) {
    this.machine = machine;
    this.launch = launch;
    this.main = launch.thread?.parent.main ?? this;
    this.tree = launch.thread?.parent.tree ?? new Tree(machine.disk, launch.image);
    this.clock = new ProcessClock(this);
    this.#loader = new Loader(this, launch);
    this.problems = this.#loader.problems;
    this.#termination = new Termination(this);
    this.process = createProcessObject(this, launch, {
      exit: () => this.#termination.exit(),
      signal: (name) => this.signal(name),
      activeResources: () => [...this.#alive].map(({ type }) => type),
    });
    this.#builtins.set('process', this.process).set('module', this.#loader.commonJs.Module);
    const { entry } = launch;
    if (entry === undefined) return;
    useNeutralStacks(this);
    machine.after(0, () => this.#start(entry));
  }

  get hasEnded(): boolean {
    return this.#termination.hasEnded;
  }

  createHandle(type: string): Handle {
    return new ProcessHandle(type, this.#alive);
  }

  defer(delay: Nanos, action: () => void): Cancel {
    const handle = this.createHandle('Request');
    const bound = this.bind(action);
    handle.setActive(true);
    const cancel = this.machine.after(delay, () => {
      handle.setActive(false);
      bound();
    });
    return () => {
      handle.setActive(false);
      cancel();
    };
  }

  onDispose(cleanUp: () => void): Cancel {
    this.#cleanUps.add(cleanUp);
    return () => void this.#cleanUps.delete(cleanUp);
  }

  refuse(what: string, advice: string): never {
    const error = this.refusal(what, advice);
    this.machine.refuse(error);
    throw error;
  }

  refusal(what: string, advice: string): HarnessError {
    const caller = this.caller();
    const origin = caller === undefined ? '' : ` The call came from ${caller}.`;
    const Thrown = this.machine.id === clientsId ? UnsimulatedClient : SimulationRefusal;
    return new Thrown(`${this.machine.id} used ${what}, which cannot be simulated.${origin}`, advice);
  }

  caller(): string | undefined {
    return callerIn(this.tree.image.workingFolder);
  }

  startThread(launch: Launch, exited: Machine['exit']): Child {
    return this.machine.spawn((machine) => outsideProcess(() => new SimulatedProcess(machine, launch)), exited);
  }

  builtin<T>(name: string): T {
    if (!this.#builtins.has(name)) this.#builtins.set(name, builtinModules[name]?.(this) ?? unknownModule(this, name));
    return this.#builtins.get(name) as T;
  }

  requireDependency<T>(name: string): T {
    const resolver = sharedResolver(filesOfImage(this.tree.image), { conditions: [], aliases: {}, searchPath: [] });
    const path = resolver(name, thisFile, 'require');
    if (path === undefined) throw new Error(`pitchpole's dependency ${name} is not installed`);
    return this.#loader.commonJs.load(path) as T;
  }

  enter(event: () => void): void {
    setCurrentProcess(this);
    this.#swapStackLimit();
    this.clock.startEvent();
    // In a context of its own, `AsyncLocalStorage.enterWith` cannot reach the next event.
    new AsyncResource('SimulatedEvent').runInAsyncScope(event);
  }

  leave(): void {
    this.#swapStackLimit();
    setCurrentProcess(undefined);
    this.problems.endEvent();
    this.#termination.exitIfIdle(this.#isIdle);
  }

  uncaught(error: unknown, origin: Origin): void {
    this.#termination.uncaught(error, origin);
  }

  signal(name: string): void {
    this.#termination.signal(name);
  }

  dispose(): void {
    this.#termination.hasEnded = true;
    for (const cleanUp of this.#cleanUps) cleanUp();
    this.#cleanUps.clear();
  }

  #start(entry: string): void {
    const { commonJs, esm } = this.#loader;
    const { cwd, flags, thread } = this.launch;
    const { requires, imports } = flags;
    const from = join(cwd, 'noop.js');
    if (flags.hasTracingHooks) this.machine.substitute(ignoredHooks);
    thread?.started(this);
    this.globals[dynamicImportName] = (specifier: unknown) => esm.import(String(specifier), entry);
    for (const specifier of requires) commonJs.Module.createRequire(from)(specifier);
    if (thread?.source !== undefined) {
      new commonJs.Module(entry)._compile(thread.source, entry);
      return;
    }
    if (imports.length === 0 && this.#loader.compile(entry)?.format !== 'module') {
      commonJs.load(entry);
      return;
    }
    const importAll = async (): Promise<void> => {
      for (const specifier of [...imports, entry]) await esm.import(specifier, from);
    };
    this.#termination.isEntryPending = true;
    importAll()
      .finally(() => {
        this.#termination.isEntryPending = false;
      })
      .catch((error: unknown) => this.uncaught(error, 'uncaughtException'));
  }

  #swapStackLimit(): void {
    [Error.stackTraceLimit, this.#otherStackLimit] = [this.#otherStackLimit, Error.stackTraceLimit];
  }
}
