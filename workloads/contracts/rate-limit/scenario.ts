/** What all rate-limit scenarios share: bursts that are sized from the limit. */
import { isRejected, limitedError } from '../../../checkers/traffic/admission.ts';
import { formatCount } from '../../../harness/core/measure/format.ts';
import { commonestError } from '../../../harness/core/measure/serving.ts';
import { seconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { NodeId, Operation } from '../../../harness/core/model/types.ts';
import type { Call, Need, ScenarioDefinition } from '../parts/definition.ts';
import { tryOut } from '../parts/try-out.ts';
import { type Bounds, boundsOf } from './bounds.ts';
import { isAdmitted } from './model.ts';
import type { Promises } from './options.ts';

interface Limiter extends StepControls, Bounds {
  readonly promises: Promises;
  /** Sends requests at once, to the nodes in turn. Default: to all that share a limit. */
  volley(user: string, count: number, nodes?: readonly NodeId[]): Promise<readonly Operation[]>;
  /** Sends volleys until a request is rejected, and returns how many were admitted. */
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
  needs: [...needs, smallLimit],
  plan: ({ promises }) => ({
    duration: seconds(1) + periods * boundsOf(promises).period,
    nemeses,
    adapt: namingDecisions,
    async steps(controls) {
      const limiter = limiterOf(controls, promises);
      // A new bucket may start empty.
      if ((await limiter.volley('first', 1)).some(isRejected)) await controls.sleep(limiter.recovery);
      if (!controls.soFar().operations.some(isAdmitted))
        await tryOut(controls, () => ({ action: 'request', key: 'first', input: null }));
      const proof = await steps(limiter);
      const { operations } = controls.soFar();
      return `${proof} (in all: ${formatCount(operations.filter(isAdmitted).length)} admitted, ${formatCount(operations.filter(isRejected).length)} rejected)`;
    },
  }),
});

const smallLimit: Need<Promises> = {
  text: 'a lower limit for the test: at most 1,000 requests at once, which are available again within a minute',
  isMet: ({ promises }) => boundsOf(promises).capacity <= 1000 && boundsOf(promises).period <= seconds(60),
};

/** Only a clear rejection counts as one. Any other error may have come after the request was counted. */
export const namingDecisions =
  (call: Call): Call =>
  async (invocation) => {
    const completion = await call(invocation);
    if (completion.type === 'ok') return { ...completion, output: 'admitted' };
    if (!/^HTTP 429\b|^`request` returned false/.test(completion.error)) return completion;
    return { type: 'fail', error: limitedError };
  };

/** More could overflow a listen queue. */
const mostAtOnce = 48;

function limiterOf(controls: StepControls, promises: Promises): Limiter {
  const { clientNodes, send, giveUp } = controls;
  const bounds = boundsOf(promises);
  const sharing = promises.shared ? clientNodes : clientNodes.slice(0, 1);
  const surplus = controls.vary(4, 7, 12);
  let turn = controls.vary(0, 1, 2);
  const volley: Limiter['volley'] = async (key, count, nodes = sharing) => {
    const request = () => send({ action: 'request', key, input: null, node: nodes[turn++ % nodes.length] as NodeId });
    const sent: Operation[] = [];
    while (sent.length < count)
      sent.push(...(await Promise.all(Array.from({ length: Math.min(mostAtOnce, count - sent.length) }, request))));
    return sent;
  };
  const exhaust: Limiter['exhaust'] = async (user, nodes) => {
    const sent: Operation[] = [];
    while (!sent.some(isRejected)) {
      if (sent.length > 4 * (bounds.mostWithin(0) + mostAtOnce)) {
        const advice = sent.every(isAdmitted)
          ? 'lower the limit for the test'
          : `if "${commonestError(sent)}" is a rejection, return false for it`;
        giveUp(`none of ${formatCount(sent.length)} requests was rejected: ${advice}`);
      }
      sent.push(...(await volley(user, Math.min(mostAtOnce, 2 * bounds.mostWithin(0) + surplus), nodes)));
    }
    return sent.filter(isAdmitted).length;
  };
  return { ...controls, ...bounds, promises, volley, exhaust };
}
