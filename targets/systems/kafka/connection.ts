/**
 * A connection to one broker, by the client library `@platformatic/kafka`.
 *
 * Only its `Connection` and its requests are used, which send once and never connect again. Its `Producer` and `Consumer` choose brokers
 * by themselves, and its idempotent producer gives the sequence number of a send that it gave up to the next record: the broker then
 * acknowledges that one and drops it, and would be convicted for the library's mistake.
 */
import type * as Library from '@platformatic/kafka';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { inTime, load } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';

export const library = '@platformatic/kafka';

let loaded: typeof Library | undefined;
export const protocol = (): typeof Library => (loaded ??= load<typeof Library>(library));

/** Long beside an answer, short beside a fault. */
const timeoutMs = 2000;

export interface Broker extends Session {
  ask<Words extends unknown[], Answer>(
    request: { readonly api: Library.API<Words, Answer> },
    ...words: NoInfer<Words>
  ): Promise<Answer>;
}

/** A client's connections, by node. */
export type Brokers = (node: NodeId) => Promise<Broker>;

/** A broker has answered with an error: the message is its name in the protocol, such as `NOT_ENOUGH_REPLICAS`. */
export class BrokerError extends Error {}

export const isAnswer = (error: unknown, name: string): boolean =>
  error instanceof BrokerError && error.message === name;

/** @param address `host:port`. Rejects where nobody answers there in time. */
export async function connect(address: string): Promise<Broker> {
  const { Connection, ResponseError } = protocol();
  const [host = '', port] = address.split(':');
  const connection = new Connection('pitchpole', { connectTimeout: timeoutMs });
  // Whoever waits for an answer is told by its rejection; without a listener the process would end of it.
  connection.on('error', () => {});
  await connection.connect(host, Number(port));
  const end = (): void => void connection.socket.destroy();
  return {
    async ask({ api }, ...words) {
      try {
        // Not the library's `requestTimeout`: after it, the connection looks open and understands no answer any more.
        return await inTime(api.async(connection, ...words), timeoutMs);
      } catch (error) {
        if (error instanceof ResponseError) throw new BrokerError(String(error.errors[0].apiId));
        end();
        throw error;
      }
    },
    isOpen: () => !connection.socket.destroyed,
    end,
  };
}
