import { expect, test } from 'vitest';
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { createRandom } from '../../../harness/core/util/random.ts';
import { replicatedGroup } from './groups.ts';
import { createStandby } from './standby.ts';

// No pattern shows this: their one router never goes back to a primary that it knows to be replaced.
test('a service is silent once the lease of its primary is over, before that has stepped down', () => {
  let hasLease = true;
  const primary: Node = {
    start() {},
    onMessage() {},
    onRequest: (_, reply) => reply({ ok: hasLease, value: null }),
    inspect: () => ({ role: 'primary', epoch: 1 }),
  };
  const said: Json[] = [];
  const environment = { random: createRandom(1), network: { send: (_: string, body: Json) => void said.push(body) } };
  const standby = createStandby(environment as unknown as Environment, replicatedGroup(primary), ({ network }) => ({
    ...primary,
    onMessage: network.send,
  }));
  standby.look();
  standby.onMessage('r1', 'in time');
  hasLease = false;
  standby.onMessage('r1', 'late');
  expect(said).toEqual(['in time']);
});
