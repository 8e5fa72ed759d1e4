/**
 * Idle connections that use up a node's connection slots.
 *
 * A server closes idle connections after a while, and all of them when it restarts, so closed connections are reopened
 * until `close` is called.
 */
import { connect, type Socket } from 'node:net';

export interface IdleConnections {
  /** The number of open connections on this side. Behind a proxy, some may not reach the node. */
  openCount(): number;
  /** Resolves when the number of connections has stopped growing. */
  filled(): Promise<void>;
  /** Closes all connections. */
  close(): Promise<void>;
}

const refillMs = 250;
/** The maximum number of connections opened at once, because a listening socket has a short backlog. */
const batch = 100;
const quietMs = 200;
const timeoutMs = 5000;

/** @param port returns the node's published loopback port, or undefined while the node is down */
export function openIdleConnections(port: () => number | undefined, count: number): IdleConnections {
  const sockets = new Set<Socket>();
  let openCount = 0;
  let changed = performance.now();

  const open = (to: number): void => {
    const socket = connect({ host: '127.0.0.1', port: to });
    let counted = false;
    sockets.add(socket);
    // Discard any greeting from the server.
    socket.unref().resume();
    socket.once('connect', () => {
      counted = true;
      openCount++;
      changed = performance.now();
    });
    socket.on('error', () => {});
    socket.once('close', () => {
      sockets.delete(socket);
      if (counted) openCount--;
    });
  };
  const fill = (): void => {
    const to = port();
    if (to === undefined) return;
    for (let missing = Math.min(batch, count - sockets.size); missing > 0; missing--) open(to);
  };
  fill();
  const filling = setInterval(fill, refillMs).unref();
  const until = async (done: () => boolean): Promise<void> => {
    const deadline = performance.now() + timeoutMs;
    while (!done() && performance.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 10));
  };

  return {
    openCount: () => openCount,
    async filled() {
      // Open the first connections as fast as possible. The interval keeps them topped up.
      while (sockets.size < count && port() !== undefined) {
        const before = sockets.size;
        fill();
        await until(() => [...sockets].every((socket) => !socket.connecting));
        if (sockets.size <= before) break;
      }
      changed = performance.now();
      await until(() => performance.now() - changed > quietMs);
    },
    async close() {
      clearInterval(filling);
      for (const socket of sockets) socket.destroy();
      await until(() => sockets.size === 0);
    },
  };
}

/** Whether the port accepts a new connection: it must respond to `probeRequest` or, without one, stay open briefly. */
export function isServed(port: number, probeRequest?: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    const finish = (accepted: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(accepted);
    };
    const timer = setTimeout(
      () => finish(probeRequest === undefined && !socket.connecting),
      probeRequest === undefined ? 300 : 1000,
    );
    socket.once('connect', () => {
      if (probeRequest !== undefined) socket.write(probeRequest);
    });
    socket.once('error', () => finish(false)).once('close', () => finish(false));
    if (probeRequest !== undefined) socket.once('data', () => finish(true));
  });
}
