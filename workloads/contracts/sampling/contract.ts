/** The contract of mechanism M17. */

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
import { type Promises, promises, type SamplingOptions } from './options.ts';
import { recover } from './recovery.ts';
import { eventsOf } from './rules/events.ts';
import { biasedSample } from './scenarios/scripts.ts';

/**
 * A service that keeps a fixed share of its events, or a reservoir of them. Rate-limited, adaptive and time-decaying samplers are not supported.
 *
 * Always checked: an event's chance does not depend on its node, its outcome or its time. Each statistical check fails a correct sampler in at most
 * one run of a million. With a `share` of 0.05 or more, a quarter of the traffic with half its share is found in 99% of runs.
 * A smaller bias may pass. A reservoir needs a `size` of about 1,000 for the same; one of 100 shows only a group that is nearly absent.
 *
 * @example
 * sampling({
 *   share: 0.25,
 *   visibleWithin: '1s',
 *   client: {
 *     emit: ({ input, post }) => post('/events', input),
 *     sample: ({ get }) => get('/sampled-ids'),
 *   },
 * });
 */
export const sampling = (options: WithProgram<WithOptionalClient<SamplingOptions>>): Contract =>
  contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'sampling',
  module: { commands: ['emit'] },
  promises,
  operations: {
    emit: {},
    sample: { isRead: true, returns: z.array(z.int()).describe('a list of event IDs, as whole numbers') },
    estimate: { isRead: true, isOptional: true, returns: z.number().min(0).max(1).describe('a number from 0 to 1') },
  },
  timeout: () => seconds(5),
  validate({ promises: promised }) {
    if ((promised.share === undefined) === (promised.size === undefined))
      throw mistake(
        '`sampling` needs either the promise `share` or the promise `size`.',
        'Give `share` for a fixed chance, or `size` for a reservoir.',
      );
    const extra = (['keepsErrors', 'consistent', 'followsParent'] as const).find((name) => promised[name]);
    if (extra !== undefined && promised.share === undefined)
      throw mistake(`\`sampling\` has \`${extra}\`, which does not apply to a reservoir.`, 'Remove it.');
  },
  model,
  candidates,
  recover,
  patterns: [
    { ...cards.biasedSample, symptoms: ['biased-sample', 'biased-estimate'], scenarios: biasedSample },
    generated,
  ],
  skeleton: {
    fields: `implements: sampling({
  share: 0.25, // or \`size: 1000\` for a reservoir
  visibleWithin: '1s',
  random: true, // unless every fourth event is kept
  consistent: true, // if the trace ID decides
  // followsParent: true, // if \`input.parentSampled\` decides
  // keepsErrors: true,
  client: {
    emit: ({ input, post }) => post('/events', input), // { id, traceId, isError }
    sample: ({ get }) => get('/sampled-ids'), // [17, 21, …]
    // estimate: ({ get }) => get('/error-rate'),
  },
}),`,
  },
};

function candidates({ promises: promised }: Given<Promises>, history: History): Candidate[] {
  const found: Candidate[] = ['consistent', 'followsParent'].map((promise) => ({ promise, value: true }));
  const dropsErrors = eventsOf(history, promised).some(({ isError, isKept }) => isError && !isKept);
  if (dropsErrors) found.push({ promise: 'keepsErrors', value: true, rule: 'share' });
  return found;
}
