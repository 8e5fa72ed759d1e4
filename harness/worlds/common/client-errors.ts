/** A driver throws where nothing can catch it if a connection breaks and has no listener for `error`. That must not end the command. */
import { clientErrorNote } from '../../core/faults/malfunction.ts';
import { truncate } from '../../core/measure/format.ts';
import { type Nanos, unknownNode } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import { errorMessage, messageWithPlace } from '../../core/util/errors.ts';

const maxMessageLength = 500;

/** Returns a function that notes the first such error in the history. The run goes on, so that its faults are healed. */
export function noteClientErrors(
  { target, recorder }: Pick<WorldOptions, 'target' | 'recorder'>,
  now: () => Nanos,
  mask: (text: string) => string,
): (error: unknown) => void {
  let isNoted = false;
  return (error) => {
    if (isNoted) return;
    isNoted = true;
    // The stack of a socket's error is that of the simulator.
    const text = 'syscall' in Object(error) ? errorMessage(error) : messageWithPlace(error);
    const message = truncate(mask(text.replace(/\.$/, '')), maxMessageLength);
    const data = `the client of \`${target.name}\` threw an error that nothing caught (${message})`;
    recorder.event({ at: now(), node: unknownNode, kind: 'note', name: clientErrorNote, data });
  };
}
