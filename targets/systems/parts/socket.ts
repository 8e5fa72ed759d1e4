/** A TCP connection with one question at a time, for protocols so small that no library is needed. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { inTime } from './library.ts';
import type { Session } from './session-client.ts';

export interface Socket extends Session {
  /** Resolves with all that has come once it `isWhole`. After a time-out the connection is ended: the answer would be taken for the next. */
  exchange(question: Uint8Array | string, isWhole: (received: Buffer) => boolean): Promise<Buffer>;
}

export async function openSocket(address: string, timeoutMs = 2000): Promise<Socket> {
  const [host = '', port] = address.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true }).unref();
  // Whoever waits is told by the iterator.
  socket.on('error', () => {});
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  const orEnd = <T>(promise: Promise<T>): Promise<T> =>
    inTime(promise, timeoutMs).catch((error: unknown) => {
      socket.destroy();
      throw error;
    });
  const receive = async (isWhole: (received: Buffer) => boolean): Promise<Buffer> => {
    let received = Buffer.alloc(0);
    do {
      const { done, value } = await chunks.next();
      if (done === true) throw new Error('the connection was closed');
      received = Buffer.concat([received, value]);
    } while (!isWhole(received));
    return received;
  };
  await orEnd(once(socket, 'connect'));
  return {
    exchange(question, isWhole) {
      socket.write(question);
      return orEnd(receive(isWhole));
    },
    isOpen: () => socket.readyState === 'open',
    end: () => socket.destroy(),
  };
}
