/** The parts of `node:util` and `node:vm` that would see the real process, the real clock or real randomness. */
import util, { type ParseArgsConfig } from 'node:util';
import vm from 'node:vm';
import type { Factory, NodeProcess } from '../process.ts';
import { copyModule, refusingFunction } from '../replace.ts';

export const createUtil: Factory = (owner) => {
  const { process } = owner;
  const warned = new Set<unknown>();
  const deprecate = <F extends () => unknown>(target: F, message: string, code?: string): F => {
    const warn = (): void => {
      if (!warned.has(code ?? warn)) process.emitWarning(message, 'DeprecationWarning', code);
      warned.add(code ?? warn);
    };
    return new Proxy(target, {
      apply(_, self, parameters) {
        warn();
        return Reflect.apply(target, self, parameters);
      },
      construct(_, parameters, newTarget) {
        warn();
        return Reflect.construct(target, parameters, newTarget);
      },
    });
  };
  const debuglog = (section: string) => {
    const patterns = (process.env.NODE_DEBUG ?? '')
      .replace(/[^\w,*-]/g, '')
      .replaceAll('*', '.*')
      .replaceAll(',', '|');
    const enabled = new RegExp(`^(?:${patterns})$`, 'i').test(section);
    const log = (...parameters: unknown[]): void => {
      if (enabled) process.stderr.write(`${section.toUpperCase()} ${process.pid}: ${util.format(...parameters)}\n`);
    };
    return Object.assign(log, { enabled });
  };
  return copyModule(util, {
    deprecate,
    debuglog,
    debug: debuglog,
    // They hold on to the real timers.
    debounce: refusingFunction(owner, 'util.debounce', 'Use setTimeout instead.'),
    throttle: refusingFunction(owner, 'util.throttle', 'Use setTimeout instead.'),
    parseArgs: (config?: ParseArgsConfig) => util.parseArgs({ ...config, args: config?.args ?? process.argv.slice(2) }),
    // The real function asks whether the real standard output is a terminal.
    styleText: (format: 'bold', text: string, options?: { validateStream?: boolean }) =>
      options?.validateStream === false ? util.styleText(format, text, options) : text,
  });
};

/** A new context has its own `Date` and `Math`, which the patches of the main realm do not reach. */
const contextSetup = `(now, random) => {
  Math.random = random;
  Date.now = now;
  globalThis.Date = new Proxy(Date, {
    construct: (target, parameters, newTarget) =>
      Reflect.construct(target, parameters.length === 0 ? [now()] : parameters, newTarget),
    apply: (target) => String(new target(now())),
  });
}`;

function createContext(owner: NodeProcess, sandbox?: vm.Context, options?: vm.CreateContextOptions): vm.Context {
  if (typeof sandbox === 'object' && vm.isContext(sandbox)) return sandbox;
  const context = vm.createContext(sandbox, options);
  if ('Date' in context || 'Math' in context) return context;
  vm.runInContext(contextSetup, context)(() => owner.clock.nowMs(), Math.random);
  return Object.defineProperty(context, 'Date', { enumerable: false });
}

export const createVm: Factory = (owner) => {
  class Script extends vm.Script {
    override runInNewContext(sandbox?: vm.Context, options?: vm.RunningScriptInNewContextOptions): unknown {
      return this.runInContext(createContext(owner, sandbox), options);
    }
  }
  return copyModule(vm, {
    Script,
    createContext: (sandbox?: vm.Context, options?: vm.CreateContextOptions) => createContext(owner, sandbox, options),
    runInNewContext: (code: string, sandbox?: vm.Context, options?: vm.RunningCodeOptions) =>
      vm.runInContext(code, createContext(owner, sandbox), options),
  });
};
