import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition, Given } from '../parts/definition.ts';
import { transitMargin } from '../parts/limits.ts';
import { failoverNeeds } from '../parts/replicas/failover.ts';
import type { Cancellation } from '../parts/sequences/cancellation.ts';
import { requireNeeds } from '../parts/validation.ts';
import { answer } from './answer.ts';
import { cards } from './cards.ts';
import { generated, sequencesOnly } from './generated.ts';
import { model } from './model.ts';
import { type LockOptions, leaseOf, type Promises, promises } from './options.ts';
import { recover } from './recovery.ts';
import { candidates } from './scenarios/candidates.ts';
import { doubleGrant } from './scenarios/double-grant.ts';
import { renewals } from './scenarios/renewals.ts';
import { deadlock, starvation } from './scenarios/waiting.ts';

/**
 * Named, exclusive locks, on one node or on several. `acquire` may refuse at once or wait.
 *
 * Always checked: a lock has one holder at a time, until that holder releases it or its lease ends. A former holder cannot release it.
 * With `renew` and `isHeld`, the holder is never turned down within its lease, and a former holder is while another has the lock.
 * `isHeld` also turns down an owner if another has had the lock since. At the end, a released lock can be taken again.
 * After a restart, a pass needs each operation of a holder to succeed again.
 *
 * Scenarios wait for leases to end, so on containers use one of a few seconds. To test `survives`, it must outlast a restart. A lease that never
 * ends fails if `freedWithin` is promised, and is otherwise inconclusive. Re-entrant and shared locks are not checked.
 *
 * @example
 * lock({
 *   lease: '3s',
 *   freedWithin: '4s',
 *   survives: 'nothing',
 *   client: {
 *     acquire: ({ key, input, post }) => post(`/locks/${key}/acquire`, input),
 *     release: ({ key, input, post }) => post(`/locks/${key}/release`, input),
 *   },
 * });
 */
export const lock = (options: WithProgram<WithOptionalClient<LockOptions>>): Contract =>
  contractOf(options?.failsOver ? definition : withoutFailover, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'lock',
  module: { decisions: ['renew', 'write'] },
  promises,
  operations: {
    acquire: { returns: answer, holding: 'takes' },
    acquireAndCancel: {
      isOptional: true,
      returns: answer,
      holding: 'takes',
      cancelAfterMs: (input) => (input as Cancellation).cancelAfterMs,
    },
    release: { holding: 'ends' },
    renew: { isOptional: true, holding: 'needs' },
    isHeld: { isOptional: true, holding: 'needs', isRead: true, returns: z.boolean().describe('true or false') },
    write: { isOptional: true, holding: 'needs' },
  },
  timeout: ({ breaksDeadlockWithin = 0, minWait = 0, maxWait = minWait }) =>
    seconds(5) + breaksDeadlockWithin + maxWait,
  validate,
  model,
  candidates,
  recover,
  patterns: [
    {
      ...cards.doubleGrant,
      symptoms: ['double-grant', 'token-regression', 'stale-token-write'],
      scenarios: [...doubleGrant, ...renewals],
    },
    { ...cards.starvation, symptoms: ['starvation'], scenarios: starvation },
    { ...cards.deadlock, symptoms: ['deadlock', 'stuck-lock'], scenarios: deadlock },
    { ...cards.staleRequests, notCheckable: 'it needs control of single messages between the nodes' },
    generated,
  ],
  skeleton: {
    fields: `implements: lock({
  lease: '3s', // the shortest time for which a grant lasts, or 'none'
  freedWithin: '4s', // a lock that is never released is free by then
  survives: 'nothing', // or 'kill', or 'power-loss'
  grantsWhenFree: true, // a lone request for a free lock is not refused
  handsOverWithin: '500ms', // from a release to the grant for an owner who waits
  // maxWait: '1s', // if acquire gives up
  // failsOver: true, // if it is replicated
  // tokens: true,
  // fair: true,
  client: {
    acquire: ({ key, input, post }) => post(\`/locks/\${key}/acquire\`, input), // true, false or { token }
    release: ({ key, input, post }) => post(\`/locks/\${key}/release\`, input), // input is { owner, token }
    // renew: ({ key, input, post }) => post(\`/locks/\${key}/renew\`, input), // false if the lock is lost
  },
}),`,
  },
};

/** Most locks have no replicas, so their pass is not partial for a skipped search. */
const withoutFailover: ContractDefinition<Promises> = {
  ...definition,
  patterns: definition.patterns.map((pattern) => (pattern === generated ? sequencesOnly : pattern)),
};

function validate(all: Given<Promises>): void {
  requireNeeds<Promises>('lock', all, failoverNeeds);
  const { promises: given, has, timeout } = all;
  const { freedWithin, breaksDeadlockWithin = 0, tokens, minWait = 0, maxWait = minWait } = given;
  if (freedWithin !== undefined && freedWithin < leaseOf(given)) {
    throw mistake(
      '`lock` has a `freedWithin` that ends before its `lease`.',
      "Raise it, or remove it if the lease is 'none'.",
    );
  }
  if (2 * breaksDeadlockWithin > leaseOf(given) || breaksDeadlockWithin >= timeout) {
    throw mistake(
      '`lock` cannot check `breaksDeadlockWithin`, because a lease or a request would end first.',
      'Use a `lease` that is twice as long, and a longer `timeoutMs`.',
    );
  }
  if (given.renewsItself && (given.lease === 'none' || freedWithin !== undefined)) {
    throw mistake(
      '`lock` has `renewsItself`, which needs a `lease` and excludes `freedWithin`.',
      'Give the lease that is renewed, and no `freedWithin`.',
    );
  }
  if (given.leaseFromGrant && given.lease === 'none')
    throw mistake("`lock` has `leaseFromGrant`, but its `lease` is 'none'.", 'Give the lease, or remove the promise.');
  if (minWait > maxWait) throw mistake('`lock` has a `minWait` above its `maxWait`.', 'Lower it, or raise `maxWait`.');
  if (maxWait > 0 && maxWait + transitMargin >= timeout)
    throw mistake('`lock` cannot check the wait, because a request would end first.', 'Use a longer `timeoutMs`.');
  if (has('renew') && given.lease === 'none')
    throw mistake("`lock` has `renew`, but its `lease` is 'none'.", 'Give the lease, or remove `renew`.');
  if (has('write') && !tokens)
    throw mistake('`lock` has `write`, but not the promise `tokens`.', 'Add `tokens: true`.');
}
