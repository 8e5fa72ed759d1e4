/** The client of the patterns. */
import type { Json } from '#harness/core/model/types';
import { noLogin } from '#harness/databases/family';
import { portOf } from '#harness/databases/wire';
import { clientsOf } from '../parts/actions.ts';
import { ask, close, errorCodes, isApiError, messagesOf, open, request, type Stream } from './connection.ts';

const stream = 'numbers';

export async function connect(address: string) {
  const connection = await open({ ...portOf(address), login: noLogin });
  return {
    describe: () => ask<Stream>(connection, `STREAM.INFO.${stream}`),
    create: () => ask(connection, `STREAM.CREATE.${stream}`, { name: stream, storage: 'file', num_replicas: 3 }),
    publish: (value: Json) => request<{ readonly seq: number }>(connection, stream, JSON.stringify(value)),
    readUpTo: (last: number) => messagesOf(connection, stream, 1, last),
    isOpen: () => !connection.isClosed(),
    end: () => close(connection),
  };
}

export const streamClient = clientsOf(connect)({
  add: ({ publish }, { input }) => publish(input),
  async read({ describe, create, publish, readUpTo }) {
    // A power failure can lose the stream itself. An application would recreate it and find it empty.
    await describe().catch((error: unknown) =>
      isApiError(error, errorCodes.noSuchStream) ? create() : Promise.reject(error),
    );
    // A server that acknowledges this marker has applied all earlier messages.
    const texts = await readUpTo((await publish('mark')).seq);
    return texts.map((text): Json => JSON.parse(text)).filter((value) => typeof value === 'number');
  },
});
