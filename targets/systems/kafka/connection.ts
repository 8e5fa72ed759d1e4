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
import { defined } from '#harness/core/util/defined';
import type { Port } from '#harness/databases/family';
import { portOf } from '#harness/databases/wire';
import { load, withTimeout } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';

export const name = '@platformatic/kafka';
/** Version 1 lacks this entry point. */
export const protocolName = `${name}/apis`;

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

/** @param name Default: any. */
export const isBrokerError = (error: unknown, name?: string): boolean =>
  error instanceof BrokerError && (name === undefined || error.message === name);

/** Rejects if the broker does not accept the connection in time. @param address `host:port`, or a port that may want TLS */
export async function connect(address: string | Port, sasl?: Library.SASLOptions): Promise<Broker> {
  const { Connection, ResponseError } = library();
  const { host, port, tls } = portOf(address);
  const connection = new Connection('pitchpole', { connectTimeout: timeoutMs, ...defined({ tls, sasl }) });
  // Errors reach the caller as rejections. Without a listener, this event would crash the process.
  connection.on('error', () => {});
  const end = (): void => void connection.socket.destroy();
  await Promise.resolve(connection.connect(host, port)).catch((error: unknown) => {
    end();
    throw error;
  });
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
