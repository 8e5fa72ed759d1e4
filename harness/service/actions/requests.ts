/** Generates the requests of actions, and repeats those of idempotent actions as real callers do. */
import type { Generator, Step } from '../../core/generators/generator.ts';
import { applyUpdate, mix, stagger } from '../../core/generators/generators.ts';
import { hasErrorKind } from '../../core/measure/outcomes.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Completion, Invocation, Nanos } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import { toJson } from '../json.ts';
import { mistake } from '../mistakes.ts';
import { describeThrown } from '../thrown.ts';
import type { Action } from './action.ts';

/** The pauses before the retries of a request. The last one outlasts a short outage. */
const backoff: readonly Nanos[] = [milliseconds(100), milliseconds(700), seconds(3)];

/** The load: new requests at `rate` per second, plus their repeats. */
export function requests(actions: ReadonlyMap<string, Action>, rate: number): Generator {
  const fresh = mix(...[...actions].map(([name, action]) => [action.weight ?? 1, numbered(name, action, 0)] as const));
  return repeating(stagger(rate, fresh), ({ action }) => actions.get(action)?.idempotent === true, [], new Map());
}

/** The request with this number. Its key is unique in the run. */
export function requestOf(name: string, action: Action, index: number, random: Random): Invocation {
  const key = `${name}-${index}`;
  let input: unknown;
  try {
    input = action.input?.({ random, index });
  } catch (error) {
    throw mistake(`The \`input\` of the action \`${name}\` threw ${describeThrown(error)}.`, 'Fix the function.');
  }
  if (input instanceof Promise) {
    throw mistake(`The \`input\` of the action \`${name}\` is async.`, 'Send requests in `run` or in `setup` instead.');
  }
  return { action: name, key, input: toJson(input) };
}

/** Whether a caller would try again: it does not know the outcome, or it never reached the service. */
export const isWorthRetrying = (completion: Completion): boolean =>
  completion.type === 'info' || hasErrorKind(completion, 'unreachable');

const numbered = (name: string, action: Action, index: number): Generator => ({
  next: ({ random }) => ({
    kind: 'invoke',
    invocation: requestOf(name, action, index, random),
    next: numbered(name, action, index + 1),
  }),
});

interface Repeat {
  readonly invocation: Invocation;
  readonly at: Nanos;
}

/** @param retries how often each key has been retried */
function repeating(
  inner: Generator,
  isIdempotent: (invocation: Invocation) => boolean,
  planned: readonly Repeat[],
  retries: ReadonlyMap<string | undefined, number>,
): Generator {
  return {
    next(context): Step {
      const { now, random } = context;
      const due = planned.find(({ at }) => at <= now);
      if (due !== undefined) {
        const rest = planned.filter((repeat) => repeat !== due);
        return { kind: 'invoke', invocation: due.invocation, next: repeating(inner, isIdempotent, rest, retries) };
      }
      const step = inner.next(context);
      if (step.kind === 'done') return step;
      if (step.kind === 'wait') {
        const until = planned.reduce(
          (soonest, { at }) => Math.min(soonest, at),
          step.until ?? Number.POSITIVE_INFINITY,
        );
        return { ...step, until, next: repeating(step.next, isIdempotent, planned, retries) };
      }
      const { invocation } = step;
      const repeats = isIdempotent(invocation)
        ? drawDelays(random).map((delay) => ({ invocation, at: now + delay }))
        : [];
      return { ...step, next: repeating(step.next, isIdempotent, [...planned, ...repeats], retries) };
    },
    update(event) {
      const { invocation, completion, at } = event;
      const next = applyUpdate(inner, event);
      const count = retries.get(invocation.key) ?? 0;
      const pause = isIdempotent(invocation) && isWorthRetrying(completion) ? backoff[count] : undefined;
      if (pause === undefined) return repeating(next, isIdempotent, planned, retries);
      const retry = { invocation, at: at + pause };
      return repeating(next, isIdempotent, [...planned, retry], new Map(retries).set(invocation.key, count + 1));
    },
  };
}

/** When a request is repeated although nothing went wrong: a double click, a hedged request, or a late redelivery. */
function drawDelays(random: Random): readonly Nanos[] {
  const draw = random.unit();
  if (draw < 0.3) return [0];
  if (draw < 0.45) return [random.int(0, milliseconds(20))];
  return draw < 0.55 ? [random.int(milliseconds(100), seconds(2))] : [];
}
