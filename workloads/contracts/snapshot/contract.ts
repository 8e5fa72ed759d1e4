/** The contract of mechanism M14. */

import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithProgram } from '../parts/contract.ts';
import { type ContractDefinition, type Given, needsHook, needsPromise } from '../parts/definition.ts';
import { survivesKill, survivesPowerLoss } from '../parts/promises.ts';
import { generatedPattern } from '../parts/search.ts';
import { requireNeeds } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type Promises, promises, type SnapshotOptions } from './options.ts';
import { mayRefuse, recover } from './scenarios/bank.ts';
import { scenarios } from './scenarios/scripts.ts';
import { store } from './store.ts';

/**
 * State that is saved in snapshots, with or without a log. It is a set of accounts, because their total exposes a snapshot that mixes
 * two moments. Without the hook `snapshot`, let the service take one at least every 20 transfers, or within the time of `loses`.
 *
 * Always checked: the total never changes, no transfer is applied twice, and a complete snapshot has every transfer that was
 * acknowledged before it began. Nothing is ever deleted. Damage that breaks the syntax of a file is refused even without a checksum,
 * so run several seeds.
 *
 * @example
 * snapshot({
 *   survives: 'power-loss',
 *   loses: 'since-snapshot',
 *   client: {
 *     transfer: ({ input, post }) => post('/transfers', input),
 *     read: ({ get }) => get('/balances'),
 *   },
 *   hooks: { snapshot: ({ post }) => post('/snapshots') },
 * });
 */
export const snapshot = (options: WithProgram<SnapshotOptions>): Contract => contractOf(definition, options);

/** Damage may turn a balance into anything, which is for the checker to report. */
const balances = z.record(z.string(), z.union([z.number(), z.string(), z.null()]));

export const definition: ContractDefinition<Promises> = {
  mechanism: 'snapshot',
  promises,
  operations: {
    transfer: {},
    read: { isRead: true, returns: balances.describe('the balances by account, such as `{ a0: -3, a20: 3 }`') },
  },
  hooks: { snapshot: {}, restore: {} },
  timeout: () => seconds(3),
  validate,
  model,
  recover,
  store,
  mayRefuse,
  patterns: [
    { ...cards.corruption, symptoms: ['wrong-total', 'wrong-balance', 'lost-write', 'no-recovery'], scenarios },
    generatedPattern('snapshot', generated),
  ],
  skeleton: {
    fields: `implements: snapshot({
  survives: 'power-loss', // or 'kill'
  loses: 'since-snapshot', // or 'nothing', or a time such as '2s'
  // repairsTornWrites: true,
  // detectsDamageIn: /^snapshot/,
  client: {
    transfer: ({ input, post }) => post('/transfers', input), // { from, to, amount }
    read: ({ get }) => get('/balances'), // { a0: -3, a20: 3, … }
  },
  hooks: {
    snapshot: ({ post }) => post('/snapshots'),
    // restore: ({ post }) => post('/restore'),
  },
}),`,
  },
};

function validate(given: Given<Promises>): void {
  const { survives, loses } = given.promises;
  if (survives !== 'nothing' && loses === undefined)
    throw mistake('`snapshot` needs the promise `loses`.', `Give ${promises.shape.loses.unwrap().description}.`);
  requireNeeds('snapshot', given, {
    loses: [survivesKill, ...(loses === 'since-snapshot' ? [needsHook('snapshot')] : [])],
    repairsTornWrites: [survivesPowerLoss],
    detectsDamageIn: [survivesKill],
    fallsBack: [needsPromise('detectsDamageIn')],
    restore: [needsHook('snapshot')],
  });
}
