/** The contract of mechanism M15. */
import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { History } from '#harness/core/model/types';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { Candidate, ContractDefinition, Given } from '../parts/definition.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type Promises, promises, type RateLimitOptions } from './options.ts';
import { recover } from './recovery.ts';
import { boundsOf } from './rules/bounds.ts';
import { falseLimiting } from './scenarios/false-limiting.ts';
import { overAdmission } from './scenarios/over-admission.ts';

/**
 * A rate limiter that rejects what exceeds its limit. On containers, configure a short window, such as 10 requests in 2 s.
 * With `consume`, any limit can be reached.
 *
 * Always checked: no interval has more admitted requests than the algorithm allows, and without faults no request is rejected
 * below the limit. A fixed window may admit twice its limit around a boundary, so a small excess goes unnoticed without
 * `startsAtFirstRequest`. Turn off bans that outlast the window: they count as false limiting.
 *
 * @example
 * rateLimit({
 *   algorithm: 'sliding-log',
 *   limit: 10,
 *   per: '2s',
 *   scope: 'user',
 *   client: { request: ({ key, get }) => get('/search', { 'x-user': key }) },
 * });
 */
export const rateLimit = (options: WithProgram<WithOptionalClient<RateLimitOptions>>): Contract =>
  contractOf(definition, options);

/** A bucket holds fractions, and a counter may have passed its limit. */
const wholeTokens = z
  .number()
  .transform((tokens) => Math.max(0, Math.floor(tokens)))
  .describe('a number of requests');

export const definition: ContractDefinition<Promises> = {
  mechanism: 'rate-limit',
  module: { decisions: ['request', 'consume', 'requestAndCancel'], commands: ['reset'] },
  promises,
  operations: {
    request: {},
    consume: { isOptional: true },
    requestAndCancel: { isOptional: true, cancelAfterMs: Number },
    remaining: { isOptional: true, isRead: true, returns: wholeTokens },
    retryAfter: { isOptional: true, returns: z.number().nullable().describe('a number of seconds, or null') },
    reset: { isOptional: true },
  },
  // A leaky bucket may hold a request until its turn.
  timeout: (promised) =>
    seconds(3) + (promised.burst === undefined ? 0 : Math.min(seconds(60), boundsOf(promised).period)),
  validate,
  model,
  candidates,
  recover,
  patterns: [
    { ...cards.falseLimiting, symptoms: ['false-limiting'], scenarios: falseLimiting },
    { ...cards.overAdmission, symptoms: ['over-admission'], scenarios: overAdmission },
    generated,
  ],
  skeleton: {
    fields: `implements: rateLimit({
  algorithm: 'token-bucket', // or 'fixed-window', 'sliding-log' or 'sliding-counter'
  limit: 5,
  per: '1s',
  burst: 10, // only for a token bucket
  startsFull: true, // only for a token bucket
  // startsAtFirstRequest: true, // for most fixed windows
  scope: 'user', // or 'global'
  // tick: '1s', // if tokens are added in steps
  // shared: true, // with several nodes
  client: {
    request: ({ key, get }) => get('/', { 'x-user': key }), // HTTP 429 is a rejection
    // consume: ({ key, input, get }) => get('/?cost=' + input, { 'x-user': key }),
  },
}),`,
  },
};

function candidates({ promises: { algorithm, per } }: Given<Promises>, { operations, endedAt }: History): Candidate[] {
  const hasCosts = operations.some(({ action }) => action === 'consume');
  const names = {
    'token-bucket': ['startsFull'],
    'fixed-window': ['startsAtFirstRequest', ...(hasCosts ? ['ignoresRejected'] : [])],
    'sliding-log': ['ignoresRejected'],
    'sliding-counter': ['ignoresRejected'],
  }[algorithm];
  const isPartlyTested = algorithm !== 'token-bucket' && endedAt < 2 * per;
  return names.map((promise) => ({
    promise,
    value: true,
    rule: 'limit',
    isPartlyTested,
    isUsual: promise !== 'ignoresRejected',
  }));
}

const onlyFor = { burst: 'token-bucket', startsFull: 'token-bucket', startsAtFirstRequest: 'fixed-window' } as const;

function validate({ promises: promised, service: { nodes, clientNodes } }: Given<Promises>): void {
  const { algorithm, burst, shared, failsClosed } = promised;
  if (algorithm === 'token-bucket' && burst === undefined) {
    throw mistake('`rateLimit` needs the promise `burst` for a token bucket.', 'Give the size of the bucket.');
  }
  for (const [name, fitting] of Object.entries(onlyFor)) {
    if (algorithm === fitting || promised[name as keyof Promises] === undefined) continue;
    throw mistake(`\`rateLimit\` has \`${name}\`, which does not apply to '${algorithm}'.`, 'Remove it.');
  }
  if (clientNodes.length > 1 && shared === undefined) {
    throw mistake(
      `\`rateLimit\` needs the promise \`shared\`, because ${clientNodes.length} nodes take requests.`,
      'Give true if they share the limit, or false if each has its own.',
    );
  }
  if (failsClosed && nodes.length === clientNodes.length) {
    throw mistake(
      '`rateLimit` has `failsClosed`, but no store to take down.',
      'List the store in `nodes`, and only the limiters in `clientNodes`.',
    );
  }
}
