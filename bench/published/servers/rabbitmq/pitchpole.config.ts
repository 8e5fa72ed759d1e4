// RabbitMQ with one quorum queue, publisher confirms and manual acknowledgements.
import amqp from 'amqplib';
import { type ContractCall, defineService, queue } from 'pitchpole';
import { foundedByFirst, only } from '../kit.ts';

async function open(address: string) {
  const connection = (await amqp.connect(`amqp://${address}`)).on('error', () => {});
  return { connection, channel: (await connection.createConfirmChannel()).on('error', () => {}) };
}

type Call<Input = null> = ContractCall<Input, Awaited<ReturnType<typeof open>>>;

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    // A node exits if it reaches no majority during its start. RabbitMQ's unit for systemd restarts it too.
    container: (node) => ({ ...foundedByFirst(import.meta.url, 5672)(node), restart: { on: 'failure' } }),
    async assemble({ n1 }) {
      const { connection, channel } = await open(String(n1));
      await channel.assertQueue('test', { arguments: { 'x-queue-type': 'quorum' } }).finally(() => connection.close());
      return 'the quorum queue exists';
    },
    implements: queue({
      delivery: 'at-least-once',
      deliversWithin: '90s',
      survives: 'power-loss',
      failsOver: true,
      electionTimeout: '10s',
      client: {
        open: ({ node, address }: ContractCall) => open(address(node)),
        close: ({ session }: Call) => session.connection.close(),
        async publish({ session: { channel }, text }: Call<string> & { readonly text: string }) {
          channel.sendToQueue('test', Buffer.from(text), { persistent: true });
          await channel.waitForConfirms();
        },
        async take({ session: { channel } }: Call) {
          const message = await channel.get('test');
          if (message === false) return null;
          channel.ack(message);
          return String(message.content);
        },
      },
    }),
  }),
);
