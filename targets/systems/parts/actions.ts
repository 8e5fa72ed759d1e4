/** Clients that are a table: what each action of a workload asks through a session. */
import type { ClientFactory, Connection } from '../../../harness/core/model/target.ts';
import type { Json, VariantSettings } from '../../../harness/core/model/types.ts';
import { type Session, sessionClient } from './session-client.ts';

/** The operation certainly did not happen. After any other error nobody knows. */
export class Refusal extends Error {}

export interface Asked {
  readonly key: string;
  readonly input: Json;
  readonly variant: VariantSettings;
  readonly cluster: Connection;
}

/** What `read` and `acquire` resolve with is their output; others have none. */
export type Actions<S> = Readonly<Record<string, (session: S, asked: Asked) => Promise<unknown>>>;

/** @param port of the container, where clients do not use its first */
export const clientsOf =
  <S extends Session>(connect: (address: string, variant: VariantSettings) => Promise<S>, port?: number) =>
  (actions: Actions<S>): ClientFactory =>
  (cluster, variant) =>
    sessionClient(cluster, {
      connect: (_, node) => connect(cluster.address(node, port), variant),
      isRefusal: (error) => error instanceof Refusal,
      async carry({ action, input, key = 'k0' }, session) {
        const act = actions[action];
        if (act === undefined) throw new Refusal(`not-supported: use one of ${Object.keys(actions).join(', ')}`);
        const result = await act(session, { key, input, variant, cluster });
        return { type: 'ok', output: action === 'read' || action === 'acquire' ? ((result ?? null) as Json) : null };
      },
    });

/** The action `cas`, from a function that says whether it swapped. */
export const comparing =
  <S>(swap: (session: S, key: string, expected: Json, replacement: Json) => Promise<boolean>) =>
  async (session: S, { key, input }: Asked): Promise<void> => {
    if (!(await swap(session, key, ...(input as readonly [Json, Json])))) throw new Refusal('precondition');
  };

/** The client does nothing for so long, as during a collection of garbage. */
export const standStill = (cluster: Connection, ms: number): Promise<void> =>
  new Promise((resolve) => cluster.after(Math.round(ms * 1e6), resolve));
