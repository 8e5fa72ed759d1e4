/**
 * Skews the wall clock of a running process, in any language. The process's private copy of the vDSO (the page through
 * which programs read the time without a system call) is overwritten via /proc/PID/mem with code that calls the kernel
 * and adds an offset. x86-64 only.
 *
 * Only CLOCK_REALTIME and CLOCK_REALTIME_COARSE get the offset, so monotonic clocks are unaffected. After an exec or a
 * restart the vDSO is fresh and must be patched again. The host's clock, which all containers share, is never changed.
 */
import { closeSync, openSync, readdirSync, readFileSync, readSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isGone, isStopped, signal, stateOf, waitForState } from '../processes.ts';
import type { FunctionName } from './vdso-code.ts';
import { isPatched, jumpOf, layOut } from './vdso-layout.ts';

/** Splits an offset into whole seconds, rounded down, and a non-negative remainder. */
export function split(offset: bigint): { seconds: bigint; nanoseconds: bigint } {
  let seconds = offset / 1_000_000_000n;
  let nanoseconds = offset % 1_000_000_000n;
  if (nanoseconds < 0n) {
    nanoseconds += 1_000_000_000n;
    seconds -= 1n;
  }
  return { seconds, nanoseconds };
}

/** The patched wall clock of one process. */
export interface PatchedClock {
  /** Sets the offset in nanoseconds. Rejects if the process has exited. */
  set(offset: bigint): Promise<void>;
  read(): bigint;
  close(): void;
}

/**
 * Whether a nemesis has paused the process, in which case it must stay stopped. The process state cannot show this,
 * because a traced process (`tracer.ts`) appears stopped at every system call.
 */
export type IsPaused = () => boolean;

/**
 * Sets the offset of a process's wall clock, in nanoseconds, and reads it back.
 * @throws in the same cases as `patchClock`
 */
export async function setClockOffset(
  pid: number,
  offset: bigint,
  isPaused: IsPaused = () => false,
): Promise<{ readBack: bigint }> {
  const clock = await patchClock(pid, offset, isPaused);
  try {
    return { readBack: clock.read() };
  } finally {
    clock.close();
  }
}

/**
 * Patches a process's wall clock and sets its offset. Later changes to the offset are cheap.
 * @throws if the process has exited, the host is not x86-64, or the vDSO has an unsupported layout
 */
export async function patchClock(pid: number, first: bigint, isPaused: IsPaused): Promise<PatchedClock> {
  if (process.arch !== 'x64') throw new Error(`clock faults need x86-64, but this host is ${process.arch}`);
  const { low, high } = await waitForVdso(pid);
  const memory = openSync(`/proc/${pid}/mem`, 'r+');
  try {
    const image = read(memory, low, high - low);
    const places = layOut(image);
    const unpatched = places.filter((place) => !isPatched(image, place));
    const fractionOf = (name: FunctionName, nanoseconds: bigint): bigint =>
      name === '__vdso_gettimeofday' ? nanoseconds / 1000n : nanoseconds;
    const writeWords = ({ seconds, nanoseconds }: ReturnType<typeof split>): void => {
      for (const { name, stub, offset: at } of places) {
        const words = Buffer.alloc(stub.length - stub.code.length);
        words.writeBigInt64LE(seconds, 0);
        if (stub.fraction !== undefined) words.writeBigInt64LE(fractionOf(name, nanoseconds), 8);
        write(memory, words, low + at + stub.code.length);
      }
    };
    let current = split(first);
    if (unpatched.length === 0) writeWords(current);
    else {
      // No thread may be executing the old code while it is overwritten.
      await whileOutside(pid, low, high, isPaused, () => {
        for (const { stub, offset: at } of unpatched) write(memory, stub.code, low + at);
        writeWords(current);
        for (const place of unpatched)
          if (place.entry !== place.offset) write(memory, jumpOf(place), low + place.entry);
      });
    }
    const clock = places[0];
    if (clock?.stub.fraction === undefined) throw new Error('this vDSO has no clock_gettime');
    const wordsAt = low + clock.offset + clock.stub.seconds;
    return {
      async set(offset) {
        const next = split(offset);
        // A thread that read one old word and one new word would be off by a second, so stop the process first.
        if (next.seconds !== current.seconds) await whileOutside(pid, low, high, isPaused, () => writeWords(next));
        else {
          for (const { name, stub, offset: at } of places) {
            if (stub.fraction === undefined) continue;
            const word = Buffer.alloc(8);
            word.writeBigInt64LE(fractionOf(name, next.nanoseconds));
            write(memory, word, low + at + stub.fraction);
          }
        }
        current = next;
      },
      read() {
        const words = read(memory, wordsAt, 16);
        return words.readBigInt64LE(0) * 1_000_000_000n + words.readBigInt64LE(8);
      },
      close: () => closeSync(memory),
    };
  } catch (error) {
    closeSync(memory);
    throw error;
  }
}

interface AddressRange {
  readonly low: number;
  readonly high: number;
}

/** Undefined while the process is exiting or in the middle of an exec, and after it is gone. */
export function vdsoRange(pid: number): AddressRange | undefined {
  const [, low, high] = /^([0-9a-f]+)-([0-9a-f]+) .*\[vdso\]$/m.exec(mapsOf(pid)) ?? [];
  if (low === undefined || high === undefined) return undefined;
  // User addresses are below 2^53, so plain numbers hold them.
  return { low: Number.parseInt(low, 16), high: Number.parseInt(high, 16) };
}

function mapsOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/maps`, 'utf8');
  } catch (error) {
    if (isGone(stateOf(pid))) return '';
    throw error;
  }
}

/** `spawn` returns before the kernel has mapped the new program's vDSO, which takes a while on a busy host. */
async function waitForVdso(pid: number, limitMs = 5000): Promise<AddressRange> {
  const deadline = performance.now() + limitMs;
  for (;;) {
    const range = vdsoRange(pid);
    if (range !== undefined) return range;
    if (isGone(stateOf(pid))) throw new Error(`process ${pid} is gone`);
    if (performance.now() > deadline) throw new Error(`process ${pid} has no vDSO`);
    await sleep(2);
  }
}

async function whileOutside(
  pid: number,
  low: number,
  high: number,
  isPaused: IsPaused,
  action: () => void,
): Promise<void> {
  for (let attempt = 0; attempt < 100; attempt++) {
    signal(pid, 'SIGSTOP');
    await waitForState([pid], (state) => isStopped(state) || isGone(state));
    try {
      if (isGone(stateOf(pid))) throw new Error(`process ${pid} is gone`);
      if (!threadsInside(pid, low, high)) {
        action();
        return;
      }
    } finally {
      if (!isPaused()) signal(pid, 'SIGCONT');
    }
    await sleep(1);
  }
  throw new Error(`process ${pid} was inside its vDSO on all 100 attempts`);
}

function threadsInside(pid: number, low: number, high: number): boolean {
  return readdirSync(`/proc/${pid}/task`).some((thread) => {
    try {
      const fields = readFileSync(`/proc/${pid}/task/${thread}/syscall`, 'utf8').trim().split(' ');
      if (fields[0] === 'running') return true;
      const counter = Number(fields.at(-1));
      return counter >= low && counter < high;
    } catch {
      return false; // The thread has exited.
    }
  });
}

function read(memory: number, address: number, length: number): Buffer {
  const buffer = Buffer.alloc(length);
  for (let done = 0; done < length;) {
    const count = readSync(memory, buffer, done, length - done, address + done);
    if (count === 0) throw new Error(`nothing to read at 0x${(address + done).toString(16)}`);
    done += count;
  }
  return buffer;
}

function write(memory: number, bytes: Buffer, address: number): void {
  // A BigInt position would be silently ignored. A plain number is exact here.
  if (writeSync(memory, bytes, 0, bytes.length, address) !== bytes.length) throw new Error('short write');
}
