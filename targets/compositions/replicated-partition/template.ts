/** Template 1 of the specification, and the `sharded-store` setting that each of its keys maps to. */

import { amountOf, oneOf, settingsOfTemplate } from '../parts/template.ts';

export const template = {
  Partitioning: { partitions: 16, hash_function: 'consistent_hash', rebalance: 'automatic' },
  Replication: { replicas: 3, consistency: 'async', lag_target: '100ms' },
  Consensus: { algorithm: 'raft', election_timeout: '150ms', heartbeat: '50ms' },
};

export const asWritten = settingsOfTemplate(template, {
  Partitioning: {
    partitions: amountOf('slots'),
    hash_function: oneOf({ consistent_hash: { mapping: 'ring' } }),
    rebalance: oneOf({ automatic: { concurrentMoves: 1 } }),
  },
  Replication: {
    replicas: amountOf('replicas'),
    consistency: oneOf({ async: { mode: 'async' } }),
    // The target is not enforced. The lag is only measured against it.
    lag_target: amountOf('lagTargetMs'),
  },
  Consensus: {
    algorithm: oneOf({ raft: { placesByConsensus: true } }),
    election_timeout: amountOf('electionTimeoutMs'),
    heartbeat: amountOf('heartbeatMs'),
  },
});
