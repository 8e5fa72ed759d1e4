/** The `process` object. What it says about the machine is the same everywhere, except for the version of Node.js. */
import { EventEmitter } from 'node:events';
import { isBuiltin } from 'node:module';
import { constants } from 'node:os';
import { resolve } from 'node:path';
import realProcess from 'node:process';
import { parseEnv } from 'node:util';
import { assertionVariables } from '#harness/core/self-checks/assertions';
import { defaultPath } from '#harness/worlds/common/dockerfile';
import { processClocks } from '../clock.ts';
import type { Launch } from '../options.ts';
import type { NodeProcess } from '../process.ts';
import { nodeError, refusingFunction } from '../replace.ts';
import { createWarnings, defineStreams } from './console.ts';
import { homeFolder, memoryUsage, totalMemory, user } from './machine-facts.ts';

export interface ProcessControl {
  /** Emits `exit` and ends the process with `process.exitCode`. */
  exit(): void;
  signal(name: string): void;
  activeResources(): string[];
}

const { nextTick, version, versions, release, features, config, allowedNodeEnvironmentFlags } = realProcess;

const execPath = '/usr/local/bin/node';

const unsupported = ['binding', 'dlopen', 'execve', 'setUncaughtExceptionCaptureCallback'];

export function createProcessObject(owner: NodeProcess, launch: Launch, control: ProcessControl): NodeJS.Process {
  const process = new EventEmitter() as NodeJS.Process;
  Object.assign(process, facts(owner, launch), processClocks(owner.clock), state(owner), lifecycle(owner, control));
  process.emitWarning = createWarnings(process, launch.flags);
  for (const name of unsupported) {
    Reflect.set(process, name, refusingFunction(owner, `process.${name}`, 'Run this service on containers.'));
  }
  defineStreams(owner, process);
  return Object.defineProperty(process, Symbol.toStringTag, { value: 'process' });
}

function facts({ machine }: NodeProcess, { entry, argv, execArgv, env }: Launch): object {
  const ofAssertions = entry === undefined ? {} : assertionVariables(env);
  const variables = { PATH: defaultPath, HOME: homeFolder, HOSTNAME: machine.id, ...ofAssertions, ...env };
  return {
    version,
    versions,
    release,
    features,
    config,
    allowedNodeEnvironmentFlags,
    platform: 'linux',
    arch: 'x64',
    title: 'node',
    pid: 100 + machine.incarnation,
    ppid: 1,
    execPath,
    argv0: 'node',
    argv: [execPath, ...argv],
    execArgv: [...execArgv],
    env: new Proxy(variables, { set: (target, name, value) => Reflect.set(target, name, String(value)) }),
    exitCode: undefined,
    debugPort: 9229,
    getuid: () => user.uid,
    geteuid: () => user.uid,
    getgid: () => user.gid,
    getegid: () => user.gid,
    getgroups: () => [user.gid],
    memoryUsage: Object.assign(() => ({ ...memoryUsage }), { rss: () => memoryUsage.rss }),
    constrainedMemory: () => 0,
    availableMemory: () => totalMemory / 2,
    cpuUsage: () => ({ user: 0, system: 0 }),
    resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: memoryUsage.rss / 1024 }),
    // Without this, packages that look for the C library start a child process.
    report: { getReport: () => ({ header: { glibcVersionRuntime: '2.36' }, sharedObjects: [] }) },
    hasUncaughtExceptionCaptureCallback: () => false,
    setSourceMapsEnabled() {},
  };
}

function state(owner: NodeProcess): object {
  const fs = () => owner.builtin<typeof import('node:fs')>('fs');
  let { cwd } = owner.launch;
  let umask = 0o22;
  return {
    cwd: () => cwd,
    chdir(folder: string): void {
      if (!fs().statSync(folder).isDirectory())
        throw nodeError(Error, 'ENOTDIR', `ENOTDIR: not a directory, chdir '${folder}'`);
      cwd = resolve(cwd, folder);
    },
    umask(mask: number | string = umask): number {
      const before = umask;
      umask = typeof mask === 'string' ? Number.parseInt(mask, 8) : mask;
      return before;
    },
    loadEnvFile(path = '.env'): void {
      const { env } = owner.process;
      Object.assign(env, { ...parseEnv(fs().readFileSync(path, 'utf8')), ...env });
    },
    getBuiltinModule: (name: string) => (isBuiltin(name) ? owner.builtin(name.replace(/^node:/, '')) : undefined),
  };
}

function lifecycle(owner: NodeProcess, control: ProcessControl): object {
  // A function cannot stop the thread, so it throws. The process has already ended when a `catch` sees this.
  const unwind = (): never => {
    throw new Error('the process has ended');
  };
  const runTick = (callback: (...parameters: unknown[]) => void, parameters: unknown[]): void => {
    if (!owner.hasEnded) callback(...parameters);
  };
  return {
    exit(code?: number | string): never {
      if (code !== undefined) owner.process.exitCode = code;
      control.exit();
      return unwind();
    },
    abort(): never {
      owner.process.removeAllListeners('SIGABRT');
      control.signal('SIGABRT');
      return unwind();
    },
    kill(pid: number, signal: string | number = 'SIGTERM'): true {
      if (pid !== owner.process.pid && pid !== 0) throw nodeError(Error, 'ESRCH', 'kill ESRCH');
      if (signal === 0) return true;
      const [name] = Object.entries(constants.signals).find((entry) => entry.includes(signal)) ?? [];
      if (name === undefined) throw nodeError(TypeError, 'ERR_UNKNOWN_SIGNAL', `Unknown signal: ${signal}`);
      if (name !== 'SIGKILL' && owner.process.listenerCount(name) > 0) owner.defer(0, () => control.signal(name));
      else control.signal(name);
      return owner.hasEnded ? unwind() : true;
    },
    nextTick(callback: unknown, ...parameters: unknown[]): void {
      // Node's own function rejects anything else.
      if (typeof callback === 'function') nextTick(runTick, callback, parameters);
      else nextTick(callback as () => void);
    },
    getActiveResourcesInfo: control.activeResources,
    _getActiveHandles: () => [],
    _getActiveRequests: () => [],
  };
}
