/**
 * A producer that numbers what it sends: so it may ask again until it is answered, and nothing is there twice.
 */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { ClientFactory } from '../../../harness/core/model/target.ts';
import { followLeader, type Heard, sessionOf } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';

const options = {
  operationTimeout: seconds(2),
  attemptTimeout: milliseconds(300),
  retryPause: milliseconds(30),
  harmless: false,
  /** An error says that the log is starting. */
  hear(body: Parameters<typeof field>[0]): Heard {
    const offset = field(body, 'offset');
    return offset === null ? { kind: 'busy' } : { kind: 'done', completion: { type: 'ok', output: offset } };
  },
};

/** @param client does all else, and `keyOf` says what the nodes call a key */
export const idempotentProducer =
  (client: ClientFactory, keyOf: (key: string) => string): ClientFactory =>
  (connection, variant) => {
    const consumer = client(connection, variant);
    const producer = sessionOf(connection);
    let number = 0;
    return {
      ...consumer,
      invoke(invocation, done) {
        const { action, key = '', input, node = connection.node } = invocation;
        if (action !== 'send') {
          consumer.invoke(invocation, done);
          return;
        }
        const request = { type: 'send', key: keyOf(key), msg: input, producer, number: ++number };
        followLeader(connection, request, node, options, done);
      },
    };
  };
