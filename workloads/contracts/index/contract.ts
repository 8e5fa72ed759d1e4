/** The contract of mechanism M18. */

import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithProgram } from '../parts/contract.ts';
import { type ContractDefinition, type Given, needsOperation } from '../parts/definition.ts';
import { survivesKill, survivesPowerLoss } from '../parts/promises.ts';
import { generatedPattern } from '../parts/search.ts';
import { requireNeeds } from '../parts/validation.ts';
import { watchRule } from '../parts/watches/operation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { candidates, model } from './model.ts';
import { type IndexedRow, type IndexOptions, type Promises, promises } from './options.ts';
import { needsRebuildHook } from './rebuild-hook.ts';
import { scenarios } from './scenarios/scripts.ts';
import { recover } from './scenarios/table.ts';
import { store } from './store.ts';
import { storedText, textOf, textsOf } from './texts.ts';

/**
 * A secondary index on one field of a table that starts empty. It may be in the same store or in another, such as a search engine.
 * Without `find` and `lag`, it is a plain key-value store, for which this function is also called `keyValue`.
 *
 * Always checked: a search returns exactly the rows that match, each once. If the outcome of a write is unknown, the index must
 * agree with what `read` returns. A row that is being written may be missing, or be found twice. Unique indexes, the order of results
 * and damaged files are not tested. Make pages small for the test, and see that a query planner uses the index for so few rows.
 *
 * Only acknowledged writes must stay, so a crash may undo a write that a read has already returned. `consensus` checks linearizability.
 * With `survives: 'nothing'`, no node is stopped either.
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
export const index = (options: WithProgram<IndexOptions>): Contract => contractOf(definition, options);

/**
 * A key-value store that starts empty. This is another name for `index`, and has the same options and patterns.
 *
 * @example
 * keyValue({
 *   survives: 'power-loss',
 *   client: {
 *     write: ({ key, text, put }) => put(`/kv/${key}`, { value: text }),
 *     read: ({ key, get }) => get(`/kv/${key}`),
 *   },
 *   hooks: { compact: ({ post }) => post('/compact') },
 * });
 */
export const keyValue = (options: WithProgram<IndexOptions>): Contract => contractOf(definition, options, 'keyValue');

const keys = z
  .array(z.string())
  .nullable()
  .transform((found) => found ?? [])
  .describe("a list of keys, such as `['k1', 'k7']`");

export const definition: ContractDefinition<Promises> = {
  mechanism: 'index',
  promises,
  operations: {
    write: { extras: (input) => ({ text: textOf(input as number) }) },
    delete: { isOptional: true },
    writeMany: { isOptional: true, extras: (input) => ({ texts: textsOf(input as IndexedRow[]) }) },
    deleteMany: { isOptional: true },
    clear: { isOptional: true },
    rollBack: { isOptional: true },
    read: {
      isRead: true,
      returns: z.union([z.number(), storedText]).nullable().describe('a number, or null, or the `text` of a write'),
    },
    find: { isRead: true, isOptional: true, returns: keys },
    range: { isRead: true, isOptional: true, returns: keys },
    watch: watchRule(z.union([z.number(), storedText])),
  },
  hooks: { rebuild: {}, compact: {}, maintain: { mayBeSeveral: true } },
  timeout: () => seconds(3),
  validate,
  model,
  candidates,
  recover,
  store,
  patterns: [
    {
      ...cards.corruption,
      symptoms: [
        'missing-entry',
        'stale-entry',
        'duplicate-entry',
        'phantom-entry',
        'stale-index',
        'stale-read',
        'lost-write',
        'no-recovery',
      ],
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

function validate(given: Given<Promises>, functionName = 'index'): void {
  if (given.has('rebuild') && given.has('compact'))
    throw mistake(`\`rebuild\` and \`compact\` of \`${functionName}\` are the same hook.`, 'Remove one of them.');
  if (given.has('find') && given.promises.lag === undefined)
    throw mistake(`\`${functionName}\` needs the promise \`lag\`.`, `Give ${promises.shape.lag.unwrap().description}.`);
  requireNeeds(functionName, given, {
    // `lag: 'none'` is true without an index too.
    lag: given.promises.lag === 0 ? [] : [needsOperation('find')],
    range: [needsOperation('find')],
    searchableDuringRebuild: [needsRebuildHook, needsOperation('find')],
    repairsTornWrites: [survivesPowerLoss],
    atomicBatches: [survivesKill, needsOperation('writeMany')],
  });
}
