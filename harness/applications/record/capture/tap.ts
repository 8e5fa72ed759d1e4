/** Shows what a flow sends to a running stack, in the same form as a recording. */
import type { Connection } from '#harness/core/model/target';
import type { Change } from '../../changes/source.ts';
import type { Endpoint, Exchange } from './exchange.ts';
import { openProxy } from './proxy.ts';
import type { Drain } from './turns.ts';

export interface Tap {
  /** Its requests pass through the recording proxy. */
  readonly connection: Connection;
  /** The exchanges since the last call. */
  take(): readonly Exchange[];
  /** Waits, and returns what has changed in the stores since the last exchange. Rejects once the run is interrupted. */
  wait(ms: number): Promise<readonly Change[]>;
}

interface TapOptions {
  readonly endpoints: readonly Endpoint[];
  readonly drain?: Drain | undefined;
  sleep(ms: number): Promise<unknown>;
}

/** Taps the default port of the connection's node, and the endpoints. Any other address is reached directly. */
export async function openTap(
  connection: Connection,
  { endpoints, drain, sleep }: TapOptions,
): Promise<Tap & { close(): void }> {
  const application = (): string => connection.address(connection.node);
  const proxy = await openProxy(application, () => {}, drain);
  const routes = [{ address: application, url: proxy.url }];
  for (const { service, port } of endpoints) {
    const address = (): string => connection.address(service, port);
    routes.push({ address, url: await proxy.listen({ address, to: { service, port } }) });
  }
  return {
    connection: {
      ...connection,
      address(node, port) {
        const direct = connection.address(node, port);
        const route = routes.find(({ address }) => address() === direct);
        return route === undefined ? direct : new URL(route.url).host;
      },
    },
    take: proxy.take,
    async wait(ms) {
      await sleep(ms);
      return proxy.changes();
    },
    close: proxy.close,
  };
}
