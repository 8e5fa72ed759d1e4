/**
 * Simulated clients take no time, so a call can start in the nanosecond in which the last one returned. Checkers that get only
 * times, such as porcupine-ts, would take the two for concurrent. The call is therefore dated a nanosecond later.
 */
import type { Nanos } from '../model/types.ts';
import type { Recorder } from './history.ts';

export function withDistinctTimes(inner: Recorder): Recorder {
  if (inner.header.world !== 'sim') return inner;
  let lastCall: Nanos = 0;
  let lastReturn: Nanos = -1;
  return {
    ...inner,
    invoke(invocation, process, node, at, phase, due) {
      lastCall = Math.max(at, lastReturn + 1);
      return inner.invoke(invocation, process, node, lastCall, phase, due);
    },
    complete(index, completion, at) {
      lastReturn = Math.max(at, lastCall);
      inner.complete(index, completion, lastReturn);
    },
  };
}
