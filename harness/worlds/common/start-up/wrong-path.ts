/** Notices that a node answers 404 to the path of `health` or `inspect`, as after `pitchpole new`. */
import { seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import { Refusal, UnknownPath } from '#harness/core/util/errors';
import type { StartUp } from './model.ts';

/** A server may answer so while it loads its application. That takes little simulated time, but may take minutes of real time. */
const simulatedPatience = seconds(15);

/**
 * Returns a function that takes the error of each attempt, and tells the user at the first such answer.
 *
 * @throws Refusal in the simulator, if the answer stays
 */
export function createPathCheck({ clock, progress }: StartUp, key: 'health' | 'inspect'): (error: unknown) => void {
  const hint = `Change \`${key}\` in the config to a path that the service has.`;
  let since: Nanos | undefined;
  let hasTold = false;
  return (error) => {
    since = error instanceof UnknownPath ? (since ?? clock.now()) : undefined;
    if (since === undefined) return;
    const problem = `${(error as Error).message}.`;
    if (!hasTold) progress?.(`${problem} Unless the service is still starting: ${hint}`);
    hasTold = true;
    if (clock.isSimulated && clock.now() - since >= simulatedPatience) throw new Refusal(problem, hint);
  };
}
