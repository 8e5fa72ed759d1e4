/**
 * An idempotent producer. It numbers its messages, so it can retry until it gets a response without creating
 * duplicates.
 */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { ClientFactory } from '../../../harness/core/model/target.ts';
import { followLeader, type LeaderResponse, sessionOf } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';

const options = {
  operationTimeout: seconds(2),
  attemptTimeout: milliseconds(300),
  retryPause: milliseconds(30),
  harmless: false,
  /** The only error response is "starting", so retry on any error. */
  hear(body: Parameters<typeof field>[0]): LeaderResponse {
    const offset = field(body, 'offset');
    return offset === null ? { kind: 'busy' } : { kind: 'done', completion: { type: 'ok', output: offset } };
  },
};

/**
 * @param client handles all actions except `send`
 * @param keyOf converts a workload key to the name that the nodes use
 */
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
