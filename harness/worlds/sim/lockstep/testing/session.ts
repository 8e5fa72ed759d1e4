/** Runs async test code as a simulated process, with a socket that it can await. */
import type { Machine } from '../../programs/machine.ts';
import { type Bed, createBed, scripted } from '../../programs/testing/bed.ts';
import type { ServerProgram } from '../types.ts';

export interface Socket {
  write(bytes: Uint8Array | string): void;
  /** Waits until `sizeOf` finds a whole message at the start of the input, and takes it. Rejects if the connection ends. */
  read(sizeOf: (input: Buffer) => number | undefined): Promise<Buffer>;
  setReading(isReading: boolean): void;
  close(): void;
}

/** Runs `test` once the server is ready on the node `db`. */
export async function withServer<T>(server: ServerProgram, test: (bed: Bed) => Promise<T>, seed = 1): Promise<T> {
  const bed = createBed({ seed });
  try {
    bed.add('db', server);
    await bed.runUntil(server.isReady);
    return await test(bed);
  } finally {
    await bed.close();
  }
}

/** Kills the server if it is running, starts it, and waits until it is ready. */
export async function restart(bed: Bed, server: ServerProgram): Promise<void> {
  bed.restart('db');
  await bed.runUntil(server.isReady);
}

/** Runs `script` on a new node until it has finished. */
export async function runClient<T>(bed: Bed, script: (machine: Machine) => Promise<T>, timeoutMs?: number): Promise<T> {
  let outcome: PromiseSettledResult<T> | undefined;
  const main = async (machine: Machine): Promise<void> => {
    [outcome] = await Promise.allSettled([script(machine)]);
  };
  bed.add(`client${bed.kernel.internet.hosts.length}`, scripted(main));
  await bed.runUntil(() => outcome !== undefined, timeoutMs);
  if (outcome?.status !== 'fulfilled') throw outcome?.reason;
  return outcome.value;
}

export const pause = (machine: Machine, ms: number): Promise<void> =>
  new Promise((resolve) => machine.after(ms * 1e6, resolve));

export async function openSocket(machine: Machine, port: number): Promise<Socket> {
  let input: Buffer = Buffer.alloc(0);
  let end: string | undefined;
  let wake = (): void => {};
  const changed = (): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve;
    });
  const close = (reason: string): void => {
    end = reason;
    wake();
  };
  const stream = machine.connect(
    { address: machine.resolve('db')[0] as string, port },
    {
      connected: () => wake(),
      data(bytes) {
        input = Buffer.concat([input, bytes]);
        wake();
      },
      ended: () => close('closed by the server'),
      failed: close,
    },
  );
  await changed();
  if (end !== undefined) throw new Error(end);
  return {
    write: (bytes) => void stream.write(typeof bytes === 'string' ? Buffer.from(bytes) : bytes),
    async read(sizeOf) {
      for (;;) {
        const size = sizeOf(input);
        if (size !== undefined && size <= input.length) {
          const message = input.subarray(0, size);
          input = input.subarray(size);
          return message;
        }
        if (end !== undefined) throw new Error(end);
        await changed();
      }
    },
    setReading: (isReading) => stream.setReading(isReading),
    close: () => stream.close(),
  };
}
