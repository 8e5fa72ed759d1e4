/** The contract of mechanism M16. */
import { z } from 'zod';
import { seconds } from '../../../harness/core/model/define.ts';
import type { Contract } from '../../../harness/service/contracts/contract.ts';
import { mistake } from '../../../harness/service/mistakes.ts';
import { contractOf } from '../parts/contract.ts';
import type { ContractDefinition, Given } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency.ts';
import { namesIn } from '../parts/keys.ts';
import { cards } from './cards.ts';
import { model } from './model.ts';
import { type BatchOptions, type Promises, promises } from './options.ts';
import { recover } from './recovery.ts';
import { badItem, sinkFails, trickleAndBurst } from './scenarios.ts';

/**
 * A service that collects items and sends them to a stub in batches. Each item has a key such as `key0001`, which must appear in the
 * path, the query or the first 8,000 characters of an uncompressed body. Configure small batches for the test, such as 5 items or 500 ms.
 *
 * Always checked: while the sink works, each acknowledged item reaches it, and only once. What happens after a failure is checked only
 * against a promise. The sink accepts or refuses a batch as a whole. A flush at shutdown is not tested.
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
export const batch = (options: BatchOptions): Contract => contractOf(definition, options);

const keysOrFalse = z
  .unknown()
  .transform((body) => body !== false && namesIn('key', JSON.stringify(body)))
  .describe('the answer, or false if the item was not acknowledged');

export const definition: ContractDefinition<Promises> = {
  mechanism: 'batch',
  promises,
  operations: { submit: { returns: keysOrFalse } },
  timeout: ({ maxWait }) => seconds(5) + 2 * maxWait,
  validate,
  model,
  recover,
  patterns: [
    {
      ...cards.affectsAll,
      symptoms: ['innocent-refused', 'lost-item', 'early-acknowledgement', 'stored-twice'],
      scenarios: [badItem, sinkFails],
    },
    {
      ...cards.delivery,
      symptoms: ['oversized-batch', 'late-flush', 'lost-item', 'stored-twice', 'wrong-result'],
      scenarios: [trickleAndBurst],
    },
  ],
  skeleton: {
    fields: `stubs: { sink: { as: 'sink' } }, // the host that receives the batches
implements: batch({
  dependency: 'sink',
  maxSize: 5,
  maxWait: '500ms',
  acknowledges: 'delivered', // or 'buffered' or 'persisted'
  // isolatesBadItems: true, // if a refused batch is split
  // atMostOnce: true, // if a retry cannot store a batch twice
  client: {
    submit: ({ key, post }) => post('/events', { id: key }),
  },
}),`,
  },
};

function validate({
  promises: { dependency, acknowledges, redeliversWithin, maxSize = 0 },
  service,
}: Given<Promises>): void {
  stubsOf(service, 'dependency', dependency);
  if (maxSize > 100)
    throw mistake(
      `\`batch\` has ${maxSize} as \`maxSize\`.`,
      'Configure at most 100 for the test, or leave the promise out.',
    );
  if (acknowledges === 'persisted' && redeliversWithin === undefined)
    throw mistake(
      "`batch` needs the promise `redeliversWithin` for 'persisted'.",
      'Give the time in which items are sent again after a failure or a restart.',
    );
  if (acknowledges === 'delivered' && redeliversWithin !== undefined)
    throw mistake("`batch` has `redeliversWithin`, which does not apply to 'delivered'.", 'Remove it.');
}
