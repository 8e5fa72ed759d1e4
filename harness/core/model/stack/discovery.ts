/** Lets a driver connect to the addresses that the cluster itself announces, such as `n2:27017`. */
import type { ClientFactory } from '../target.ts';

/** Where a client may connect. With `anywhere`, an address that is not one of the run's is left to the host. */
export type Reach = 'own-containers' | 'anywhere';

/** Runs all code of the clients with `RunningStack.asClient`. What they call back is pitchpole's code, which must reach the engine. */
export const followingDiscovery =
  (open: ClientFactory, reach: Reach): ClientFactory =>
  (connection, variant) => {
    const asClient = connection.stack?.asClient;
    if (asClient === undefined) return open(connection, variant);
    const inside = <Result>(work: () => Result): Result => asClient(reach, work);
    const outside = (work: () => void): void => asClient('anywhere', work);
    const after: typeof connection.after = (delay, action) =>
      outside(() => connection.after(delay, () => inside(action)));
    const client = inside(() => open({ ...connection, after }, variant));
    return {
      invoke: (invocation, done) =>
        inside(() => client.invoke(invocation, (completion) => outside(() => done(completion)))),
      close: () => inside(() => client.close()),
    };
  };
