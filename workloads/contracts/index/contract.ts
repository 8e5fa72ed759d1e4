/** The contract of mechanism M18. */
import { z } from 'zod';
import { seconds } from '../../../harness/core/model/define.ts';
import type { Contract } from '../../../harness/service/contracts/contract.ts';
import { contractOf } from '../parts/contract.ts';
import { type ContractDefinition, needsHook } from '../parts/definition.ts';
import { generatedPattern } from '../parts/generated/pattern.ts';
import { survivesPowerLoss } from '../parts/promises.ts';
import { requireNeeds } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { candidates, model } from './model.ts';
import { type IndexOptions, type Promises, promises } from './options.ts';
import { scenarios } from './scenarios/scripts.ts';
import { recover } from './scenarios/table.ts';

/**
 * A secondary index on one field of a table that starts empty. It may be in the same store or in another, such as a search engine.
 *
 * Always checked: a search returns exactly the rows that match, each once. If the outcome of a write is unknown, the index must
 * agree with what `read` returns. A row that is being written may be missing, or be found twice. Unique indexes, the order of results
 * and damaged files are not tested. Make pages small for the test, and see that a query planner uses the index for so few rows.
 *
 * @example
 * index({
 *   lag: 'none',
 *   survives: 'power-loss',
 *   client: {
 *     write: ({ key, input, put }) => put(`/items/${key}`, { price: input }),
 *     read: ({ key, get }) => get(`/items/${key}/price`),
 *     find: ({ input, get }) => get(`/items?price=${input}`),
 *   },
 * });
 */
export const index = (options: IndexOptions): Contract => contractOf(definition, options);

const keys = z
  .array(z.string())
  .nullable()
  .transform((found) => found ?? [])
  .describe("a list of keys, such as `['k1', 'k7']`");

export const definition: ContractDefinition<Promises> = {
  mechanism: 'index',
  promises,
  operations: {
    write: {},
    delete: { isOptional: true },
    writeMany: { isOptional: true },
    deleteMany: { isOptional: true },
    clear: { isOptional: true },
    rollBack: { isOptional: true },
    read: { isRead: true, returns: z.number().nullable().describe('a number, or null') },
    find: { isRead: true, returns: keys },
    range: { isRead: true, isOptional: true, returns: keys },
  },
  hooks: { rebuild: {} },
  timeout: () => seconds(3),
  validate: (given) =>
    requireNeeds('index', given, {
      searchableDuringRebuild: [needsHook('rebuild')],
      repairsTornWrites: [survivesPowerLoss],
    }),
  model,
  candidates,
  recover,
  patterns: [
    {
      ...cards.corruption,
      symptoms: ['missing-entry', 'stale-entry', 'duplicate-entry', 'phantom-entry', 'stale-index', 'no-recovery'],
      scenarios,
    },
    generatedPattern('index', generated),
  ],
  skeleton: {
    fields: `implements: index({
  lag: 'none', // or a time such as '2s'
  survives: 'power-loss', // or 'kill', or 'nothing'
  // repairsTornWrites: true,
  client: {
    write: ({ key, input, put }) => put(\`/items/\${key}\`, { price: input }),
    delete: (call) => call.delete(\`/items/\${call.key}\`),
    read: ({ key, get }) => get(\`/items/\${key}/price\`), // a number, or null
    find: ({ input, get }) => get(\`/items?price=\${input}\`), // ['k1', 'k7', …]
    // writeMany: ({ input, put }) => put('/items', input), // [{ key, value }, …]
    // deleteMany: ({ input, post }) => post('/items/delete', input), // ['k1', 'k7', …]
    // range: ({ input, get }) => get(\`/items?from=\${input.from}&to=\${input.to}\`),
  },
  // hooks: { rebuild: ({ post }) => post('/reindex') },
}),`,
  },
};
