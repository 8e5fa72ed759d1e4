/** The contract of mechanism M1. */
import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithProgram } from '../parts/contract.ts';
import {
  type ContractDefinition,
  type Given,
  type Need,
  needsHook,
  needsOperation,
  needsPromise,
} from '../parts/definition.ts';
import { flag, survivesKill, survivesPowerLoss } from '../parts/promises.ts';
import { rowOperations } from '../parts/rows/rows.ts';
import { generatedPattern } from '../parts/search.ts';
import { requireNeeds, requireNodes } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type PartitioningOptions, type Promises, promises } from './options.ts';
import { recover } from './recovery.ts';
import { manyKeys } from './scenarios/many-keys.ts';
import { crashOf, needsMove, rebalancing, slowMove, sourceHangs } from './scenarios/moves.ts';
import { ownerCutOff, shardFails } from './scenarios/outage.ts';
import { needsTwoShards } from './scenarios/shards.ts';
import { transfers } from './scenarios/transfers.ts';

/**
 * A key-value store whose keys are spread over shards, by hash, range or directory. The client nodes are its routers, or the shards
 * themselves, and each must serve every key. A hook that throws or times out is called again with the same input, up to five
 * times, so it must resume a move that was interrupted.
 *
 * Always checked: no acknowledged write or transfer is lost, no deleted key returns, and after the faults `scan` has each key once.
 * `maxImbalance` and `maxMoved` are tested on a sample, which finds an excess of a quarter and raises a false alarm in at most 1 run
 * of 10,000. Not checked: the load of one hot key, and a crash of the coordinator of a move.
 *
 * @example
 * partitioning({
 *   shards: 3,
 *   survives: 'kill',
 *   maxStaleness: 'none',
 *   client: {
 *     read: ({ key, get }) => get(`/kv/${key}`),
 *     write: ({ key, input, put }) => put(`/kv/${key}`, input),
 *     owner: ({ key, get }) => get(`/owner/${key}`),
 *   },
 *   hooks: { move: ({ key, input, exec }) => exec('router', ['shardctl', 'move', key, input.to]) },
 * });
 */
export const partitioning = (options: WithProgram<PartitioningOptions>): Contract => contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'partitioning',
  promises,
  costs: { probes: ['owner'] },
  operations: {
    ...rowOperations,
    owner: { isRead: true, returns: z.string().describe('the name of a node') },
    scan: { isOptional: true, isRead: true, returns: z.array(z.string()).describe('a list of keys') },
    transfer: { isOptional: true },
    balances: {
      isOptional: true,
      isRead: true,
      returns: z.array(z.number()).length(2).describe('a list of two numbers'),
    },
    isMidway: { isOptional: true, isRead: true, returns: flag },
  },
  hooks: { join: {}, leave: {}, copy: {}, move: {} },
  timeout: () => seconds(2),
  validate,
  model,
  recover,
  patterns: [
    {
      ...cards.lostOwnership,
      symptoms: ['lost-write', 'stale-read', 'wrong-scan'],
      scenarios: [slowMove, crashOf('source'), crashOf('target'), sourceHangs, ownerCutOff],
    },
    { ...cards.hotPartition, symptoms: ['unbalanced'], scenarios: [manyKeys] },
    { ...cards.rebalancingStorm, symptoms: ['moves-too-much', 'long-write-pause'], scenarios: [rebalancing] },
    { ...cards.crossShardQuery, symptoms: ['wrong-total', 'partial-commit', 'wrong-balance'], scenarios: [transfers] },
    { ...cards.partitionUnavailable, symptoms: ['spread-failure'], scenarios: [shardFails] },
    {
      ...cards.gossipStorm,
      notCheckable: 'it takes more nodes than one host can run, and clients do not see the gossip',
    },
    generatedPattern('partitioning', generated),
  ],
  skeleton: {
    nodes: 3,
    fields: `implements: partitioning({
  shards: 3,
  survives: 'kill', // or 'power-loss', or 'nothing'
  maxStaleness: 'none', // or how long a read may miss a write
  // othersServeWithin: '1s',
  // maxImbalance: 1.3,
  client: {
    read: ({ key, get }) => get(\`/kv/\${key}\`), // the number, or null
    write: ({ key, input, put }) => put(\`/kv/\${key}\`, input),
    owner: ({ key, get }) => get(\`/owner/\${key}\`), // the name of a node
  },
  // hooks: { move: ({ key, input, post }) => post('/move', { key, to: input.to }) },
}),`,
  },
};

const needsSpare: Need<Promises> = { text: 'a node as `spare`', isMet: (given) => given.promises.spare !== undefined };

function validate(given: Given<Promises>): void {
  const { spare, shards, maxImbalance = 0 } = given.promises;
  requireNodes('`spare` of `partitioning` is', spare === undefined ? [] : [spare], given.service.nodes);
  requireNeeds('partitioning', given, {
    othersServeWithin: [needsTwoShards],
    maxImbalance: [needsTwoShards],
    spreadsSimilarKeys: [needsPromise('maxImbalance')],
    repairsTornWrites: [survivesPowerLoss],
    maxMoved: [needsHook('join')],
    maxWritePause: [needsMove],
    completeScans: [needsOperation('scan')],
    atomicWithin: [needsOperation('transfer'), survivesKill],
    snapshotReads: [needsOperation('transfer')],
    spare: [needsMove],
    transfer: [needsOperation('balances')],
    balances: [needsOperation('transfer')],
    isMidway: [needsMove, survivesKill],
    join: [needsSpare],
    leave: [needsHook('join')],
    copy: [needsHook('move')],
    move: spare === undefined || given.has('join') ? [needsTwoShards] : [],
  });
  if (maxImbalance >= shards)
    throw mistake(`\`maxImbalance: ${maxImbalance}\` allows one shard to own every key.`, `Give less than ${shards}.`);
}
