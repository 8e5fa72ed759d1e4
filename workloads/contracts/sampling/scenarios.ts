/** Traffic in which a biased sample differs from a fair one. */
import { formatCount } from '../../../harness/core/measure/format.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { History, NodeId } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import type { Random } from '../../../harness/core/util/random.ts';
import { type Given, needsPromise, type Plan, type ScenarioDefinition } from '../parts/definition.ts';
import { successesOf } from '../parts/history.ts';
import { noiseOf } from '../parts/limits.ts';
import { accepting202 } from '../parts/pipeline.ts';
import { tryOut } from '../parts/try-out.ts';
import { type Event, eventsOf, type Input, keptIn, leastShare, sampledTraces } from './events.ts';
import { byPeriod, estimates, model, unbiased, wholeTraces } from './model.ts';
import type { Promises } from './options.ts';
import { eventsFor } from './statistics.ts';

type Draft = Partial<Omit<Input, 'id'>> & { readonly node: NodeId };

/** A quarter of the events are errors. They are commonest at the quiet nodes, so that an unweighted estimate is far off. */
export function drawSkewed(random: Random, [busy, ...quiet]: readonly NodeId[], keepsErrors = false): Draft {
  // If all errors are kept, only the successes show the share of a node.
  const atQuiet = keepsErrors ? 0.5 : 0.7;
  if (quiet.length > 0 && random.chance(0.25)) return { node: random.pick(quiet), isError: random.chance(atQuiet) };
  return { node: busy as NodeId, isError: random.chance(quiet.length > 0 ? (1 - atQuiet) / 3 : 0.25) };
}

const skewedTraffic: ScenarioDefinition<Promises> = {
  name: 'skewed-traffic',
  about:
    'One node gets most events, and the others a higher error rate. Each node, outcome and quarter of the run must have its share of the sample.',
  plan(given) {
    const { promises } = given;
    const length = eventsFor(promises);
    const goal = { rules: [unbiased(promises), estimates(promises)], lack: fewerThan(length) };
    return planOf(given, length, goal, async ({ random, clientNodes, vary, soFar }, offer) => {
      const nodes = vary(clientNodes, clientNodes.toReversed());
      await offer(
        Array.from({ length }, () => drawSkewed(random, nodes, promises.keepsErrors)),
        vary(8, 10, 12),
      );
      const sent = successesOf(soFar(), 'emit').map(({ input }) => input as Input);
      return `${formatCount(sent.length)} events were acknowledged, ${formatCount(sent.filter(({ isError }) => isError).length)} of them errors`;
    });
  },
};

const periodicTraffic: ScenarioDefinition<Promises> = {
  name: 'periodic-traffic',
  about: 'Events reach one node one at a time. Each position in a cycle must have its share of the sample.',
  needs: [needsPromise('random')],
  plan(given) {
    const { promises } = given;
    const length = Math.max(1500, 3 * (promises.size ?? 0));
    const goal = { rules: [unbiased(promises, byPeriod(promises))], lack: fewerThan(length) };
    return planOf(given, length, goal, async ({ clientNodes }, offer) => {
      const node = clientNodes[0] as NodeId;
      return `${node} acknowledged ${formatCount(await offer(Array<Draft>(length).fill({ node }), 1))} events in the order of their IDs`;
    });
  },
};

const sameTrace: ScenarioDefinition<Promises> = {
  name: 'same-trace',
  about: 'Each node gets an event of the same traces, and another after a restart.',
  needs: [needsPromise('consistent')],
  plan(given) {
    const { share = 0.5, visibleWithin } = given.promises;
    const length = Math.ceil(40 / Math.max(0.05, Math.min(share, 1 - share)));
    const count = 2 * length * given.service.clientNodes.length;
    const goal = { rules: [wholeTraces(given.promises)], lack: tooFewTraces };
    const plan = planOf(given, count, goal, async ({ random, clientNodes, inject }, offer) => {
      const traces = Array.from({ length }, () => newTraceId(random));
      const drafts = traces.flatMap((traceId) => clientNodes.map((node) => ({ node, traceId })));
      await offer(drafts, 8);
      await (await inject('kill', { target: 'all' })).heal();
      // In the same order, a counter or a fixed seed would decide the same.
      await offer(random.shuffle(drafts), 8);
      return `${length} traces were sent to each client node before and after a restart`;
    });
    return { ...plan, nemeses: ['kill'], duration: plan.duration + visibleWithin + seconds(3) };
  },
};

export const biasedSample = [skewedTraffic, periodicTraffic, sameTrace];

export const newTraceId = (random: Random): string =>
  Array.from({ length: 8 }, () => random.int(0, 0xffff).toString(16).padStart(4, '0')).join('');

interface Goal {
  /** The rules of the model that the scenario is about. */
  readonly rules: readonly Checker[];
  /** Why a pass would claim too much with these events. */
  lack(events: readonly Event[]): string | undefined;
}

const fewerThan =
  (planned: number): Goal['lack'] =>
  ({ length }) =>
    length < leastShare * planned
      ? `only ${formatCount(length)} of ${formatCount(planned)} events were acknowledged \`visibleWithin\` before the sample was read`
      : undefined;

const leastTraces = 10;

const tooFewTraces: Goal['lack'] = (events) =>
  sampledTraces(events).length < leastTraces ? `fewer than ${leastTraces} traces were sampled` : undefined;

function lackOf(history: History, promises: Promises, { lack }: Goal): string | undefined {
  const events = eventsOf(history, promises);
  return events.length > 0 && keptIn(events) === 0 ? '`sample` returned the `id` of no event' : lack(events);
}

/** Sends the events and reads the sample. Resolves to the number of acknowledged events. */
type Offer = (drafts: readonly Draft[], clients: number) => Promise<number>;

const planOf = (
  given: Given<Promises>,
  events: number,
  goal: Goal,
  steps: (controls: StepControls, offer: Offer) => Promise<string>,
): Plan => ({
  duration: seconds(1) + events * milliseconds(3) + given.promises.visibleWithin,
  adapt: accepting202('emit'),
  shows: goal.rules.map(({ name }) => name),
  async steps(controls) {
    const proof = await steps(controls, createOffer(controls, given, goal));
    const lack = lackOf(controls.soFar(), given.promises, goal);
    return lack === undefined ? proof : controls.giveUp(lack);
  },
});

function createOffer(controls: StepControls, given: Given<Promises>, goal: Goal): Offer {
  const { promises, has } = given;
  const rules = controls.isVaried ? model(given) : goal.rules;
  const { random, send, sleep, now, soFar, clientNodes, giveUp } = controls;
  // With the same IDs in every run, a hash that is unlucky once would always be.
  let id = random.int(1, 1e9);
  const eventOf = ({ node, traceId = newTraceId(random), isError = false }: Draft) => ({
    action: 'emit',
    node,
    input: { id: id++, traceId, isError },
  });
  const readSamples = () =>
    Promise.all(clientNodes.map((node) => tryOut(controls, () => ({ action: 'sample', input: null, node }))));
  return async (drafts, clients) => {
    await readSamples();
    for (const isError of [false, true])
      await tryOut(controls, () => eventOf({ node: clientNodes[0] as NodeId, isError }));
    const queue = drafts.values();
    let failures = 0;
    const produce = async (): Promise<void> => {
      for (const draft of queue) {
        const { completion } = await send(eventOf(draft));
        if (completion.type !== 'ok' && ++failures > 0.02 * drafts.length)
          giveUp(`more than 2% of the events failed (${completion.error})`);
      }
    };
    await Promise.all(Array.from({ length: clients }, produce));
    const from = now();
    // A slow exporter looks like a bias against the last events, so a failure must outlast a second wait.
    for (const margin of [milliseconds(500), seconds(5)]) {
      await sleep(promises.visibleWithin + margin);
      await sleep(noiseOf(soFar(), { from, to: now() }));
      await readSamples();
      if (has('estimate')) await tryOut(controls, () => ({ action: 'estimate', input: null }));
      if (lackOf(soFar(), promises, goal) === undefined && rules.every((rule) => rule.check(soFar()).valid === 'valid'))
        break;
    }
    return drafts.length - failures;
  };
}
