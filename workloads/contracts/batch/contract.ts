/** The contract of mechanism M16. */
import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { History } from '#harness/core/model/types';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { Candidate, ContractDefinition, Given } from '../parts/definition.ts';
import { requestsTo, stubsOf } from '../parts/dependency/dependency.ts';
import { namesIn } from '../parts/dependency/keys.ts';
import { transitMargin } from '../parts/limits.ts';
import { durationText } from '../parts/unpromised.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type BatchOptions, largestBatch, type Promises, promises } from './options.ts';
import { recover } from './recovery.ts';
import {
  badItem,
  explicitFlush,
  failsWithBacklog,
  fullBatches,
  sinkFails,
  slowFlush,
  trickleAndBurst,
} from './scenarios/scripts.ts';

/**
 * A service that collects items and sends them to a stub in batches. Each item has a key such as `key0001`, which must appear in the
 * path, the query or the first 128,000 characters of an uncompressed body. Configure small batches for the test, such as 5 items or 500 ms.
 *
 * Always checked: while the sink works, each acknowledged item reaches it, and only once, and no call hangs. What happens after a failure is
 * checked only against a promise. The sink accepts or refuses a batch as a whole. A flush at shutdown is not tested.
 *
 * @example
 * batch({
 *   dependency: 'sink',
 *   maxSize: 5,
 *   maxWait: '500ms',
 *   acknowledges: 'delivered',
 *   client: { submit: ({ key, post }) => post('/events', { id: key }) },
 * });
 */
export const batch = (options: WithProgram<WithOptionalClient<BatchOptions>>): Contract =>
  contractOf(definition, options);

const keysOrFalse = z
  .unknown()
  .transform((body) => body !== false && namesIn('key', JSON.stringify(body)))
  .describe('the answer, or false if the item was not acknowledged');

export const definition: ContractDefinition<Promises> = {
  mechanism: 'batch',
  module: { dependencies: ({ dependency }) => [dependency] },
  promises,
  operations: { submit: { returns: keysOrFalse }, flush: { isOptional: true } },
  timeout: ({ maxWait }) => seconds(5) + 2 * maxWait,
  validate,
  model,
  candidates,
  recover,
  patterns: [
    {
      ...cards.affectsAll,
      symptoms: ['innocent-refused', 'lost-item', 'early-acknowledgement', 'stored-twice'],
      scenarios: [badItem, sinkFails, failsWithBacklog],
    },
    {
      ...cards.delivery,
      symptoms: [
        'oversized-batch',
        'late-flush',
        'lost-item',
        'stored-twice',
        'wrong-result',
        'early-flush',
        'incomplete-flush',
        'unanswered-call',
        'too-many-batches',
        'reordered-item',
      ],
      scenarios: [trickleAndBurst, slowFlush, fullBatches, explicitFlush],
    },
    generated,
  ],
  skeleton: {
    fields: `stubs: { sink: { as: 'sink' } }, // the host that receives the batches
implements: batch({
  dependency: 'sink',
  maxSize: 5,
  flushesAt: 5, // unless a full batch waits for the timer too
  maxWait: '1s',
  minInterval: '1s', // between batches that are not full
  acknowledges: 'delivered', // or 'buffered' or 'persisted'
  // maxInFlight: 1, ordered: true, // if one batch is sent at a time
  // isolatesBadItems: true, // if a refused batch is split
  // atMostOnce: true, // if a retry cannot store a batch twice
  client: {
    submit: ({ key, post }) => post('/events', { id: key }),
    // flush: ({ post }) => post('/flush'),
  },
}),`,
  },
};

function candidates({ promises }: Given<Promises>, history: History): Candidate[] {
  const { dependency, maxSize, flushesAt, maxWait, acknowledges } = promises;
  const batches = requestsTo(history, dependency);
  const found: Candidate[] = [
    { promise: 'isolatesBadItems', value: true },
    { promise: 'ordered', value: true },
  ];
  if (batches.some(({ outcome }) => outcome === 'closed')) found.push({ promise: 'atMostOnce', value: true });
  if (maxSize !== undefined && maxWait >= 2 * transitMargin) found.push({ promise: 'flushesAt', value: maxSize });
  // `maxWait` may have been rounded up.
  if ((flushesAt ?? maxSize) !== undefined)
    found.push({ promise: 'minInterval', value: durationText(maxWait / 2, Math.floor), isUsual: true });
  if (acknowledges === 'delivered') found.push({ promise: 'returnsResults', value: true, rule: 'items' });
  return found;
}

function validate({
  promises: {
    dependency,
    acknowledges,
    redeliversWithin,
    maxSize = 0,
    flushesAt = 0,
    maxWait,
    minInterval = 0,
    maxInFlight,
    ordered,
  },
  service,
}: Given<Promises>): void {
  stubsOf(service, 'dependency', dependency);
  if (maxSize > largestBatch)
    throw mistake(
      `\`batch\` has ${maxSize} as \`maxSize\`.`,
      'Configure at most 1,000 for the test, or leave the promise out.',
    );
  if (maxSize > 0 && flushesAt > maxSize)
    throw mistake(`\`batch\` has ${flushesAt} as \`flushesAt\`, which is above \`maxSize\`.`, 'Lower or remove it.');
  if (minInterval > maxWait) throw mistake('`batch` has a `minInterval` above its `maxWait`.', 'Lower or remove it.');
  if (ordered && maxInFlight !== 1)
    throw mistake('`ordered` of `batch` needs the promise `maxInFlight: 1`.', 'Add that, or remove `ordered`.');
  if (acknowledges === 'persisted' && redeliversWithin === undefined)
    throw mistake(
      "`batch` needs the promise `redeliversWithin` for 'persisted'.",
      'Give the time in which items are sent again after a failure or a restart.',
    );
  if (acknowledges === 'delivered' && redeliversWithin !== undefined)
    throw mistake("`batch` has `redeliversWithin`, which does not apply to 'delivered'.", 'Remove it.');
}
