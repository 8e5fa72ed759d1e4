/** The contract of mechanism M19. */
import { z } from 'zod';
import { formatDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition } from '../parts/definition.ts';
import { survivesPowerLoss } from '../parts/promises.ts';
import { generatedPattern } from '../parts/search.ts';
import { nodesNamed, requireNeeds } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type Promises, promises, type StreamOptions } from './options.ts';
import { recover } from './scenarios/scenario.ts';
import { stateLoss } from './scenarios/scripts.ts';

/**
 * A job that sums amounts in tumbling or sliding windows of event time. Event time starts on 2025-01-01, and skips ahead to close windows.
 * Configure frequent checkpoints for the test, such as every second. If the watermark also advances with the system clock, configure a
 * `lateness` that outlasts a restart, such as a minute. If partitions share one watermark, do the same, and include a restart in `emitsWithin`.
 *
 * Always checked: each closed window gets the sum that `delivery` allows, and a window without events gets none. Early results are legal.
 * With `'at-least-once'`, a repeat can hide a loss in the same window. Session windows and processing time are not supported.
 *
 * @example
 * stream({
 *   processors: ['job'],
 *   window: '1m',
 *   lateness: '1m',
 *   delivery: 'exactly-once',
 *   emitsWithin: '2s',
 *   checkpointInterval: '1s',
 *   survives: 'kill',
 *   client: {
 *     emit: ({ key, input, post }) => post('/events', { key, ...input }),
 *     results: ({ get }) => get('/windows'),
 *   },
 * });
 */
export const stream = (options: WithProgram<StreamOptions>): Contract => contractOf(definition, options);

const rows = z
  .array(z.object({ key: z.string().optional(), start: z.number(), sum: z.number() }))
  .transform((all) => all.filter(({ sum }) => sum !== 0))
  .describe('a list of `{ key, start, sum }` with numbers as `start` and `sum`');

export const definition: ContractDefinition<Promises> = {
  mechanism: 'stream',
  promises,
  operations: { emit: {}, results: { isRead: true, returns: rows } },
  hooks: { checkpoint: {} },
  timeout: () => seconds(3),
  model,
  recover,
  validate(given) {
    const { processors, window, slide = window } = given.promises;
    requireNeeds('stream', given, { repairsTornWrites: [survivesPowerLoss] });
    nodesNamed(given.service, 'processors', processors);
    if (slide > window || 20 * slide < window)
      throw mistake(
        `\`stream\` has ${formatDuration(slide)} as \`slide\`.`,
        'Configure at most the `window` for the test, and at least a twentieth of it.',
      );
  },
  patterns: [
    { ...cards.stateLoss, symptoms: ['lost-events', 'counted-twice'], scenarios: stateLoss },
    generatedPattern('stream', generated),
  ],
  skeleton: {
    fields: `implements: stream({
  processors: ['n1'], // the nodes or services that hold the open windows
  window: '1m',
  lateness: '1m', // how far the watermark trails the newest event
  delivery: 'exactly-once', // or 'at-least-once' or 'at-most-once'
  emitsWithin: '2s',
  checkpointInterval: '1s',
  survives: 'kill', // or 'power-loss', or 'nothing'
  client: {
    emit: ({ key, input, post }) => post('/events', { key, time: input.time, amount: input.amount }),
    results: ({ get }) => get('/windows'), // [{ key, start, sum }, …]
  },
  // hooks: { checkpoint: ({ post }) => post('/checkpoint') },
}),`,
  },
};
