// Confirms, a consumer with acknowledgements, a body in several frames, and a channel that the broker closes.
import { once } from 'node:events';
import amqp from 'amqplib';

const connection = await amqp.connect(`amqp://ann:hunter2@127.0.0.1:${process.argv[2]}?frameMax=4096`);
const [publisher, consumer] = [await connection.createConfirmChannel(), await connection.createChannel()];
await publisher.assertQueue('orders');
await publisher.assertExchange('events', 'topic');
await publisher.bindQueue('orders', 'events', 'order.*');

const headers = { attempt: 1, at: 1.5, seen: [true], authorization: 'hunter2', 'x-request-id': 'r1' };
publisher.sendToQueue('orders', Buffer.from('{"key":"order-1","password":"hunter2"}'), { headers, messageId: 'm1' });
publisher.publish('events', 'order.paid', Buffer.alloc(4200), { persistent: true, timestamp: 1, type: 'Paid' });
publisher.publish('events', 'order.sent', Buffer.alloc(0));
publisher.publish('events', 'nobody', Buffer.from('lost'), { mandatory: true });
await publisher.waitForConfirms();

await new Promise((resolve) => {
  consumer.consume('orders', (message) => {
    const { deliveryTag } = message.fields;
    if (deliveryTag === 2) consumer.ack(message, true);
    if (deliveryTag === 3) consumer.nack(message);
    if (deliveryTag === 4) resolve(consumer.reject(message, false));
  });
});
await consumer.close();

publisher.publish('missing', 'x', Buffer.from('refused'), {}, () => {});
await once(publisher, 'error');
await connection.close();
