import type { StubExchange } from '../../../harness/core/measure/stub-traffic.ts';
import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { requestsTo } from '../parts/dependency.ts';
import { namesIn } from '../parts/keys.ts';
import type { Promises } from './options.ts';

/** A request with a value is a write. */
export const loadsOf = (history: History, { dependency }: Promises, since: Nanos = 0): StubExchange[] =>
  requestsTo(history, dependency, since).filter(({ path, text }) => namesIn('value', path + text).length === 0);

/** Null if the answer had none of our values, and undefined without an answer. */
export const valueRead = ({ action, completion }: Operation) =>
  action === 'read' && completion.type === 'ok' ? completion.output : undefined;
