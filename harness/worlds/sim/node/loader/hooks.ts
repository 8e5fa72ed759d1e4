/** Import hooks. The simulator's loader has none, which is harmless only if they do not change what the program does. */
import type { NodeProcess } from '../process.ts';

/** The simulator's loader does what these do. */
export const isCompilerHook = (name: string): boolean =>
  /^(?:tsx|ts-node|esbuild-register|@swc-node\/register|source-map-support\/register)(?:$|[/.])/.test(name);

/** These only observe. */
export const isTracingHook = (name: string): boolean =>
  /import-in-the-middle|@opentelemetry\/|@sentry\/|@apm-js-collab\/|dd-trace|newrelic|elastic-apm-node/.test(name);

export const ignoredHooks = 'the import hooks of a tracing library were ignored';

interface Port {
  on(type: 'message', listener: () => void): Port;
  postMessage(value: unknown): void;
  unref(): void;
}

type Options = { readonly data?: { readonly addHookMessagePort?: Port } } | undefined;

export function createHookRegistry(owner: NodeProcess) {
  const accept = (what: string, specifier: string): void => {
    if (isCompilerHook(specifier)) return;
    if (!isTracingHook(`${specifier} ${owner.caller()}`)) {
      owner.refuse(
        what,
        'Turn off the tool that hooks into imports, or run on containers. TypeScript needs no loader here.',
      );
    }
    owner.machine.substitute(ignoredHooks);
  };
  return {
    register(specifier: unknown, ...rest: readonly unknown[]): void {
      accept('module.register', String(specifier));
      // A program may wait until import-in-the-middle has confirmed each list of modules.
      const port = (rest.at(-1) as Options)?.data?.addHookMessagePort;
      port?.on('message', () => port.postMessage('ack')).unref();
    },
    registerHooks() {
      accept('module.registerHooks', '');
      return { deregister() {} };
    },
  };
}
