/**
 * A connection to one broker, using `@platformatic/kafka`.
 *
 * Only the library's `Connection` and its protocol requests are used, which never retry or reconnect. Its `Producer`
 * and `Consumer` choose brokers and manage sequence numbers themselves. This client must control both, so that a lost
 * record can be attributed to the broker.
 */
import type * as Library from '@platformatic/kafka';
import type * as Protocol from '@platformatic/kafka/apis';
import type { NodeId } from '#harness/core/model/types';
import { installOf, load, withTimeout } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';

const name = '@platformatic/kafka';
/** Version 1 lacks this entry point. */
const protocolName = `${name}/apis`;

export const install = installOf(protocolName, `${name}@2`);

let loaded: { readonly library: typeof Library; readonly protocol: typeof Protocol } | undefined;
const modules = (): NonNullable<typeof loaded> => (loaded ??= { library: load(name), protocol: load(protocolName) });
export const library = (): typeof Library => modules().library;
export const protocol = (): typeof Protocol => modules().protocol;

/** Much longer than a normal response, and shorter than a fault. */
const timeoutMs = 2000;

export interface Broker extends Session {
  request<Args extends unknown[], Result>(
    apiRequest: { readonly api: Protocol.API<Args, Result> },
    ...args: NoInfer<Args>
  ): Promise<Result>;
}

/** A client's connections, by node. */
export type Brokers = (node: NodeId) => Promise<Broker>;

/** An error response from a broker. The message is the protocol's error name, such as `NOT_ENOUGH_REPLICAS`. */
export class BrokerError extends Error {}

export const isBrokerError = (error: unknown, name: string): boolean =>
  error instanceof BrokerError && error.message === name;

/** Connects to `host:port`. Rejects if the broker does not accept the connection in time. */
export async function connect(address: string): Promise<Broker> {
  const { Connection, ResponseError } = library();
  const [host = '', port] = address.split(':');
  const connection = new Connection('pitchpole', { connectTimeout: timeoutMs });
  // Errors reach the caller as rejections. Without a listener, this event would crash the process.
  connection.on('error', () => {});
  await connection.connect(host, Number(port));
  const end = (): void => void connection.socket.destroy();
  return {
    async request({ api }, ...args) {
      try {
        // Use our own timeout instead of `requestTimeout`, so that the connection is closed after it.
        return await withTimeout(api.async(connection, ...args), timeoutMs);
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
