/** Tells loads from writes, and what a read has returned. */
import type { StubExchange } from '#harness/core/measure/stub-traffic';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { hasStatus } from '../../parts/completions.ts';
import { requestsTo } from '../../parts/dependency/dependency.ts';
import { namesIn } from '../../parts/dependency/keys.ts';
import { errorOf, isOk } from '../../parts/history.ts';
import type { Promises } from '../options.ts';

/** A request with a value is a write. */
export const isLoad = ({ path, text }: StubExchange): boolean => namesIn('value', path + text).length === 0;

export const loadsOf = (history: History, { dependency }: Promises, since: Nanos = 0): StubExchange[] =>
  requestsTo(history, dependency, since).filter(isLoad);

/** Null if the answer had none of our values, and undefined without an answer. */
export const valueRead = ({ action, completion }: Operation) =>
  action === 'read' && completion.type === 'ok' ? completion.output : undefined;

export const hasValue = (read: Operation): boolean => (valueRead(read) ?? null) !== null;

/** Neither a rate limit nor a broken connection is an answer of the cache. */
export const isServerError = ({ completion }: Operation): boolean => hasStatus(completion, '5xx');

/** Of a read that was not served. */
export const outcomeOf = (read: Operation): string =>
  isOk(read) ? 'returned no value' : `failed (${errorOf(read.completion)})`;

export const firstAtEachNode = (reads: readonly Operation[]): ReadonlyMap<NodeId, Operation> =>
  new Map(reads.toReversed().map((read) => [read.node, read]));
