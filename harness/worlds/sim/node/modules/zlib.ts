/**
 * Keeps zlib's streams out of the thread pool: a chunk is processed at once, and its callback runs as an event. No public
 * interface allows that, so this changes the native handles, which covers `CompressionStream` too.
 */
import zlib from 'node:zlib';
import { currentProcess, type Patch } from '../process.ts';
import { replaceInProcess, replaceMethod, undoAll } from '../replace.ts';
import { threadPoolDelay } from './thread-pool.ts';

interface NativeHandle {
  init(...parameters: unknown[]): unknown;
  write(...parameters: unknown[]): void;
  writeSync(...parameters: unknown[]): void;
}

/** The function that each handle would call after a write. */
const writeCallbacks = new WeakMap<NativeHandle, () => void>();

/** One stream of each native class. */
const creators = [
  'createGunzip',
  'createBrotliCompress',
  'createBrotliDecompress',
  'createZstdCompress',
  'createZstdDecompress',
] as const;

let prototypes: NativeHandle[] | undefined;

function findPrototypes(): NativeHandle[] {
  return creators.map((name) => {
    const stream = zlib[name]();
    const prototype = Object.getPrototypeOf(Reflect.get(stream, '_handle')) as NativeHandle;
    stream.close();
    return prototype;
  });
}

export const zlibPatch: Patch = () => {
  prototypes ??= findPrototypes();
  return undoAll(prototypes.flatMap((prototype) => [rememberCallback(prototype), writeAtOnce(prototype)]));
};

const rememberCallback = (prototype: NativeHandle): (() => void) =>
  replaceMethod(
    prototype,
    'init',
    (init) =>
      function (this: NativeHandle, ...parameters) {
        const callback = parameters.find((each) => typeof each === 'function');
        if (currentProcess() !== undefined) writeCallbacks.set(this, callback as () => void);
        return init.apply(this, parameters);
      },
  );

const writeAtOnce = (prototype: NativeHandle): (() => void) =>
  replaceInProcess(prototype, 'write', (owner, parameters, self) => {
    const handle = self as NativeHandle;
    handle.writeSync(...parameters);
    owner.defer(threadPoolDelay, () => writeCallbacks.get(handle)?.call(handle));
  });
