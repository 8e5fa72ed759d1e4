/** Finds and probes a container's published ports on loopback. */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';

const publishLimitMs = 30_000;
/** The engine's proxy accepts connections even if the container does not listen, and then closes them at once. */
const heldMs = 100;

/**
 * Returns the loopback port for each of a started container's ports, or fewer if it has exited. An engine in a virtual machine
 * may report them only some time after the start.
 */
export async function publishedPorts(
  container: Docker.Container,
  wanted: readonly number[],
): Promise<Map<number, number>> {
  for (const deadline = performance.now() + publishLimitMs; ; await sleep(20)) {
    const { NetworkSettings, State } = await container.inspect();
    const ports = new Map<number, number>();
    for (const port of wanted) {
      const published = Number(NetworkSettings.Ports?.[`${port}/tcp`]?.[0]?.HostPort);
      if (published > 0) ports.set(port, published);
    }
    const missing = wanted.find((port) => !ports.has(port));
    if (missing === undefined || !State.Running) return ports;
    if (performance.now() > deadline)
      throw new Error(`the engine did not publish port ${missing} within ${publishLimitMs / 1000} s`);
  }
}

/** Whether the port accepts a connection and keeps it open. */
export function isServed(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    const finish = (served: boolean): void => {
      clearTimeout(held);
      socket.destroy();
      resolve(served);
    };
    let held: NodeJS.Timeout | undefined;
    socket.setTimeout(1000, () => finish(false));
    socket.once('connect', () => {
      held = setTimeout(finish, heldMs, true);
    });
    socket.once('error', () => finish(false)).once('end', () => finish(false));
    // A socket reports its end only if it is being read.
    socket.resume();
  });
}

/** Whether the port refuses connections. */
export function isRefused(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    const finish = (refused: boolean): void => {
      socket.destroy();
      resolve(refused);
    };
    socket.setTimeout(500, () => finish(false));
    socket.once('connect', () => finish(false)).once('error', () => finish(true));
  });
}
