/**
 * What a client of somebody's own does wrong by itself: it throws where it should have completed the operation, or completes it with
 * what is no completion. No verdict on the target can come of that, so it ends the run and is told with its stack.
 */

import type { Connection } from '../core/model/target.ts';
import type { Invocation } from '../core/model/types.ts';
import { HarnessError, wordsOf } from '../core/util/errors.ts';

/** Frames of the stack that are shown: those of the client come first. */
const frames = 6;

export function clientError(error: unknown, { action, key }: Invocation): HarnessError {
  if (error instanceof HarnessError) return error;
  const stack = error instanceof Error ? (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line)) : [];
  const name = error instanceof Error ? `${error.name}: ` : '';
  return new HarnessError({
    code: 'broken',
    message: `The client threw at \`${action}${key === undefined ? '' : ` ${key}`}\`: ${name}${wordsOf(error)}.`,
    hint: `Correct the client; what it cannot know it completes as \`info\`.\n${stack.slice(0, frames).join('\n')}`.trimEnd(),
    cause: error,
  });
}

/** @throws HarnessError where a client gave something else: the types that say so are not there at run time. */
export function assertCompletion(given: unknown, { action }: Invocation): void {
  const { type, output, error } = (given ?? {}) as { readonly [Field in 'type' | 'output' | 'error']?: unknown };
  if (type === 'ok' ? output !== undefined : (type === 'fail' || type === 'info') && typeof error === 'string') return;
  throw new HarnessError({
    code: 'broken',
    message: `The client completed \`${action}\` with \`${JSON.stringify(given)}\`, which is no completion.`,
    hint: "Complete it with `{ type: 'ok', output }`, where null stands for nothing, or with `{ type: 'fail' or 'info', error }`.",
  });
}

/** Of an `invoke` that answers by its return value, as an async function of somebody who overlooked `done` does. */
export function assertNotReturned(given: unknown, { action }: Invocation): void {
  if (typeof given !== 'object' || given === null || !('type' in given)) return;
  throw new HarnessError({
    code: 'broken',
    message: `The client returned what \`${action}\` came to, and nobody hears that.`,
    hint: 'Call `done` with it, or write the client with `promisedClient(async (invocation) => …)`.',
  });
}

/** The same connection, whose client is heard when it throws at what it is called back with. */
export function guardedConnection(connection: Connection, broke: (error: unknown) => void): Connection {
  const guarded =
    <T extends readonly unknown[]>(action: (...given: T) => void) =>
    (...given: T): void => {
      try {
        action(...given);
      } catch (error) {
        broke(error);
      }
    };
  return {
    ...connection,
    after: (delay, action) => connection.after(delay, guarded(action)),
    request: (node, body, timeout, done) => connection.request(node, body, timeout, guarded(done)),
  };
}
