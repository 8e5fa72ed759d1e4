/** Probes of a published port on loopback. */
import { connect } from 'node:net';

/** The engine's proxy accepts connections even if the container does not listen, and then closes them at once. */
const heldMs = 100;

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
