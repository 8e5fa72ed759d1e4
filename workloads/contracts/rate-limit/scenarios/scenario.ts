/** What all rate-limit scenarios share: bursts that are sized from the limit. */

import { isRejected, limitedError } from '#checkers/traffic/admission';
import { formatCount } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { commonestError } from '#harness/core/measure/serving';
import { seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Invocation, NodeId, Operation } from '#harness/core/model/types';
import { isRateLimited, wasDeclined } from '../../parts/completions.ts';
import type { Call, Given, Need, ScenarioDefinition } from '../../parts/definition.ts';
import { isOk } from '../../parts/history.ts';
import { tryOut } from '../../parts/try-out.ts';
import type { Promises } from '../options.ts';
import { type Bounds, boundsOf } from '../rules/bounds.ts';
import { isAdmitted } from '../rules/counters.ts';

export interface Limiter extends StepControls, Bounds {
  readonly promises: Promises;
  /** Sends requests at once, to the nodes in turn. Default: to all that share a limit. A high count is bundled with `consume`. */
  volley(user: string, count: number, nodes?: readonly NodeId[]): Promise<readonly Operation[]>;
  /** Sends volleys until a request is rejected, or several times the limit. */
  flood(user: string, nodes?: readonly NodeId[]): Promise<readonly Operation[]>;
  /** The same, but gives up without a rejection. Returns how many were admitted. */
  exhaust(user: string, nodes?: readonly NodeId[]): Promise<number>;
}

interface LimiterScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** Its usual length, in windows or refills of the bucket. */
  readonly periods: number;
  readonly nemeses?: readonly string[];
  steps(limiter: Limiter): Promise<string>;
}

export const scenario = ({
  periods,
  nemeses = [],
  steps,
  needs = [],
  ...texts
}: LimiterScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  needs: [...needs, reachableLimit, shortPeriod],
  plan: (given) => ({
    duration: seconds(1) + periods * boundsOf(given.promises).period,
    nemeses,
    adapt: namingDecisions,
    needsAnswer: ({ node }, { nodes }) => !nodes.includes(node),
    async steps(controls) {
      const proof = await steps(await prepareLimiter(controls, given));
      const { operations } = controls.soFar();
      return `${proof} (in all: ${formatCount(operations.filter(isAdmitted).length)} admitted, ${formatCount(operations.filter(isRejected).length)} rejected)`;
    },
  }),
});

/** What single requests can use up on a small host: that many in a burst, or more at a pace that outruns the refill. */
const reach = { burst: 1000, total: 20_000, perSecond: 500 };

export const reachableLimit: Need<Promises> = {
  text: `a limit within reach (${formatCount(reach.total)} at ${reach.perSecond} per second, or any with \`consume\`)`,
  isMet({ promises, has }) {
    const { capacity } = boundsOf(promises);
    const perSecond = promises.limit / (promises.per / seconds(1));
    return has('consume') || capacity <= reach.burst || (capacity <= reach.total && perSecond <= reach.perSecond);
  },
};

const longestPeriod = seconds(60);

const shortPeriod: Need<Promises> = {
  text: 'a refill within a minute',
  isForRealTime: true,
  isMet: ({ promises }) => boundsOf(promises).period <= longestPeriod,
};

export const waitsForRefill = ({ skipsIdleTime }: StepControls, given: Given<Promises>): boolean =>
  skipsIdleTime || shortPeriod.isMet(given);

export const hasTimedOut = ({ completion }: Operation): boolean => hasErrorKind(completion, 'timeout');

/** Only a clear rejection counts as one. Any other error may have come after the request was counted. */
export const namingDecisions =
  (call: Call): Call =>
  async (invocation) => {
    const completion = await call(invocation);
    if (invocation.action !== 'request' && invocation.action !== 'consume') return completion;
    if (completion.type === 'ok') return { ...completion, output: 'admitted' };
    if (!isRateLimited(completion) && !wasDeclined(completion)) return completion;
    return { type: 'fail', error: limitedError };
  };

/** More could overflow a listen queue. */
const mostAtOnce = 48;

/** Sees each operation succeed. */
export async function prepareLimiter(controls: StepControls, given: Given<Promises>): Promise<Limiter> {
  const limiter = limiterOf(controls, given);
  const refillTime = controls.skipsIdleTime ? limiter.recovery : Math.min(limiter.recovery, 3 * longestPeriod);
  // A new bucket may start empty.
  const first = await limiter.volley('first', 1);
  if (first.some(isRejected)) await controls.sleep(refillTime);
  if (!controls.soFar().operations.some(isAdmitted)) {
    await tryOut(controls, () => ({ action: 'request', key: 'first', input: null }));
  }
  for (const action of ['consume', 'remaining', 'reset'].filter(given.has)) {
    await tryDecision(controls, { action, key: 'first', input: action === 'consume' ? 1 : null });
  }
  return limiter;
}

/** A rejection also shows that the operation works. */
export async function tryDecision(controls: StepControls, invocation: Invocation): Promise<void> {
  const operation = await controls.send(invocation);
  if (!isOk(operation) && !isRejected(operation)) await tryOut(controls, () => invocation);
}

function limiterOf(controls: StepControls, { promises, has }: Given<Promises>): Limiter {
  const { clientNodes, send, giveUp } = controls;
  const bounds = boundsOf(promises);
  const sharing = promises.shared ? clientNodes : clientNodes.slice(0, 1);
  const surplus = controls.vary(4, 7, 12);
  const bundle = has('consume') ? Math.ceil(bounds.capacity / mostAtOnce) : 1;
  let turn = controls.vary(0, 1, 2);
  const volley: Limiter['volley'] = async (key, count, nodes = sharing) => {
    const cost = Math.max(1, Math.min(bundle, count));
    const call = cost === 1 ? { action: 'request', input: null } : { action: 'consume', input: cost };
    const request = () => send({ ...call, key, node: nodes[turn++ % nodes.length] as NodeId });
    const sent: Operation[] = [];
    for (let left = Math.floor(count / cost); left > 0; left -= mostAtOnce) {
      sent.push(...(await Promise.all(Array.from({ length: Math.min(mostAtOnce, left) }, request))));
    }
    return sent;
  };
  const flood: Limiter['flood'] = async (user, nodes) => {
    const sent: Operation[] = [];
    while (!sent.some(isRejected) && sent.length <= 4 * (bounds.mostWithin(0) / bundle + mostAtOnce)) {
      sent.push(...(await volley(user, Math.min(bundle * mostAtOnce, 2 * bounds.mostWithin(0) + surplus), nodes)));
      // A limiter that delays requests would only get a longer queue.
      if (sent.some(hasTimedOut)) break;
    }
    return sent;
  };
  const exhaust: Limiter['exhaust'] = async (user, nodes) => {
    const sent = await flood(user, nodes);
    if (sent.some(isRejected)) return sent.filter(isAdmitted).length;
    if (sent.some(hasTimedOut)) {
      giveUp(
        'requests above the limit timed out. If the limiter delays them, use its call that does not wait, and return false if that has no room',
      );
    }
    const advice = sent.every(isAdmitted)
      ? 'lower the limit for the test'
      : `if "${commonestError(sent)}" is a rejection, return false for it`;
    return giveUp(`none of ${formatCount(sent.length)} requests was rejected: ${advice}`);
  };
  return { ...controls, ...bounds, promises, volley, flood, exhaust };
}
