/** The contract of mechanism M20. */
import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency/dependency.ts';
import { requireLongerTimeout } from '../parts/dependency/forwarding.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type Promises, promises, type ShadowOptions } from './options.ts';
import { recover } from './recovery.ts';
import { scenarios } from './scenarios/scripts.ts';

/**
 * A service that sends each request to production, and a copy to a shadow. Both are stubs.
 *
 * Always checked: the promised share is copied, within what chance allows in at least 100 calls. A shadow that fails or hangs does not fail,
 * delay or repeat a call. If the stubs are `as: 'backend'` and `call` returns their answer, no client gets that of the shadow.
 * After the faults, copies must reach the shadow again within two minutes.
 * What a real shadow does, such as a write to production's database, is not tested. A comparison must find an error status, and
 * another value in each field of `compares`.
 *
 * @example
 * shadow({
 *   production: 'v1',
 *   shadow: 'v2',
 *   share: 1,
 *   addedDelay: '200ms',
 *   client: { call: ({ key, post }) => post('/orders', { key }) },
 * });
 */
export const shadow = (options: WithProgram<WithOptionalClient<ShadowOptions>>): Contract =>
  contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'shadow',
  module: { dependencies: (made) => [made.production, made.shadow] },
  promises,
  operations: { call: { returns: z.unknown().describe('the body of the answer') } },
  hooks: { divergences: { returns: z.int().nonnegative().describe('a whole number'), isRead: true } },
  timeout: ({ addedDelay }) => seconds(3) + addedDelay,
  validate({ promises: made, service, timeout, has }) {
    if (made.compares !== undefined && !has('divergences'))
      throw mistake('`shadow` has `compares`, but no `hooks.divergences`.', 'Add it, or remove `compares`.');
    requireLongerTimeout(timeout, 'addedDelay', made.addedDelay);
    const production = stubsOf(service, 'production', made.production);
    if (stubsOf(service, 'shadow', made.shadow).some((stub) => production.includes(stub))) {
      throw mistake('`production` and `shadow` name the same stub.', 'Give each a stub of its own.');
    }
  },
  model,
  candidates: () => [
    { promise: 'exactCopies', value: true },
    { promise: 'copiesOnce', value: true },
  ],
  recover,
  patterns: [
    {
      ...cards.divergence,
      symptoms: [
        'wrong-share',
        'altered-copy',
        'repeated-copy',
        'production-affected',
        'late-answer',
        'too-many-copies',
        'false-divergence',
        'missed-divergence',
      ],
      scenarios,
    },
    generated,
  ],
  skeleton: {
    fields: `stubs: { v1: { as: 'backend', port: 8001 }, v2: { as: 'backend', port: 8002 } },
implements: shadow({
  production: 'v1',
  shadow: 'v2',
  share: 1, // of the calls are copied
  addedDelay: '200ms', // while the shadow hangs
  exactCopies: true, // unless the path or the body is rewritten
  // copiesOnce: true, // if a failed copy is not retried
  // maxCopies: 20,
  // compares: ['total'], hooks: { divergences: ({ get }) => get('/differences') },
  client: {
    call: ({ key, post }) => post('/orders', { key }),
  },
}),`,
  },
};
