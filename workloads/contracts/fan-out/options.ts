/** What a user says about a fan-out. */
import { z } from 'zod';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { dependency } from '../parts/dependency.ts';
import { count, duration, flag, oneOf } from '../parts/promises.ts';

/** The promises and the operation of `fanOut`. */
export interface FanOutOptions {
  /** The stubs that a query goes to: a group such as `'shard'`, or a list of hosts or routes such as `['prices', 'shop GET /stock']`. */
  readonly workers: string | readonly string[];
  /** A query gets a result or an error within this time, whatever the workers do. */
  readonly deadline: DurationText;
  /** While any one worker fails or hangs, a query still gets a `'partial'` result, or even a `'complete'` one. */
  readonly withoutOneWorker?: 'partial' | 'complete';
  /** Each worker only adds to the result, as to a count or a full list. So a partial result has no larger number and no other element than the complete one. */
  readonly additive?: boolean;
  /** The lists in a complete result have the same order, whichever worker answers first. */
  readonly ordered?: boolean;
  /** The most requests that one query has open at once. */
  readonly maxConcurrency?: number;
  /** No request of a query waits while fewer than this many are open. Give the limit, or else the number of workers. Leave it out if slow requests are hedged. */
  readonly minConcurrency?: number;
  /** A query returns as soon as one worker answers with an error, without waiting for the others. */
  readonly failsFast?: boolean;
  /** A query that has returned starts no further request. */
  readonly stopsDispatch?: boolean;
  /** A query that has returned closes its open requests. */
  readonly cancels?: boolean;
  readonly client: FanOutClient | HttpClient;
}

interface FanOutClient {
  /** Sends a query, for `key` if it takes a parameter. `result` is what the workers contributed, such as a total or a list, without times or request IDs. `complete` is false if the answer says that something is missing. */
  query(call: ContractCall): Promise<{ readonly result: unknown; readonly complete: boolean }>;
}

export const promises = z.object({
  workers: z
    .preprocess((given) => [given].flat(), z.array(dependency).min(1))
    .describe("a group of stubs, such as 'shard', or a list of stubs"),
  deadline: duration,
  withoutOneWorker: oneOf('partial', 'complete').optional(),
  additive: flag.optional(),
  ordered: flag.optional(),
  maxConcurrency: count.optional(),
  minConcurrency: count.optional(),
  failsFast: flag.optional(),
  stopsDispatch: flag.optional(),
  cancels: flag.optional(),
});

export type Promises = z.output<typeof promises>;
