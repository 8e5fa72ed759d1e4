/**
 * A daemon that passes the TCP packets between a run's containers to the agent. It copies them from the run's bridge,
 * which changes nothing for the containers. For traps, it also takes them from an NFQUEUE in a container's network
 * namespace, where each waits for a verdict.
 *
 * One process does both, so a queued packet is always passed on after the packets that caused it. If it dies, the queues
 * are bypassed.
 */
import { execa } from 'execa';
import { perlProgram } from '../perl.ts';
import { reason } from '../tool-errors.ts';

/** Queue numbers are per network namespace. `network/queue.ts` has another. */
export const trapQueue = 8;

/** A packet that waits in the queue of the namespace in `slot`. */
export interface Queued {
  readonly slot: number;
  readonly id: number;
}

export interface TapListener {
  /** @param at Nanoseconds on the host's monotonic clock. */
  onPacket(packet: Buffer, at: number, queued: Queued | undefined): void;
  /** Called after each batch of packets. */
  onIdle(): void;
  onExit(reason: string): void;
}

export interface Tap {
  /** Resolves once all packets so far have been passed on, with the number that the kernel had no room for. */
  sync(): Promise<number>;
  /** Opens the queue in the network namespace of `pid`, in place of the slot's previous one. */
  attach(slot: number, pid: number): Promise<unknown>;
  /** While this is off, the daemon accepts the slot's packets itself. */
  intercept(slot: number, isOn: boolean): Promise<unknown>;
  accept(packet: Queued): void;
  drop(packet: Queued): void;
  /** Sends an IP packet from the slot's namespace. */
  send(slot: number, packet: Buffer): Promise<unknown>;
  stop(): Promise<unknown>;
}

/** The numbers of `setns` and `clock_gettime`. */
const systemCalls: Partial<Record<string, readonly number[]>> = { x64: [308, 228], arm64: [268, 113] };
/** Each frame from the daemon has a kind, a slot, a packet ID, a length and a time, and then that many bytes. */
const headerSize = 24;
const kinds = { copied: 1, queued: 2, response: 3 };

/** @param pid A process in the network namespace that has the interface. */
export async function startTap(pid: number, networkInterface: string, listener: TapListener): Promise<Tap> {
  const numbers = systemCalls[process.arch];
  if (numbers === undefined) throw new Error(`packets cannot be captured on ${process.arch}`);
  const args = [...numbers, pid, networkInterface, trapQueue].map(String);
  const daemon = execa('perl', [...perlProgram('tap'), ...args], { reject: false, buffer: { stdout: false } });
  const pending: { resolve(value: number): void; reject(error: Error): void }[] = [];
  let exitReason: string | undefined;
  const exited = daemon.then(({ stderr }) => {
    exitReason ??= stderr?.split('\n')[0] || 'the capture daemon exited';
    for (const { reject } of pending.splice(0)) reject(new Error(exitReason));
    listener.onExit(exitReason);
  });
  daemon.stdin.on('error', () => {});

  let unread: Buffer = Buffer.alloc(0);
  const read = (chunk: Buffer): void => {
    const bytes = unread.length === 0 ? chunk : Buffer.concat([unread, chunk]);
    let at = 0;
    while (at + headerSize <= bytes.length) {
      const end = at + headerSize + bytes.readUInt32LE(at + 12);
      if (end > bytes.length) break;
      const [kind, id, body] = [bytes[at], bytes.readUInt32LE(at + 8), bytes.subarray(at + headerSize, end)];
      if (kind !== kinds.response) {
        const queued = kind === kinds.queued ? { slot: bytes.readUInt32LE(at + 4), id } : undefined;
        listener.onPacket(body, bytes.readDoubleLE(at + 16), queued);
      } else if (body.length === 0) pending.shift()?.resolve(id);
      else pending.shift()?.reject(new Error(body.toString().trim()));
      at = end;
    }
    unread = bytes.subarray(at);
    listener.onIdle();
  };
  daemon.stdout.on('data', (chunk: Buffer) => {
    try {
      if (exitReason === undefined) read(chunk);
    } catch (error) {
      // Whatever the containers send, the agent must survive to heal its faults.
      exitReason = `a packet could not be decoded (${reason(error)})`;
      daemon.stdin.end();
    }
  });

  const tell = (...words: readonly (string | number)[]): void => void daemon.stdin.write(`${words.join(' ')}\n`);
  const ask = (...words: readonly (string | number)[]): Promise<number> =>
    new Promise((resolve, reject) => {
      if (exitReason !== undefined) return reject(new Error(exitReason));
      pending.push({ resolve, reject });
      tell(...words);
    });
  await ask('sync');
  return {
    sync: () => ask('sync'),
    attach: (slot, process) => ask('attach', slot, process),
    intercept: (slot, isOn) => ask('intercept', slot, Number(isOn)),
    accept: ({ slot, id }) => tell('verdict', slot, id, 1),
    drop: ({ slot, id }) => tell('verdict', slot, id, 0),
    send: (slot, packet) => ask('send', slot, packet.toString('hex')),
    stop() {
      // The daemon exits when its stdin closes, which also happens if the agent dies.
      daemon.stdin.end();
      return exited;
    },
  };
}
