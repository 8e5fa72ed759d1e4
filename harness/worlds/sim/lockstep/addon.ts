/** The interface of the Node.js addon in `native/addon`. Times are simulated microseconds. */

/** A running server. It is killed when this is garbage-collected or its thread ends. */
export type Handle = { readonly brand: unique symbol };

export interface Addon {
  /**
   * Every string ends in NUL. A `user` of -1 keeps the current one.
   *
   * @throws Error if the program cannot be executed
   */
  launch(args: Buffer, env: Buffer, folder: Buffer, library: Buffer, user: number, seed: number): Handle;
  /** Runs the server until all of its processes wait, and writes a report into `buffer`. */
  step(server: Handle, monotonic: number, wall: number, timeoutMs: number, buffer: Buffer): void;
  /** Queues a connection for `accept`, and returns its file. Returns 0 if the server has too many files. */
  connect(server: Handle, listener: number, localAddress: number, remoteAddress: number, remotePort: number): number;
  /** Returns how many bytes fitted into the connection's receive buffer. */
  deliver(server: Handle, file: number, bytes: Uint8Array): number;
  setFlags(server: Handle, file: number, flags: number): void;
  signal(server: Handle, signal: number): void;
  /** No other call may follow. */
  kill(server: Handle): void;
  /** Negative if the servers cannot be confined. */
  landlockVersion(): number;
}

export const connectionFlag = { ended: 1, reset: 2, congested: 4 } as const;

/** `EventKind` in `native/kernel/kernel.h`. */
const eventKinds = ['data', 'closed', 'ended', 'keep-alive', 'listen', 'listen-locally', 'log', 'unsupported'] as const;

/** `StepResult` in `native/addon/server.h`. */
const stepResults = ['waiting', 'exited', 'hung'] as const;

export interface ServerEvent {
  readonly kind: (typeof eventKinds)[number];
  readonly file: number;
  readonly value: number;
  /** Valid until the next step of any server. */
  readonly bytes: Buffer;
}

export interface Report {
  readonly result: (typeof stepResults)[number];
  /** The monotonic time at which the server wants its next step, or `Infinity`. */
  readonly deadline: number;
  readonly exitCode: number;
  /** 0 unless a signal ended the server. */
  readonly exitSignal: number;
  readonly events: readonly ServerEvent[];
}

/** The outbox's 512 KiB, and the rest for the log. */
export const reportBufferSize = 1 << 20;

const reportHeaderSize = 24;
const eventHeaderSize = 16;

/** Decodes `Report` of `native/addon/addon.c`, and the events that follow it. */
export function readReport(buffer: Buffer): Report {
  const events: ServerEvent[] = [];
  const end = reportHeaderSize + buffer.readInt32LE(20);
  for (let at = reportHeaderSize; at < end;) {
    const start = at + eventHeaderSize;
    const size = buffer.readInt32LE(at + 12);
    events.push({
      kind: eventKinds[buffer.readInt32LE(at)] as ServerEvent['kind'],
      file: buffer.readInt32LE(at + 4),
      value: buffer.readInt32LE(at + 8),
      bytes: buffer.subarray(start, start + size),
    });
    at = start + size;
  }
  return {
    deadline: buffer.readDoubleLE(0),
    result: stepResults[buffer.readInt32LE(8)] as Report['result'],
    exitCode: buffer.readInt32LE(12),
    exitSignal: buffer.readInt32LE(16),
    events,
  };
}
