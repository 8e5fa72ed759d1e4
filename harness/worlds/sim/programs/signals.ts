/** The names that Docker takes for a stop signal. */
import { constants } from 'node:os';

const realTime = { RTMIN: 34, RTMAX: 64 };

/** Takes a number, or a name such as `SIGTERM`, `term` or `SIGRTMIN+3`. Undefined if there is no such signal. */
export function signalNumber(given: string): number | undefined {
  const name = given.toUpperCase().replace(/^SIG/, '');
  const [, base, offset = 0] = /^(RTMIN(?!-)|RTMAX(?!\+))([+-]\d+)?$/.exec(name) ?? [];
  const number =
    base === undefined
      ? Number(given) || constants.signals[`SIG${name}` as NodeJS.Signals]
      : realTime[base as keyof typeof realTime] + Number(offset);
  return number >= 1 && number <= realTime.RTMAX ? number : undefined;
}
