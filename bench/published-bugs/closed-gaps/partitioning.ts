/** Bugs in `partitioning` that the suite once missed, or found only with white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const partitioning: readonly Bug[] = [
  oneEdit(
    'pool-leaks-on-timeout',
    "a request that times out stays in the pool, so a shard's keys are rejected for good after its outage",
    {
      file: 'router.ts',
      from: 'waiting.set(pool, (waiting.get(pool) ?? 1) - 1);',
      to: 'if (body !== undefined) waiting.set(pool, (waiting.get(pool) ?? 1) - 1);',
    },
  ),
  oneEdit(
    'stale-taken',
    'a late confirmation of an earlier move completes the current one, so the writes to the slot are lost',
    { file: 'placement.ts', from: 'moves.get(message.slot)?.epoch !== message.epoch', to: '!moves.has(message.slot)' },
  ),
  oneEdit(
    'commit-lost-is-error',
    'a transfer whose commit got no reply is reported as failed, although it took effect',
    { file: 'transactions.ts', from: "done({ lost: 'a shard has not answered' })", to: 'done(shardTimeout)' },
  ),
  oneEdit('suspect-is-dead', 'a router rejects the requests for a shard that is only suspected, and may be healthy', {
    file: 'gossip.ts',
    from: "known(node).status === 'dead'",
    to: "known(node).status !== 'alive'",
  }),
];
