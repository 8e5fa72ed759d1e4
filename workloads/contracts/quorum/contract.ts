/** The contract of mechanism M6. */

import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithProgram } from '../parts/contract.ts';
import { type ContractDefinition, type Given, needsOperation } from '../parts/definition.ts';
import { minorityNeeds } from '../parts/minority.ts';
import { survivesKill, survivesPowerLoss } from '../parts/promises.ts';
import { membershipNeeds } from '../parts/replicas/membership.ts';
import { versionedRead } from '../parts/rows/versions.ts';
import { generatedPattern } from '../parts/search.ts';
import { requireNeeds } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type Promises, promises, type QuorumOptions, storageOf } from './options.ts';
import { recover } from './recovery.ts';
import { divergence, insufficientReplicas, lostUpdate, sloppyQuorum } from './scenarios/scripts.ts';

/**
 * A key-value store that keeps N copies of each key, and waits for W of them in a write and for R in a read. Stand-in nodes can be
 * tested only with more nodes than `replicas`. A request waits 3 s: raise `http.timeoutMs` if a coordinator waits longer for a replica.
 *
 * Always checked: no request succeeds on fewer nodes than its quorum, and a read returns only what was written. A write that got an
 * error may still take effect, and any of several concurrent writes may win.
 *
 * @example
 * quorum({
 *   replicas: 3,
 *   readQuorum: 2,
 *   writeQuorum: 2,
 *   consistency: 'read-after-write',
 *   survives: 'kill',
 *   client: {
 *     write: ({ key, input, put }) => put(`/kv/${key}`, input),
 *     read: ({ key, get }) => get(`/kv/${key}`),
 *   },
 * });
 */
export const quorum = (options: WithProgram<QuorumOptions>): Contract => contractOf(definition, options);

const members = z
  .array(z.number())
  .nullable()
  .transform((found) => found ?? [])
  .describe('a list of numbers');
const missed = ['stale-read', 'lost-write', 'nonlinearizable', 'no-quorum'];

export const definition: ContractDefinition<Promises> = {
  mechanism: 'quorum',
  promises,
  costs: { probes: ['readCopy'] },
  operations: {
    write: {},
    read: versionedRead,
    delete: { isOptional: true },
    readCopy: { ...versionedRead, isOptional: true },
    add: { isOptional: true },
    members: { isRead: true, isOptional: true, returns: members },
  },
  hooks: { repair: {}, leave: {}, join: {}, maintain: { mayBeSeveral: true } },
  timeout: () => seconds(3),
  validate,
  model,
  recover,
  patterns: [
    { ...cards.insufficientReplicas, symptoms: [...missed, 'unavailable'], scenarios: insufficientReplicas },
    { ...cards.sloppyQuorum, symptoms: missed, scenarios: sloppyQuorum },
    { ...cards.lostUpdate, symptoms: ['lost-write', 'not-converged'], scenarios: lostUpdate },
    { ...cards.divergence, symptoms: ['not-converged'], scenarios: divergence },
    generatedPattern('quorum', generated),
  ],
  skeleton: {
    nodes: 3,
    fields: `implements: quorum({
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  consistency: 'read-after-write', // or 'eventual', or 'linearizable'
  survives: 'kill', // or 'power-loss', or 'nothing'
  // availableWithin: '2s',
  // repairedWithin: '5s',
  client: {
    write: ({ key, input, put }) => put(\`/kv/\${key}\`, input),
    read: ({ key, get }) => get(\`/kv/\${key}\`), // a number, or null
    // delete: (call) => call.delete(\`/kv/\${call.key}\`),
    // readCopy: ({ key, get }) => get(\`/local/\${key}\`),
  },
  // hooks: { repair: ({ post }) => post('/repair') },
}),`,
  },
};

function validate(given: Given<Promises>): void {
  const {
    promises: promised,
    service: { clientNodes },
    has,
  } = given;
  const { replicas, readQuorum, writeQuorum, consistency, repairedWithin } = promised;
  const [storage, largest] = [storageOf(given), Math.max(readQuorum, writeQuorum)];
  if (replicas < Math.max(2, largest) || replicas > storage.length) {
    throw mistake(
      `\`quorum\` has ${replicas} as \`replicas\`.`,
      `Give at least 2, at least the larger quorum (${largest}), and at most the number of storage nodes (${storage.length}).`,
    );
  }
  if (clientNodes.length < storage.length && clientNodes.every((node) => storage.includes(node))) {
    throw mistake(
      '`quorum` needs a client node on each side of a partition.',
      'Remove `clientNodes`, or give `storageNodes` if the client nodes are gateways.',
    );
  }
  if (consistency === 'eventual' && repairedWithin === undefined && !has('repair')) {
    throw mistake(
      "`consistency: 'eventual'` of `quorum` needs a limit.",
      'Add `repairedWithin`, or the hook `repair`.',
    );
  }
  // Overlapping quorums hide a replica that is behind.
  const seesReplicas = consistency === 'eventual' ? [] : [needsOperation('readCopy')];
  const spareReplica = { text: 'a replica more than the larger quorum', isMet: () => largest < replicas };
  requireNeeds('quorum', given, {
    add: [needsOperation('members')],
    members: [needsOperation('add')],
    repairedWithin: seesReplicas,
    repairsTornWrites: [survivesPowerLoss],
    repair: seesReplicas,
    availableWithin: [spareReplica],
    ...membershipNeeds({ text: 'a storage node more than the larger quorum', isMet: () => largest < storage.length }),
    ...minorityNeeds(survivesKill, spareReplica, {
      text: 'a `writeQuorum` of at least 2',
      isMet: () => writeQuorum >= 2,
    }),
  });
}
