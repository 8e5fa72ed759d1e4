/** The numbers are the messages of one stream. */
import { type Endpoint, ownName, type Session, type SessionOptions, type Writes } from '#harness/databases/family';
import { ask, close, messagesOf, open, request, type Stream } from '../connection.ts';

/** A cluster is run for its replicas, so a stream gets the usual three. */
export const replicasFor = (writes: Writes, size: number): number => Number(writes.replicas ?? Math.min(3, size));

export async function connect(endpoint: Endpoint, { writes, size }: SessionOptions): Promise<Session> {
  const connection = await open(endpoint);
  const stream = (): Promise<Stream> => ask(connection, `STREAM.INFO.${ownName}`);
  return {
    prepare: () =>
      ask(connection, `STREAM.CREATE.${ownName}`, {
        name: ownName,
        storage: writes.storage ?? 'file',
        num_replicas: replicasFor(writes, size),
      }),
    add: (value) => request(connection, ownName, String(value)),
    async read() {
      const { first_seq: first, last_seq: last } = (await stream()).state;
      return (await messagesOf(connection, ownName, first, last)).map(Number);
    },
    async leads() {
      const { cluster } = await stream();
      return connection.info?.cluster === undefined || cluster?.leader === connection.info.server_name;
    },
    close: () => close(connection),
  };
}
