/** The steps that a retry, a breaker and a bulkhead share. Each allows for the other two on the same endpoint. */
import { z } from 'zod';
import { formatDuration } from '#harness/core/measure/format';
import type { StubOutcome } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Invocation, JsonObject, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { ContractService } from '#harness/service/contracts/contract';
import { isRateLimited } from '../completions.ts';
import type { Call, Given, Need, ScenarioDefinition } from '../definition.ts';
import { type Dependency, degrade, nameOf, promisesOf, requestsTo, tryThrough } from '../dependency/dependency.ts';
import { createNames, keysOf } from '../dependency/keys.ts';
import { isServerError } from '../dependency/statuses.ts';
import { tryOut } from '../try-out.ts';
import { type Burst, burstsOf, callsOf, type GuardedCall, rateLimited, slackOf, wentThrough } from './calls.ts';
import { attemptsPerCall, notingUnfinished } from './waiting.ts';

/** For a service to which only some server errors are failures. */
export const singleStatuses = ['500', '502', '503', '504'] as const;

/** Whether these kinds of failure include the outcome of a request as a server error. */
export const includesStatus = (kinds: readonly string[], outcome: StubOutcome | undefined): boolean =>
  isServerError(outcome) && (kinds.includes('5xx') || kinds.includes(String(outcome)));

/**
 * Says how to promise less, if `'5xx'` has made a service fail. It starts with a space, or is empty.
 *
 * @param ignored the outcomes that the service did not treat as failures
 */
export function narrowerListHint(
  promise: string,
  kinds: readonly string[],
  ignored: readonly (StubOutcome | undefined)[],
): string {
  const statuses = singleStatuses.filter((status) => !ignored.includes(Number(status)));
  if (!kinds.includes('5xx') || statuses.length === 0 || statuses.length === singleStatuses.length) return '';
  const narrower = kinds.flatMap((kind) => (kind === '5xx' ? statuses : kind)).map((kind) => `'${kind}'`);
  return ` '5xx' stands for 500, 502, 503 and 504. If only some count, list those, as in \`${promise}: [${narrower.join(', ')}]\`.`;
}

export const failureKinds = z
  .array(z.enum(['5xx', 'disconnect', 'timeout', ...singleStatuses]))
  .min(1)
  .describe("a list with one or more of '5xx', 'disconnect' and 'timeout', or of '500', '502', '503' and '504'");

/** As options of the nemesis `dependency`. */
export const failures = {
  '5xx': { status: 503 },
  '500': { status: 500 },
  '502': { status: 502 },
  '503': { status: 503 },
  '504': { status: 504 },
  disconnect: { failure: 'close-reply' },
  'HTTP 429': { status: 429 },
  'HTTP 400': { status: 400 },
  timeout: { failure: 'hang-reply' },
} as const;

interface Breaker {
  readonly resetTimeout: Nanos;
  readonly maxResetTimeout?: Nanos | undefined;
  readonly trials?: number | undefined;
  readonly rampsUp?: boolean | undefined;
}

export const breakerOf = (service: ContractService): Breaker | undefined => promisesOf(service, 'circuit-breaker');

export const untilHalfOpen = ({ resetTimeout, maxResetTimeout = resetTimeout }: Breaker): Nanos =>
  1.25 * maxResetTimeout;

/** After this many successes in a row, a circuit counts as closed. */
export const successesToClose = ({ trials = 0 }: Breaker): number => Math.max(20, trials);

/** Whether one of these contracts guards the service too. */
export const hasAny = (service: ContractService, ...mechanisms: readonly string[]): boolean =>
  mechanisms.some((mechanism) => promisesOf(service, mechanism) !== undefined);

export const manyCalls: Need<unknown> = {
  text: 'a service without `rateLimit`, because it sends many calls',
  isMet: ({ service }) => !hasAny(service, 'rate-limit'),
};

/** The answer for each attempt of a call, if the service has retries. */
export const forEachAttempt = (service: ContractService, answer: JsonObject): JsonObject[] =>
  Array(attemptsPerCall(service)).fill(answer);

const arrivals = { requests: 200, within: seconds(3) };

/** How long the requests of that many concurrent calls may take to reach the dependency. */
export const arrivalTimeOf = (count: number): Nanos => Math.ceil(count / arrivals.requests) * arrivals.within;

export interface Caller extends StepControls {
  /** Whether the service passes `key` on to the dependency. If not, calls that overlap may get each other's answers. */
  readonly passesKeys: boolean;
  call(): Promise<GuardedCall>;
  /** Sends a call whose requests get these answers in turn. With `cancelAfterMs`, that is `callAndCancel`. */
  meet(answers: readonly JsonObject[], cancelAfterMs?: number): Promise<GuardedCall>;
  /** Sends calls at once. */
  volley(count: number): Promise<unknown>;
  callOther(): Promise<Operation>;
  /** Sees `callOther` work without faults. */
  tryOther(): Promise<void>;
  during<Result>(failure: JsonObject, act: () => Promise<Result>): Promise<Result>;
  /** Sends calls at once, and holds their requests until `expected` have arrived and `meanwhile` has ended. */
  hold(count: number, expected: number, meanwhile?: () => Promise<unknown>): Promise<Burst>;
  /** Calls until that many in a row go through, and any circuit is closed. */
  recover(successes?: number): Promise<void>;
  /** The same, but resolves to false instead of giving up. */
  tryToRecover(successes?: number): Promise<boolean>;
  /** Sleeps at least that long, and longer on a busy host. */
  pause(duration: Nanos): Promise<void>;
  /** Shuffles them if the run is varied. */
  inAnyOrder<Item>(items: readonly Item[]): readonly Item[];
}

interface GuardedScenario<Promises> extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  duration(given: Given<Promises>): Nanos;
  readonly shows?: readonly string[];
  steps(caller: Caller, given: Given<Promises>): Promise<string>;
}

export const scenario = <Promises extends { readonly dependency: Dependency }>({
  duration,
  shows = [],
  steps,
  ...texts
}: GuardedScenario<Promises>): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: (given) => ({
    duration: duration(given),
    nemeses: ['dependency'],
    shows,
    ...(hasAny(given.service, 'rate-limit') && { adapt: namingRateLimits }),
    steps: async (controls) => steps(await startCalling(controls, given), given),
  }),
});

/** Sees a call go through without faults. */
export async function startCalling(
  controls: StepControls,
  { promises: { dependency }, service, has, timeout }: Given<{ readonly dependency: Dependency }>,
): Promise<Caller> {
  const newKey = createNames('key');
  const target = { dependency, breaker: breakerOf(service), newKey, passesKeys: false };
  await tryThrough(controls, dependency, (attempt) => invocation(controls, 'call', `first${attempt}`));
  if (has('callAndCancel')) {
    // With this much time it succeeds, which shows that its later errors are no mistake in the config.
    await tryOut(controls, () => ({
      ...invocation(controls, 'callAndCancel', newKey()),
      input: Math.floor(timeout / 2e6),
    }));
  }
  for (let left = 4; left > 0; left--) {
    const call = await callerOf(controls, target).call();
    const passesKeys = call.requests.flatMap(keysOf).includes(call.key ?? '');
    if (wentThrough(call)) return callerOf(controls, { ...target, passesKeys });
  }
  return controls.giveUp(
    `without faults, a call must succeed with exactly one request to ${nameOf(dependency)}: name a route in \`dependency\`, and use \`key\` to avoid a cache`,
  );
}

/** Each node may have a guard of its own, so only one is called. */
const invocation = ({ clientNodes }: StepControls, action: string, key: string): Invocation => ({
  action,
  key,
  input: null,
  node: clientNodes[0] as NodeId,
});

const namingRateLimits =
  (call: Call): Call =>
  async (invoked) => {
    const completion = await call(invoked);
    return isRateLimited(completion) ? { type: 'fail', error: rateLimited } : completion;
  };

interface Endpoint extends Pick<Caller, 'passesKeys'> {
  readonly dependency: Dependency;
  readonly breaker: Breaker | undefined;
  newKey(): string;
}

function callerOf(controls: StepControls, { dependency, breaker, newKey, passesKeys }: Endpoint): Caller {
  const { soFar, now, sleep, within, giveUp } = controls;
  const send = notingUnfinished(controls, dependency);
  const next = (action: string): Invocation => invocation(controls, action, newKey());
  const volley: Caller['volley'] = (length) => Promise.all(Array.from({ length }, () => send(next('call'))));
  const perform = async (invoked: Invocation): Promise<GuardedCall> => {
    const operation = await send(invoked);
    const requests = requestsTo(soFar(), dependency, operation.calledAt).filter(
      (request) => !passesKeys || keysOf(request).every((key) => key === invoked.key),
    );
    return { ...operation, isAlone: true, isKeyed: passesKeys, requests };
  };
  const call: Caller['call'] = () => perform(next('call'));
  const during: Caller['during'] = async (failure, act) => {
    const fault = await degrade(controls, dependency, failure);
    const result = await act();
    await fault.heal();
    return result;
  };
  const reset = breaker?.maxResetTimeout ?? breaker?.resetTimeout ?? 0;
  const recoveryTime = seconds(5) + 3 * reset;
  const tryToRecover: Caller['tryToRecover'] = async (successes = 1) => {
    const needed = Math.max(successes, breaker === undefined ? 0 : successesToClose(breaker));
    const hasRecovered = await within(recoveryTime, async () => {
      let inRow = 0;
      while (inRow < needed) {
        const latest = await call();
        if (!wentThrough(latest)) break;
        inRow++;
      }
      if (inRow < needed) await sleep(milliseconds(100) + 1.25 * reset);
      return inRow === needed;
    });
    return hasRecovered === true;
  };
  return {
    ...controls,
    passesKeys,
    call,
    meet(answers, cancelAfterMs) {
      const invoked = cancelAfterMs === undefined ? next('call') : { ...next('callAndCancel'), input: cancelAfterMs };
      if (answers.length === 0) return perform(invoked);
      return during({ answers: [...answers], ...(passesKeys && { contains: invoked.key ?? '' }) }, () =>
        perform(invoked),
      );
    },
    volley,
    during,
    inAnyOrder: (items) => controls.random.shuffle(items),
    callOther: () => send(next('callOther')),
    async tryOther() {
      for (let round = 0; round < 2; round++) await tryOut(controls, () => next('callOther'));
    },
    pause: (duration) => sleep(duration + slackOf(soFar(), now(), now())),
    async hold(count, expected, meanwhile) {
      const { since, heal } = await degrade(controls, dependency, { failure: 'hang' });
      const answers = volley(count);
      await within(arrivalTimeOf(expected), () => requestsTo(soFar(), dependency, since).length >= expected);
      await meanwhile?.();
      await heal();
      await answers;
      return burstsOf(soFar(), callsOf(soFar(), dependency)).at(-1) as Burst;
    },
    tryToRecover,
    async recover(successes) {
      const hasRecovered = await tryToRecover(successes);
      if (!hasRecovered) giveUp(`the calls did not go through again within ${formatDuration(recoveryTime)}`);
    },
  };
}
