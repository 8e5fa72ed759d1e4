/**
 * Jepsen's own histories of logs (`jepsen.tests.kafka`), whose operations are lists of steps, `[:send key message]` and `[:poll]`,
 * as the sends and polls that our checker knows.
 *
 * Who subscribes is assigned its logs by the system, at any time. So nothing is claimed from one of its polls to
 * the next, as Jepsen has it.
 */
import type { Json, Operation } from '../../harness/core/model/types.ts';
import { list } from '../models/model-adapter.ts';

const isStep = (step: Json): boolean => Array.isArray(step) && (step[0] === 'send' || step[0] === 'poll');

/** Whether an operation is one of Jepsen's. */
export const isJepsens = ({ input }: Operation): boolean => list(input).length > 0 && list(input).every(isStep);

export function inSendsAndPolls(given: readonly Operation[]): readonly Operation[] {
  if (!given.some(isJepsens)) return given;
  const isSubscribed = given.some(({ action }) => action === 'subscribe');
  let fresh = given.reduce((most, { process }) => Math.max(most, process), 0) + 1;
  return given.flatMap((operation): Operation[] => {
    const { action, input, completion } = operation;
    if (action === 'assign') return [{ ...operation, completion: { type: 'ok', output: {} } }];
    if (!isJepsens(operation)) return [];
    const told = completion.type === 'ok' ? list(completion.output) : [];
    const sends = list(input).flatMap((step, at) =>
      list(step)[0] === 'send' ? [sendOf(operation, step, told[at])] : [],
    );
    if (sends.length === list(input).length) return sends;
    const polled = completion.type === 'ok' ? ({ type: 'ok', output: messagesOf(told) } as const) : completion;
    const process = isSubscribed ? fresh++ : operation.process;
    return [...sends, { ...operation, process, action: 'poll', input: null, completion: polled }];
  });
}

/** `[:send key message]`, of which came `[:send key [offset message]]`. */
function sendOf(operation: Operation, step: Json, told: Json = null): Operation {
  const [, key = null, input = null] = list(step);
  const offset = list(list(told)[2] ?? null)[0] ?? null;
  const { completion } = operation;
  const unsure = completion.type === 'ok' ? ({ type: 'info', error: 'its offset is not known' } as const) : completion;
  return {
    ...operation,
    action: 'send',
    key: typeof key === 'string' ? key : JSON.stringify(key),
    input,
    completion: completion.type === 'ok' && offset !== null ? { type: 'ok', output: offset } : unsure,
  };
}

/** What all polls of one operation brought, one after the other. */
function messagesOf(told: readonly Json[]): Json {
  const messages: Record<string, readonly Json[]> = {};
  for (const step of told) {
    const [verb, polled = null] = list(step);
    if (verb !== 'poll' || typeof polled !== 'object' || polled === null) continue;
    for (const [key, pairs] of Object.entries(polled))
      messages[key] = [...(messages[key] ?? []), ...list(pairs as Json)];
  }
  return messages;
}
