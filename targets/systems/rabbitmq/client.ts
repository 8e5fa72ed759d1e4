/** Clients of one RabbitMQ node: persistent messages with publisher confirms, and a reader that takes none of them away. */
import type { Json } from '../../../harness/core/model/types.ts';
import { clientsOf } from '../parts/actions.ts';
import { inTime, load } from '../parts/library.ts';

export const library = 'amqplib';
export const queue = 'numbers';
export const user = 'client';
const timeoutMs = 2000;

export async function connect(address: string) {
  // The library's own `close` waits for an answer.
  const ending = new AbortController();
  const end = (): void => ending.abort();
  const open = async () => {
    const options = { noDelay: true, signal: ending.signal };
    const connection = await load<typeof import('amqplib')>(library).connect(
      `amqp://${user}:${user}@${address}?heartbeat=0`,
      options,
    );
    connection.on('error', end).on('close', end);
    return (await connection.createConfirmChannel()).on('error', end);
  };
  const channel = await inTime(open(), timeoutMs).catch((error: unknown) => {
    end();
    throw error;
  });
  const publish = (value: Json): Promise<void> =>
    inTime(
      new Promise((resolve, reject) => {
        // What reaches no queue is confirmed too, after it was returned.
        channel.removeAllListeners('return').on('return', () => reject(new Error('it reached no queue')));
        const options = { persistent: true, mandatory: true };
        channel.sendToQueue(queue, Buffer.from(JSON.stringify(value)), options, (error) =>
          error ? reject(error) : resolve(),
        );
      }),
      timeoutMs,
    );
  return { channel, publish, isOpen: () => !ending.signal.aborted, end };
}

/** All that is before a mark of its own. Nothing is acknowledged, so that a read that fails loses nothing. */
async function readAll({ channel, publish }: Awaited<ReturnType<typeof connect>>): Promise<Json[]> {
  if ((await channel.checkQueue(queue)).consumerCount > 0) throw new Error('an earlier reader still holds messages');
  const mark = crypto.randomUUID();
  await publish(mark);
  await channel.prefetch(65_535);
  const values: Json[] = [];
  return new Promise((resolve, reject) => {
    channel
      .consume(queue, (message) => {
        if (message === null) return reject(new Error('the broker cancelled the consumer'));
        const value = JSON.parse(String(message.content)) as Json;
        if (value === mark) resolve([...values]);
        if (typeof value === 'number') values.push(value);
      })
      .catch(reject);
  });
}

export const queueClient = clientsOf(connect)({
  add: ({ publish }, { input }) => publish(input),
  read: (session) => inTime(readAll(session), 5 * timeoutMs).finally(session.end),
});
