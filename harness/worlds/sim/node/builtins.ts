/** What a simulated process gets in place of Node's built-in modules and globals. */
import { createRequire } from 'node:module';
import { timerFunctions } from '#harness/worlds/common/late-binding';
import { fileModules } from './fs/index.ts';
import { dynamicImportName } from './loader/transform.ts';
import { createChildProcess } from './modules/child-process.ts';
import { createConsole } from './modules/console.ts';
import { createCrypto } from './modules/crypto.ts';
import { createAsyncHooks, createDiagnosticsChannel } from './modules/instrumentation.ts';
import { createOs, createV8 } from './modules/machine-facts.ts';
import { createPerfHooks } from './modules/performance.ts';
import { createTimers } from './modules/timers.ts';
import { createTimersPromises } from './modules/timers-promises.ts';
import { createCluster, createInspector } from './modules/unsupported.ts';
import { createUtil, createVm } from './modules/util.ts';
import { createWorkerThreads } from './modules/worker-threads.ts';
import { zlibPatch } from './modules/zlib.ts';
import { networkGlobals, networkModules, networkPatches } from './net/index.ts';
import type { Factory, Patch } from './process.ts';
import { ambientPatch } from './realm/ambient.ts';
import { atomicsPatch } from './realm/atomics.ts';
import { clientImportsPatch } from './realm/client-imports.ts';
import { datePatch } from './realm/date.ts';
import { intlPatch } from './realm/intl.ts';
import { stackTracePatch } from './realm/stack-traces.ts';
import { InertFinalizationRegistry, StrongRef } from './realm/weak-references.ts';
import { webAssemblyPatch } from './realm/web-assembly.ts';
import { copyModule, refusingFunction } from './replace.ts';

const requireHere = createRequire(import.meta.url);
const realReflect = Reflect;

/** These use no clock, randomness or I/O of their own, or only through the patches. All processes share the real ones. */
const sharedModules =
  `assert assert/strict buffer constants events path path/posix path/win32 punycode querystring readline
  readline/promises stream stream/consumers stream/promises stream/web string_decoder url util/types zlib`.split(/\s+/);

const shared = (name: string): [string, Factory] => [name, () => requireHere(`node:${name}`)];

/**
 * `process` and `module` belong to the process itself. A module that is missing here can be imported, but its functions
 * are refused when they are called.
 */
export const builtinModules: Readonly<Record<string, Factory>> = {
  ...Object.fromEntries(sharedModules.map(shared)),
  ...networkModules,
  ...fileModules,
  async_hooks: createAsyncHooks,
  child_process: createChildProcess,
  cluster: createCluster,
  console: createConsole,
  crypto: createCrypto,
  diagnostics_channel: createDiagnosticsChannel,
  inspector: createInspector,
  'inspector/promises': createInspector,
  os: createOs,
  perf_hooks: createPerfHooks,
  sys: (owner) => owner.builtin('util'),
  timers: createTimers,
  'timers/promises': createTimersPromises,
  tty: (owner) => ({
    isatty: () => false,
    ReadStream: refusingFunction(owner, 'tty.ReadStream', 'Use process.stdin instead.'),
    WriteStream: refusingFunction(owner, 'tty.WriteStream', 'Use process.stdout instead.'),
  }),
  util: createUtil,
  v8: createV8,
  vm: createVm,
  worker_threads: createWorkerThreads,
};

const exportsOf = (module: string, names: readonly string[]): Record<string, Factory> =>
  Object.fromEntries(
    names.map((name): [string, Factory] => [name, (owner) => owner.builtin<Record<string, unknown>>(module)[name]]),
  );

/** A driver that is first loaded during a run may keep a timer function for later runs, so that must not belong to one process. */
const timerGlobal = (name: string): [string, Factory] => [
  name,
  (owner) => (owner.launch.runsClients ? requireHere('node:timers') : owner.builtin('timers'))[name],
];

/** Globals that have a value of their own in each process. */
export const processGlobals: Readonly<Record<string, Factory>> = {
  ...networkGlobals,
  ...Object.fromEntries(timerFunctions.map(timerGlobal)),
  ...exportsOf('perf_hooks', ['performance', 'PerformanceObserver']),
  ...exportsOf('worker_threads', ['MessageChannel', 'MessagePort', 'BroadcastChannel']),
  process: (owner) => owner.process,
  console: (owner) => owner.builtin('console'),
  crypto: (owner) => owner.builtin<{ webcrypto: unknown }>('crypto').webcrypto,
  navigator: () => ({
    hardwareConcurrency: 1,
    language: 'en-US',
    languages: ['en-US'],
    platform: 'linux',
    userAgent: 'Node.js',
  }),
  WeakRef: () => StrongRef,
  FinalizationRegistry: () => InertFinalizationRegistry,
  // reflect-metadata keeps the metadata of all classes on this object, in a property that cannot be removed.
  Reflect: () => copyModule(realReflect),
  // Set by a process with an entry file, for `import()` in code that is evaluated from a string.
  [dynamicImportName]: () => undefined,
};

export const patches: readonly Patch[] = [
  ...networkPatches,
  ambientPatch,
  atomicsPatch,
  clientImportsPatch,
  datePatch,
  intlPatch,
  stackTracePatch,
  webAssemblyPatch,
  zlibPatch,
];
