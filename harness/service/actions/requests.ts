/** Generates the requests of actions and the steps of flows, and repeats those of idempotent actions as real callers do. */
import type { Generator, Step } from '../../core/generators/generator.ts';
import { applyUpdate, mix, stagger } from '../../core/generators/generators.ts';
import { hasErrorKind } from '../../core/measure/outcomes.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Completion, Invocation, Nanos } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import { toJson } from '../json.ts';
import { mistake } from '../mistakes.ts';
import { describeThrown } from '../thrown.ts';
import type { ResolvedAction } from './action.ts';
import { nextStep } from './steps.ts';

type Actions = ReadonlyMap<string, ResolvedAction>;

/** The pauses before the retries of a request. The last one outlasts a short outage. */
const backoff: readonly Nanos[] = [milliseconds(100), milliseconds(700), seconds(3)];

/** The load: new requests at `rate` per second, plus their repeats and their later steps. */
export function requests(actions: Actions, rate: number): Generator {
  const starts = [...actions].filter(([, { step }]) => !step?.earlier.length);
  const fresh = mix(...starts.map(([name, action]) => [action.weight ?? 1, numbered(name, action, 0)] as const));
  const load = stagger(rate, fresh);
  const isIdempotent = ({ action }: Invocation): boolean => actions.get(action)?.idempotent === true;
  const hasFlows = starts.length < actions.size;
  return repeating(hasFlows ? continuing(load, actions, [], new Set()) : load, isIdempotent, [], new Map());
}

/** How the keys of an action begin. The steps of a flow share their keys, so they must be counted together. */
export const keyPrefixOf = (name: string, action: ResolvedAction | undefined): string =>
  `${action?.step?.flow ?? name}-`;

/** The request with this number. A later step of a flow still lacks its outputs: see `afterEarlierSteps`. */
export function requestOf(name: string, action: ResolvedAction, index: number, random: Random): Invocation {
  const key = `${keyPrefixOf(name, action)}${index}`;
  const owner = action.step === undefined ? `the action \`${name}\`` : `the flow \`${action.step.flow}\``;
  let input: unknown;
  try {
    input = action.input?.({ random, index });
  } catch (error) {
    throw mistake(`The \`input\` of ${owner} threw ${describeThrown(error)}.`, 'Fix the function.');
  }
  if (input instanceof Promise) {
    throw mistake(`The \`input\` of ${owner} is async.`, 'Send requests in `run` or in `setup` instead.');
  }
  return {
    action: name,
    key,
    input: toJson(action.step === undefined ? input : { input: input ?? null, outputs: {} }),
  };
}

/** Whether a caller would try again: it does not know the outcome, or it never reached the service. */
export const isWorthRetrying = (completion: Completion): boolean =>
  completion.type === 'info' || hasErrorKind(completion, 'unreachable');

const numbered = (name: string, action: ResolvedAction, index: number): Generator => ({
  next: ({ random }) => ({
    kind: 'invoke',
    invocation: requestOf(name, action, index, random),
    next: numbered(name, action, index + 1),
  }),
});

const identityOf = ({ action, key }: Invocation): string => `${action} ${key}`;

/** Starts each step of a flow when the one before it is first accepted. A flow ends at a step that never is. */
function continuing(
  inner: Generator,
  actions: Actions,
  due: readonly Invocation[],
  accepted: ReadonlySet<string>,
): Generator {
  return {
    next(context): Step {
      const [invocation, ...rest] = due;
      if (invocation !== undefined)
        return { kind: 'invoke', invocation, next: continuing(inner, actions, rest, accepted) };
      const step = inner.next(context);
      return step.kind === 'done' ? step : { ...step, next: continuing(step.next, actions, due, accepted) };
    },
    update(event) {
      const { invocation, completion } = event;
      const load = applyUpdate(inner, event);
      const isNew = completion.type === 'ok' && !accepted.has(identityOf(invocation));
      const next = isNew ? nextStep(actions, invocation, completion.output) : undefined;
      if (next === undefined) return continuing(load, actions, due, accepted);
      const isRepeated = actions.get(invocation.action)?.idempotent === true;
      return continuing(
        load,
        actions,
        [...due, next],
        isRepeated ? new Set(accepted).add(identityOf(invocation)) : accepted,
      );
    },
  };
}

interface Repeat {
  readonly invocation: Invocation;
  readonly at: Nanos;
}

/** @param retries how often each request has been retried */
function repeating(
  inner: Generator,
  isIdempotent: (invocation: Invocation) => boolean,
  planned: readonly Repeat[],
  retries: ReadonlyMap<string, number>,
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
      const count = retries.get(identityOf(invocation)) ?? 0;
      const pause = isIdempotent(invocation) && isWorthRetrying(completion) ? backoff[count] : undefined;
      if (pause === undefined) return repeating(next, isIdempotent, planned, retries);
      const retry = { invocation, at: at + pause };
      return repeating(
        next,
        isIdempotent,
        [...planned, retry],
        new Map(retries).set(identityOf(invocation), count + 1),
      );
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
