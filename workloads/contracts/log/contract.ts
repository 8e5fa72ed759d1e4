/** The contract of mechanism M3. */

import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { contractOf, type WithProgram } from '../parts/contract.ts';
import { type ContractDefinition, type Given, type Need, needsPromise, severalNodes } from '../parts/definition.ts';
import { minorityNeeds } from '../parts/minority.ts';
import { survivesKill, survivesPowerLoss } from '../parts/promises.ts';
import { membershipNeeds } from '../parts/replicas/membership.ts';
import { generatedPattern } from '../parts/search.ts';
import { requireNeeds } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { mayRefuse, model } from './model.ts';
import { type LogOptions, type Promises, promises } from './options.ts';
import { corruption } from './scenarios/corruption.ts';
import { duplicates } from './scenarios/duplicates.ts';
import { failover } from './scenarios/failover.ts';
import { recover } from './scenarios/recover.ts';
import { retention } from './scenarios/retention.ts';
import { store } from './store.ts';

/**
 * One append-only log, such as a write-ahead log or a partition of a topic. Configure small segments for the test, such as 1 KB.
 *
 * Always checked: each offset holds one record, which was appended; offsets increase; and no poll passes over a record. Offsets may
 * have gaps, and a record may become visible late. Without `failsOver`, faults hit all replicas at once.
 *
 * @example
 * log({
 *   survives: 'power-loss',
 *   client: {
 *     append: ({ input, post }) => post('/records', input),
 *     poll: ({ input, get }) => get(`/records?from=${input}`),
 *   },
 * });
 */
export const log = (options: WithProgram<LogOptions>): Contract => contractOf(definition, options);

/** Damage may turn a value into anything, which is for the checker to report. */
const page = z.array(z.object({ offset: z.int(), value: z.json() }));
const gone = ['lost-write', 'poll-skip'];

export const definition: ContractDefinition<Promises> = {
  mechanism: 'log',
  promises,
  operations: {
    append: { returns: z.int().describe('the offset of the record, as a whole number') },
    poll: {
      isRead: true,
      returns: z
        .union([page, z.literal('expired'), z.null()])
        .describe("a list of `{ offset, value }` with whole numbers as offsets, or 'expired'"),
    },
  },
  hooks: { trim: {}, leave: {}, join: {}, maintain: { mayBeSeveral: true } },
  timeout: () => seconds(3),
  validate,
  model,
  recover,
  store,
  mayRefuse,
  patterns: [
    {
      ...cards.corruption,
      symptoms: [...gone, 'phantom-read', 'inconsistent-offsets', 'nonmonotonic-send', 'node-crashed'],
      scenarios: [...corruption, failover],
    },
    { ...cards.duplicates, symptoms: ['duplicate-write'], scenarios: duplicates },
    { ...cards.retention, symptoms: gone, scenarios: retention },
    generatedPattern('log', generated),
  ],
  skeleton: {
    fields: `implements: log({
  survives: 'power-loss', // or 'kill', or 'nothing'
  // failsOver: true,
  // repairsTornWrites: true,
  // detectsDamage: true,
  // reportsExpiry: true,
  client: {
    append: ({ input, post }) => post('/records', input), // the offset
    poll: ({ input, get }) => get(\`/records?from=\${input}\`), // [{ offset, value }, …]
  },
  // hooks: { trim: ({ input, post }) => post(\`/trim?before=\${input}\`) },
}),`,
  },
};

const threeReplicas: Need<Promises> = {
  text: 'at least 3 nodes that take requests',
  isMet: ({ service }) => service.clientNodes.length >= 3,
};

function validate(given: Given<Promises>): void {
  requireNeeds<Promises>('log', given, {
    repairsTornWrites: [survivesPowerLoss],
    failsOver: [survivesKill, severalNodes],
    ...minorityNeeds<Promises>(needsPromise('failsOver'), threeReplicas),
    electionTimeout: [needsPromise('failsOver')],
    ...membershipNeeds<Promises>(needsPromise('failsOver'), threeReplicas),
    durableReads: [survivesKill],
    detectsDamage: [survivesKill],
    lossPerBitFlip: [needsPromise('detectsDamage')],
    keepsOffsets: [needsPromise('detectsDamage')],
    reportsExpiry: [
      {
        text: 'the promise `retains` or the hook `trim`',
        isMet: ({ promises: { retains }, has }) => retains !== undefined || has('trim'),
      },
    ],
  });
}
