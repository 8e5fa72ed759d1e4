/** Compiles WebAssembly synchronously. V8 would compile on other threads, and finish at an arbitrary simulated time. */
import { createHash } from 'node:crypto';
import type { Patch } from '../process.ts';
import { replaceInProcess, undoAll } from '../replace.ts';

interface WebAssemblyApi {
  Module: new (bytes: unknown) => object;
  Instance: new (module: object, imports: unknown) => object;
  compile(bytes: unknown): Promise<object>;
  instantiate(source: unknown, imports: unknown): Promise<object>;
}

const webAssembly = Reflect.get(globalThis, 'WebAssembly') as WebAssemblyApi;

/** Keyed by a hash of the bytes. Every process that calls `fetch` needs the same HTTP parser. */
const compiledModules = new Map<string, object>();

function compileOnce(source: unknown): object {
  if (source instanceof webAssembly.Module) return source;
  const bytes = ArrayBuffer.isView(source) ? (source as Uint8Array) : new Uint8Array(source as ArrayBuffer);
  const key = createHash('sha256').update(bytes).digest('base64');
  const module = compiledModules.get(key) ?? new webAssembly.Module(bytes);
  compiledModules.set(key, module);
  return module;
}

export const webAssemblyPatch: Patch = () =>
  undoAll([
    replaceInProcess(webAssembly, 'compile', async (_, [bytes]) => compileOnce(bytes)),
    replaceInProcess(webAssembly, 'instantiate', async (_, [source, imports]) => {
      const module = compileOnce(source);
      const instance = new webAssembly.Instance(module, imports);
      return module === source ? instance : { module, instance };
    }),
  ]);
