/**
 * Connections that are opened to a node and never used: they take the places that clients would need.
 *
 * Whoever is thrown out comes back. A server closes idle connections after a while and all of them when
 * it restarts, so the group is filled up again until it is told to go.
 */
import { connect, type Socket } from 'node:net';

export interface IdleConnections {
  /** Connections that stand, as seen from our end: behind a forwarder some may lead nowhere. */
  standing(): number;
  /** Resolves when so many stand as are to be had: no more have come for a moment. */
  filled(): Promise<void>;
  /** Resolves when all of our ends are closed. */
  leave(): Promise<void>;
}

const refillMs = 250;
/** No more than that at a time: a listening socket has a short queue of those it has not yet taken. */
const batch = 100;
const quietMs = 200;
const patienceMs = 5000;

/** @param port on loopback, of the run's own container; undefined while it is down */
export function openIdleConnections(port: () => number | undefined, count: number): IdleConnections {
  const sockets = new Set<Socket>();
  let standing = 0;
  let changed = performance.now();

  const join = (to: number): void => {
    const socket = connect({ host: '127.0.0.1', port: to });
    let counted = false;
    sockets.add(socket);
    // What the server says first is taken, and not answered.
    socket.unref().resume();
    socket.once('connect', () => {
      counted = true;
      standing++;
      changed = performance.now();
    });
    socket.on('error', () => {});
    socket.once('close', () => {
      sockets.delete(socket);
      if (counted) standing--;
    });
  };
  const fill = (): void => {
    const to = port();
    if (to === undefined) return;
    for (let missing = Math.min(batch, count - sockets.size); missing > 0; missing--) join(to);
  };
  fill();
  const filling = setInterval(fill, refillMs).unref();
  const until = async (done: () => boolean): Promise<void> => {
    const deadline = performance.now() + patienceMs;
    while (!done() && performance.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 10));
  };

  return {
    standing: () => standing,
    async filled() {
      // At first in haste, then as it goes on.
      while (sockets.size < count && port() !== undefined) {
        const before = sockets.size;
        fill();
        await until(() => [...sockets].every((socket) => !socket.connecting));
        if (sockets.size <= before) break;
      }
      changed = performance.now();
      await until(() => performance.now() - changed > quietMs);
    },
    async leave() {
      clearInterval(filling);
      for (const socket of sockets) socket.destroy();
      await until(() => sockets.size === 0);
    },
  };
}

/**
 * Whether a new connection is served: by an answer to what is said, or, where nothing is said, by not being closed for a
 * moment.
 */
export function isServed(port: number, says?: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    const finish = (served: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(served);
    };
    const timer = setTimeout(() => finish(says === undefined && !socket.connecting), says === undefined ? 300 : 1000);
    socket.once('connect', () => {
      if (says !== undefined) socket.write(says);
    });
    socket.once('error', () => finish(false)).once('close', () => finish(false));
    if (says !== undefined) socket.once('data', () => finish(true));
  });
}
