/** What a user says about a fan-out. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { count, duration, flag, oneOf, type Stated } from '../parts/promises.ts';

/** The promises and the operation of `fanOut`. */
export interface FanOutOptions extends Stated<typeof fields> {
  readonly client: FanOutClient | HttpClient;
}

interface FanOutClient extends WithSession {
  /** Sends a query, for `key` if it takes a parameter. `result` is what the workers contributed, such as a total or a list, without times or request IDs. `complete` is false if the answer says that something is missing. */
  query(call: ContractCall): Promise<{ readonly result: unknown; readonly complete: boolean }>;
}

const fields = {
  /** The stubs that a query goes to: a group such as `'shard'`, or a list of hosts or routes such as `['prices', 'shop GET /stock']`. */
  workers: z
    .union([dependency.transform((group) => [group]), z.array(dependency).min(1)])
    .describe("a group of stubs, such as 'shard', or a list of stubs"),
  /** A query gets a result or an error within this time, whatever the workers do. */
  deadline: duration,
  /** While any one worker fails or hangs, a query still gets a `'partial'` result, or even a `'complete'` one. */
  withoutOneWorker: oneOf('partial', 'complete').optional(),
  /** Each worker only adds to the result, as to a count or a full list. So a partial result has no larger number and no other element than the complete one. */
  additive: flag.optional(),
  /** The lists in a complete result have the same order, whichever worker answers first. */
  ordered: flag.optional(),
  /** The most requests that one query has open at once. */
  maxConcurrency: count.optional(),
  /** No request of a query waits while fewer than this many are open. Give the limit, or else the number of workers. Leave it out if slow requests are hedged. */
  minConcurrency: count.optional(),
  /** A query returns as soon as one worker answers with an error, without waiting for the others. */
  failsFast: flag.optional(),
  /** A query that has returned starts no further request. */
  stopsDispatch: flag.optional(),
  /** A query that has returned closes its open requests. */
  cancels: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
