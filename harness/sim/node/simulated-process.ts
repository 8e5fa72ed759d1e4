/** One Node.js process: its start, its events, and its instances of the built-in modules. */
import { AsyncResource } from 'node:async_hooks';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Nanos } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { Cancel, Machine, RunningProgram } from '../programs/machine.ts';
import { builtinModules } from './builtins.ts';
import { ProcessClock } from './clock.ts';
import { ProcessHandle } from './handles.ts';
import { Loader } from './loader/loader.ts';
import { resolverFor } from './loader/resolve.ts';
import { dynamicImportName } from './loader/transform.ts';
import { createProcessObject } from './modules/process.ts';
import { unknownModule } from './modules/unsupported.ts';
import type { Launch } from './options.ts';
import { bindToContext, type Handle, type NodeProcess, setCurrentProcess } from './process.ts';
import { capturedFrames, useNeutralStacks } from './realm/stack-traces.ts';
import { type Origin, Termination } from './termination.ts';

const thisFile = fileURLToPath(import.meta.url);

export class SimulatedProcess implements NodeProcess, RunningProgram {
  readonly usesMicrotasks = true;
  readonly bind = bindToContext;
  readonly machine: Machine;
  readonly root: string;
  readonly folders: Launch['folders'];
  readonly mounts: Launch['mounts'];
  readonly clock: ProcessClock;
  readonly process: NodeJS.Process;
  readonly globals: Record<PropertyKey, unknown> = Object.create(null);
  readonly #launch: Launch;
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
    this.root = launch.root;
    this.folders = launch.folders;
    this.mounts = launch.mounts;
    this.#launch = launch;
    this.clock = new ProcessClock(this);
    this.#loader = new Loader(this, launch.resolver, launch.entry);
    this.#termination = new Termination(this, launch, this.#loader.problems);
    this.process = createProcessObject(this, launch, {
      exit: () => this.#termination.exit(),
      signal: (name) => this.signal(name),
      activeResources: () => [...this.#alive].map(({ type }) => type),
    });
    this.#builtins.set('process', this.process).set('module', this.#loader.commonJs.Module);
    const { entry } = launch;
    if (entry === undefined) return;
    useNeutralStacks(this);
    machine.after(0, () => this.#main(entry));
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
    const message = `${this.machine.id} used ${what}, which cannot be simulated.`;
    const error = new HarnessError({ code: 'bad-usage', message, hint: advice });
    this.machine.refuse(error);
    throw error;
  }

  builtin<T>(name: string): T {
    if (!this.#builtins.has(name)) this.#builtins.set(name, builtinModules[name]?.(this) ?? unknownModule(this, name));
    return this.#builtins.get(name) as T;
  }

  requireDependency<T>(name: string): T {
    const path = resolverFor({ conditions: [], aliases: {}, searchPath: [] })(name, thisFile, 'require');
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
    this.#loader.problems.endEvent();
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

  #main(entry: string): void {
    const { commonJs, esm } = this.#loader;
    const { requires, imports } = this.#launch.flags;
    const from = join(this.root, 'noop.js');
    this.globals[dynamicImportName] = (specifier: unknown) => esm.import(String(specifier), entry);
    for (const specifier of requires) commonJs.Module.createRequire(from)(specifier);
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
