/**
 * Detects bugs in a user's client: it throws, or it completes an operation with an invalid value. These say nothing about
 * the target, so they abort the run with an error.
 */

import type { Connection } from '../../core/model/target.ts';
import type { Invocation } from '../../core/model/types.ts';
import { errorMessage, HarnessError } from '../../core/util/errors.ts';
import { framesOf } from '../../core/util/stack.ts';

/** The number of stack frames to show. The client's own come first. */
const shownFrames = 6;

export function clientError(error: unknown, { action, key }: Invocation): HarnessError {
  if (error instanceof HarnessError) return error;
  const name = error instanceof Error ? `${error.name}: ` : '';
  return new HarnessError({
    code: 'broken',
    message: `The client threw during \`${action}${key === undefined ? '' : ` ${key}`}\`: ${name}${errorMessage(error)}.`,
    hint: `Fix the client. If an outcome is unknown, complete the operation as \`info\`.\n${framesOf(error).slice(0, shownFrames).join('\n')}`.trimEnd(),
    cause: error,
  });
}

/** @throws HarnessError if the value is not a completion. User code may not have been type-checked. */
export function assertCompletion(given: unknown, { action }: Invocation): void {
  const { type, output, error } = (given ?? {}) as { readonly [Field in 'type' | 'output' | 'error']?: unknown };
  if (type === 'ok' ? output !== undefined : (type === 'fail' || type === 'info') && typeof error === 'string') return;
  throw new HarnessError({
    code: 'broken',
    message: `The client completed \`${action}\` with \`${JSON.stringify(given)}\`, which is not a valid completion.`,
    hint: "Use `{ type: 'ok', output }` (with null for no output), `{ type: 'fail', error }` or `{ type: 'info', error }`.",
  });
}

/** @throws HarnessError if `invoke` returned its completion instead of passing it to `done`. */
export function assertNotReturned(given: unknown, { action }: Invocation): void {
  if (typeof given !== 'object' || given === null || !('type' in given)) return;
  throw new HarnessError({
    code: 'broken',
    message: `The client returned the completion of \`${action}\`, but the return value of \`invoke\` is ignored.`,
    hint: 'Pass the completion to `done`, or write the client with `promisedClient(async (invocation) => …)`.',
  });
}

/** Wraps a connection so that exceptions from the client's callbacks go to `onError`. */
export function guardedConnection(connection: Connection, onError: (error: unknown) => void): Connection {
  const guarded =
    <T extends readonly unknown[]>(action: (...given: T) => void) =>
    (...given: T): void => {
      try {
        action(...given);
      } catch (error) {
        onError(error);
      }
    };
  return {
    ...connection,
    after: (delay, action) => connection.after(delay, guarded(action)),
    request: (node, body, timeout, done) => connection.request(node, body, timeout, guarded(done)),
  };
}
