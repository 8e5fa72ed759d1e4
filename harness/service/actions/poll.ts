import type { Generator, Step } from '../../core/generators/generator.ts';
import { nothing } from '../../core/generators/generators.ts';
import type { Completion, Invocation, Nanos } from '../../core/model/types.ts';

export interface Polling {
  /** The pause between the end of one attempt and the start of the next. */
  readonly pause: Nanos;
  /** The last attempt is the first one that starts this long after the first. Default: no limit. */
  readonly within?: Nanos;
  isDone(completion: Completion): boolean;
}

/** Repeats an operation, one attempt at a time, until it is done or the time is up. */
export const poll = (invocation: Invocation, polling: Polling): Generator => ({
  next: (context) =>
    waiting(invocation, polling, context.now, context.now + (polling.within ?? Number.POSITIVE_INFINITY)).next(context),
});

function waiting(invocation: Invocation, polling: Polling, notBefore: Nanos, deadline: Nanos): Generator {
  return {
    next({ now }): Step {
      if (now < notBefore) return { kind: 'wait', until: notBefore, next: this };
      // A copy, so that its identity tells this attempt's completion from all others.
      const attempt = { ...invocation };
      const inFlight: Generator = {
        next: () => ({ kind: 'wait', next: inFlight }),
        update({ invocation: completed, completion, at }) {
          if (completed !== attempt) return inFlight;
          if (polling.isDone(completion) || now >= deadline) return nothing;
          return waiting(invocation, polling, Math.min(at + polling.pause, deadline), deadline);
        },
      };
      return { kind: 'invoke', invocation: attempt, next: inFlight };
    },
  };
}
