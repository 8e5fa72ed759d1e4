/** Traffic in which a biased sample differs from a fair one. */
import { formatCount } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { History, NodeId } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import type { Random } from '#harness/core/util/random';
import { type Given, type Need, needsPromise, type Plan, type ScenarioDefinition } from '../../parts/definition.ts';
import { successesOf } from '../../parts/history.ts';
import { accepting202 } from '../../parts/pipeline.ts';
import { tryOut } from '../../parts/try-out.ts';
import { estimates, followsParent, model, unbiased, wholeTraces } from '../model.ts';
import type { Promises } from '../options.ts';
import { type Event, eventsOf, type Input, keptIn, leastShare, sampledTraces } from '../rules/events.ts';
import { byPeriod } from '../rules/groups.ts';
import { eventsFor, isSmall } from '../rules/statistics.ts';
import { createEmitter, type Draft, newTraceId } from './emitter.ts';

const usualClients = 8;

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

/** Below it, a run keeps too few events to compare them with each other. */
const comparableShare: Need<Promises> = {
  text: 'a `share` of at least 0.001',
  isMet: ({ promises: { share } }) => share === undefined || share >= 0.001,
};

/** Chance does not explain that the same position is kept in this many long cycles. */
const leastCycles = 5;
const leastPeriodicEvents = 1500;

const periodicTraffic: ScenarioDefinition<Promises> = {
  name: 'periodic-traffic',
  about: 'Events reach one node one at a time. Each position in a cycle must have its share of the sample.',
  needs: [needsPromise('random'), comparableShare],
  plan(given) {
    const { promises } = given;
    const { size = 0, share = 1 } = promises;
    const length = Math.max(leastPeriodicEvents, 3 * size, Math.ceil(leastCycles / share));
    const goal = { rules: [unbiased(promises, byPeriod(promises))], lack: fewerThan(length) };
    return planOf(given, length, goal, async ({ clientNodes }, offer) => {
      const node = clientNodes[0] as NodeId;
      return `${node} acknowledged ${formatCount(await offer(Array<Draft>(length).fill({ node }), 1))} events in the order of their IDs`;
    });
  },
};

/** Enough traces are sent for about `expected` to be kept. If fewer than `least` are, the scenario gives up. */
const keptTraces = { expected: 40, least: 10 };
const keptRareTraces = { expected: 15, least: 2 };
/** Bounds the number of traces if nearly all are kept, or nearly all dropped. */
const leastPlannedShare = 0.05;

const sameTrace: ScenarioDefinition<Promises> = {
  name: 'same-trace',
  about: 'Each node gets an event of the same traces, and another after a restart.',
  needs: [needsPromise('consistent'), comparableShare],
  plan(given) {
    const { share = 0.5, visibleWithin } = given.promises;
    if (isSmall(share)) return rareTracesPlan(given, share);
    const rarerShare = Math.min(share, 1 - share);
    const length = Math.ceil(keptTraces.expected / Math.max(leastPlannedShare, rarerShare));
    const count = 2 * length * given.service.clientNodes.length;
    const goal = { rules: [wholeTraces(given.promises)], lack: fewerTracesThan(keptTraces.least) };
    const plan = planOf(given, count, goal, async ({ random, clientNodes, inject }, offer) => {
      const traces = Array.from({ length }, () => newTraceId(random));
      const drafts = traces.flatMap((traceId) => clientNodes.map((node) => ({ node, traceId })));
      await offer(drafts, usualClients);
      await (await inject('kill', { target: 'all' })).heal();
      // In the same order, a counter or a fixed seed would decide the same.
      await offer(random.shuffle(drafts), usualClients);
      return `${length} traces were sent to each client node before and after a restart`;
    });
    return { ...plan, nemeses: ['kill'], duration: plan.duration + visibleWithin + seconds(3) };
  },
};

/** With a small share, it takes so many traces to have a few kept that only those are sent again. */
function rareTracesPlan(given: Given<Promises>, share: number): Plan {
  const { promises } = given;
  const length = Math.ceil(keptRareTraces.expected / share);
  const goal = { rules: [wholeTraces(promises)], lack: fewerTracesThan(keptRareTraces.least) };
  const plan = planOf(given, length, goal, async ({ random, clientNodes, inject, soFar }, offer) => {
    await offer(
      Array.from({ length }, () => ({ node: random.pick(clientNodes) })),
      usualClients,
    );
    const kept = eventsOf(soFar(), promises).filter(({ isKept }) => isKept);
    const drafts = kept.flatMap(({ traceId }) => clientNodes.map((node) => ({ node, traceId })));
    await (await inject('kill', { target: 'all' })).heal();
    await offer(drafts, usualClients);
    return `${kept.length} of ${formatCount(length)} traces were kept, and sent to each client node after a restart`;
  });
  return { ...plan, nemeses: ['kill'], duration: plan.duration + promises.visibleWithin + seconds(10) };
}

const parentDecides: ScenarioDefinition<Promises> = {
  name: 'parent-decides',
  about: 'Events with a sampled parent, with a dropped parent and without one come in random order.',
  needs: [needsPromise('followsParent')],
  plan(given) {
    const length = 900;
    const goal = { rules: [followsParent(given.promises)], lack: fewerThan(length) };
    return planOf(given, length, goal, async ({ random, clientNodes }, offer) => {
      const parents = [{}, { parentSampled: true }, { parentSampled: false }];
      const drafts = Array.from({ length }, () => ({ node: random.pick(clientNodes), ...random.pick(parents) }));
      return `${await offer(drafts, usualClients)} events were acknowledged, about two thirds of them with a parent`;
    });
  },
};

export const biasedSample = [skewedTraffic, periodicTraffic, sameTrace, parentDecides];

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

const fewerTracesThan =
  (least: number): Goal['lack'] =>
  (events) =>
    sampledTraces(events).length < least ? `fewer than ${least} traces were sampled` : undefined;

function lackOf(history: History, promises: Promises, { lack }: Goal): string | undefined {
  const events = eventsOf(history, promises);
  const isEmpty = events.length > 0 && keptIn(events) === 0;
  return isEmpty && !isSmall(promises.share) ? '`sample` returned the `id` of no event' : lack(events);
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
  const rules = model(given);
  const { send, soFar, giveUp } = controls;
  const { eventOf, tryOperations, readUntil } = createEmitter(controls, promises);
  return async (drafts, clients) => {
    await tryOperations();
    const queue = drafts.values();
    let failures = 0;
    const produce = async (): Promise<void> => {
      for (const draft of queue) {
        const { completion } = await send(eventOf(draft));
        if (completion.type === 'ok') continue;
        failures++;
        if (failures > 0.02 * drafts.length) giveUp(`more than 2% of the events failed (${completion.error})`);
      }
    };
    await Promise.all(Array.from({ length: clients }, produce));
    await readUntil(async () => {
      if (has('estimate')) await tryOut(controls, () => ({ action: 'estimate', input: null }));
      return (
        lackOf(soFar(), promises, goal) === undefined && rules.every((rule) => rule.check(soFar()).valid === 'valid')
      );
    });
    return drafts.length - failures;
  };
}
