/** The address that clients get for a node that is down. */
import type { Client } from '../target.ts';

/** Nothing listens on port 2, and unlike port 1, `fetch` does not block it. */
export const closedAddress = '127.0.0.1:2';

const refusal = new RegExp(`(ECONNREFUSED: )?(connect )?ECONNREFUSED ${closedAddress}\\b`);

/** The user has never seen that address, so errors say what it stands for. */
export const namingOutages = (client: Client): Client => ({
  invoke: (invocation, done) =>
    client.invoke(invocation, (completion) => {
      // The user's client may pass anything, which `done` refuses.
      if (completion?.type === 'ok' || typeof completion?.error !== 'string') done(completion);
      else
        done({
          ...completion,
          error: completion.error.replace(refusal, 'ECONNREFUSED: the node is down or lacks this port'),
        });
    }),
  close: () => client.close(),
});
