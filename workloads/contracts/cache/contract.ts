/** The contract of mechanism M11. */
import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition, Given } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency/dependency.ts';
import { namesIn } from '../parts/dependency/keys.ts';
import { never } from '../parts/intervals.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type CacheOptions, type Promises, promises } from './options.ts';
import { recover } from './recovery.ts';
import { candidates } from './scenarios/candidates.ts';
import {
  failedRefresh,
  readsAtExpiry,
  slowRefresh,
  valueKept,
  valueRemoved,
  valueReread,
} from './scenarios/lifetimes.ts';
import { concurrentMisses, keyRewritten, keysChurn, scan, valueAges } from './scenarios/scripts.ts';

/**
 * A cache in front of a stub. Keys are texts such as `key0001`, and must appear in the path, the query or the body of a load.
 * On containers, configure a short TTL, such as 2 s.
 *
 * Always checked: no read returns the value of another key, and a key is loaded again after `invalidate`, `refresh` and `clear`.
 * Concurrent loads, stale reads and evictions are measured, and fail only
 * against a promise. If no read is ever a hit, the result is inconclusive. Many keys that expire together are not tested.
 * Nor is the age of what is served while the store fails: an expired value is a legal answer then (stale-if-error).
 *
 * @example
 * cache({
 *   dependency: 'db',
 *   ttl: '2s',
 *   loadsPerMiss: 1,
 *   client: { read: ({ key, get }) => get(`/items/${key}`) },
 * });
 */
export const cache = (options: WithProgram<WithOptionalClient<CacheOptions>>): Contract =>
  contractOf(definition, options);

const newestValue = z
  .unknown()
  .transform((body) => namesIn('value', JSON.stringify(body)).sort().at(-1) ?? null)
  .describe('the value, or any JSON that contains it');

export const definition: ContractDefinition<Promises> = {
  mechanism: 'cache',
  module: { dependencies: ({ dependency }) => [dependency], commands: ['write', 'invalidate', 'refresh', 'clear'] },
  promises,
  operations: {
    read: { isRead: true, returns: newestValue },
    readAndCancel: { isOptional: true, isRead: true, returns: newestValue, cancelAfterMs: Number },
    write: { isOptional: true },
    invalidate: { isOptional: true },
    refresh: { isOptional: true },
    clear: { isOptional: true },
  },
  timeout: () => seconds(5),
  validate,
  model,
  candidates,
  recover,
  patterns: [
    { ...cards.stampede, symptoms: ['cache-stampede'], scenarios: [concurrentMisses, slowRefresh] },
    {
      ...cards.staleData,
      symptoms: ['too-stale'],
      scenarios: [valueAges, keyRewritten, failedRefresh, readsAtExpiry, ...valueRemoved],
    },
    {
      ...cards.eviction,
      symptoms: ['low-hit-rate', 'needless-load', 'over-capacity'],
      scenarios: [scan, valueKept, valueReread, keysChurn],
    },
    { ...cards.hotKey, notCheckable: 'it needs one saturated cache node, which cannot be told from a busy host' },
    generated,
  ],
  skeleton: {
    fields: `stubs: { db: { as: 'store' } }, // the host that your service loads from
implements: cache({
  dependency: 'db',
  ttl: '2s', // the longest life of a value
  keepsFor: '2s', // and the shortest
  loadsPerMiss: 1, // concurrent misses share a load
  invalidatesWithin: '0s', // a write removes or replaces the cached value
  readsThrough: true, // a miss waits for its load
  forgetsFailures: true, // errors are not cached
  // staleWhileRevalidate: '1s', // add it to ttl
  client: {
    read: ({ key, get }) => get(\`/items/\${key}\`),
    write: ({ key, input, put }) => put(\`/items/\${key}\`, { value: input }),
    // invalidate: ({ key, post }) => post(\`/items/\${key}/invalidate\`),
  },
}),`,
  },
};

const basedOnKeepsFor = [
  'keepsWrites',
  'keepsNotFound',
  'extendsOnRead',
  'staleWhileRevalidate',
  'staleIfError',
  'evictsLeastRecent',
] as const;

function validate({ promises: promised, service, has }: Given<Promises>): void {
  stubsOf(service, 'dependency', promised.dependency);
  const invalidates = promised.invalidatesWithin !== undefined;
  const lacking = (given: string, needed: string) =>
    mistake(`\`cache\` has \`${given}\`, but no \`${needed}\`.`, `Add it, or remove \`${given}\`.`);
  if (invalidates && !has('write')) throw lacking('invalidatesWithin', 'client.write');
  if (promised.refusesLateFills && !invalidates) throw lacking('refusesLateFills', 'invalidatesWithin');
  if (promised.keepsWrites && !has('write')) throw lacking('keepsWrites', 'client.write');
  for (const name of ['resistsScans', 'staysWithinCapacity', 'evictsLeastRecent'] as const)
    if (promised[name] && promised.capacity === undefined) throw lacking(name, 'capacity');
  for (const name of basedOnKeepsFor)
    if (promised[name] && promised.keepsFor === undefined) throw lacking(name, 'keepsFor');
  const { ttl = never, keepsFor = 0, staleWhileRevalidate = 0, refreshesAfter = never } = promised;
  if (keepsFor + staleWhileRevalidate > ttl)
    throw mistake(
      '`cache` serves a value for longer than its `ttl`.',
      'Raise `ttl` to `keepsFor` plus any `staleWhileRevalidate`.',
    );
  if (keepsFor > refreshesAfter)
    throw mistake('`cache` has a `refreshesAfter` that ends before its `keepsFor`.', 'Raise it, or lower `keepsFor`.');
}
