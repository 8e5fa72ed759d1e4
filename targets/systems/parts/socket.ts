/** A TCP connection with one request in flight, for protocols that are simple enough to need no library. */
import { once } from 'node:events';
import type { Port } from '#harness/databases/family';
import { connectTo, portOf } from '#harness/databases/wire';
import { withTimeout } from './library.ts';
import type { Session } from './session-client.ts';

export interface Socket extends Session {
  /**
   * Sends a request, and resolves with the received bytes once `isComplete` accepts them. A timeout closes the
   * connection, because a late response would be mistaken for the next one.
   */
  exchange(request: Uint8Array | string, isComplete: (received: Buffer) => boolean): Promise<Buffer>;
}

/** @param address `host:port`, or a port that may want TLS */
export async function openSocket(address: string | Port, timeoutMs = 2000): Promise<Socket> {
  const socket = connectTo(portOf(address)).unref();
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  const closeOnError = <T>(promise: Promise<T>): Promise<T> =>
    withTimeout(promise, timeoutMs).catch((error: unknown) => {
      socket.destroy();
      throw error;
    });
  const receive = async (isComplete: (received: Buffer) => boolean): Promise<Buffer> => {
    let received = Buffer.alloc(0);
    do {
      const { done, value } = await chunks.next();
      if (done === true) throw new Error('the connection was closed');
      received = Buffer.concat([received, value]);
    } while (!isComplete(received));
    return received;
  };
  await closeOnError(once(socket, 'connect'));
  return {
    exchange(request, isComplete) {
      socket.write(request);
      return closeOnError(receive(isComplete));
    },
    isOpen: () => socket.readyState === 'open',
    end: () => socket.destroy(),
  };
}
