/** The contract of mechanism M5. */

import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { declined } from '../parts/completions.ts';
import { contractOf, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition, Given } from '../parts/definition.ts';
import { minorityNeeds } from '../parts/minority.ts';
import { survivesKill, survivesPowerLoss } from '../parts/promises.ts';
import { versionedRead } from '../parts/rows/versions.ts';
import { generatedPattern } from '../parts/search.ts';
import { requireNeeds } from '../parts/validation.ts';
import { watchRule } from '../parts/watches/operation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type ConsensusOptions, type Promises, promises } from './options.ts';
import { recover } from './recovery.ts';
import { quorumLoss, unsyncedLog } from './scenarios/durability.ts';
import { electionStorm } from './scenarios/election-storm.ts';
import { logCompaction } from './scenarios/log-compaction.ts';
import { splitBrain } from './scenarios/split-brain.ts';

/**
 * A key-value store on Raft, Multi-Paxos, Viewstamped Replication or the like. It needs at least three nodes that take requests,
 * and the service's `inspect` and `leads`. A follower may forward a request or refuse it. For a store without a leader, use `quorum`.
 *
 * Always checked: reads and writes are linearizable, terms only grow and have one leader each, no node crashes by itself, and a connected
 * majority acknowledges a write within the service's `scenario.recoverWithin`, even while the other nodes are away.
 *
 * @example
 * consensus({
 *   electionTimeout: '2s',
 *   survives: 'power-loss',
 *   client: {
 *     read: ({ key, get }) => get(`/kv/${key}`),
 *     write: ({ key, input, put }) => put(`/kv/${key}`, input),
 *   },
 * });
 */
export const consensus = (options: WithProgram<ConsensusOptions>): Contract => contractOf(definition, options);

const wrongData = ['stale-read', 'nonlinearizable', 'lost-write'];

export const definition: ContractDefinition<Promises> = {
  mechanism: 'consensus',
  promises,
  operations: {
    read: versionedRead,
    write: {},
    cas: {
      isOptional: true,
      returns: z.boolean().describe('true if it stored the value, and otherwise false'),
      completionOf: (isStored) => (isStored ? { type: 'ok', output: null } : declined('cas')),
    },
    delete: { isOptional: true },
    watch: watchRule(),
    append: { isOptional: true },
    list: {
      isOptional: true,
      isRead: true,
      returns: z.preprocess((list) => list ?? [], z.array(z.number())).describe('the numbers that were appended'),
    },
  },
  hooks: { leave: {}, addLearner: {}, join: {}, transfer: {}, snapshot: {}, maintain: { mayBeSeveral: true } },
  timeout: ({ electionTimeout }) => Math.max(seconds(1), electionTimeout),
  validate,
  model,
  recover,
  patterns: [
    {
      ...cards.splitBrain,
      symptoms: [...wrongData, 'split-brain', 'term-regression', 'late-step-down'],
      scenarios: splitBrain,
    },
    { ...cards.electionStorm, symptoms: ['election-storm', 'slow-failover'], scenarios: electionStorm },
    { ...cards.logCompaction, symptoms: [...wrongData, 'node-crashed', 'unavailable'], scenarios: logCompaction },
    { ...cards.quorumLoss, symptoms: [...wrongData, 'unavailable'], scenarios: quorumLoss },
    { ...cards.unsyncedLog, symptoms: [...wrongData, 'node-crashed'], scenarios: unsyncedLog },
    { ...cards.overload, notCheckable: 'elections under a surge cannot be told from those on a busy host' },
    generatedPattern('consensus', generated),
  ],
  skeleton: {
    nodes: 3,
    fields: `// Which node leads, from a path that returns a node's state as JSON.
inspect: '/status',
leads: (state) => state.role === 'leader' && { term: Number(state.term) },

implements: consensus({
  electionTimeout: '2s', // the longest time for which a follower waits for its leader
  survives: 'power-loss', // or 'kill', or 'nothing'
  // stableLeader: true,
  // failoverWithin: '10s',
  client: {
    read: ({ key, get }) => get(\`/kv/\${key}\`), // the number, or null
    write: ({ key, input, put }) => put(\`/kv/\${key}\`, input),
  },
  // hooks: { snapshot: ({ post }) => post('/snapshot') },
}),`,
  },
};

function validate(given: Given<Promises>): void {
  const { hasLeads, nodes, clientNodes } = given.service;
  const { has } = given;
  requireNeeds('consensus', given, { repairsTornWrites: [survivesPowerLoss], ...minorityNeeds(survivesKill) });
  if (!hasLeads) {
    const example = "`inspect: '/status', leads: (state) => state.role === 'leader' && { term: Number(state.term) }`";
    throw mistake(
      '`consensus` needs `leads`, to aim its faults at the leader.',
      `Add to the service: ${example}. If it has no leader, use \`quorum\`.`,
    );
  }
  if (clientNodes.length < 3) {
    throw mistake(
      `\`consensus\` needs at least 3 nodes that take requests, but has only ${clientNodes.join(' and ')}.`,
      nodes.length < 3 ? 'Set `nodes: 3`, or list the members in `nodes`.' : 'List all members in `clientNodes`.',
    );
  }
  for (const [one, other] of Object.entries({
    append: 'list',
    list: 'append',
    leave: 'join',
    join: 'leave',
    addLearner: 'join',
  })) {
    if (has(one) && !has(other)) throw mistake(`\`consensus\` has \`${one}\`, but no \`${other}\`.`, 'Add it too.');
  }
}
