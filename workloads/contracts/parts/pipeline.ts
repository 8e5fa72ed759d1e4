/** For mechanisms that acknowledge an event first and process it later, on nodes that clients may never talk to. */

import { serviceOf } from '#harness/core/faults/topology';
import { injectedFaults } from '#harness/core/measure/phases';
import { seconds } from '#harness/core/model/define';
import type { Find, InjectedFault, RecoveryControls, StepControls } from '#harness/core/model/steps';
import type { Fault, History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { preferring } from '#harness/core/util/preferring';
import { countWhile, runningMax } from '#harness/core/util/sorted';
import type { FaultChoice } from '../../search/faults.ts';
import { onEach, survivedCrashes } from '../../search/faults.ts';
import { hasStatus } from './completions.ts';
import type { Call } from './definition.ts';
import { hasExited } from './history.ts';
import { noiseOf } from './limits.ts';
import { oneOf } from './promises.ts';
import { finalExitsOf } from './restarts.ts';

export const delivery = oneOf('at-most-once', 'at-least-once', 'exactly-once');

/** The services that these nodes may depend on, such as a broker and a database. Those for clients count if there is no other. */
export function backendsOf({ cluster, clientNodes }: StepControls, workers: readonly NodeId[]): string[] {
  const others = cluster.nodes.filter((node) => !workers.includes(node));
  return namesOf(
    preferring(others, (node) => !clientNodes.includes(node)),
    workers,
  );
}

/** Replicas go by the name of their service, unless that would include one of `others`. */
export const namesOf = (nodes: readonly NodeId[], others: readonly NodeId[]): string[] => [
  ...new Set(nodes.map((node) => (others.map(serviceOf).includes(serviceOf(node)) ? node : serviceOf(node)))),
];

export const takeDown = ({ inject }: StepControls, nemesis: string, nodes: readonly NodeId[]): Promise<InjectedFault> =>
  together(nodes.map((target) => inject(nemesis, { target, ...(nemesis === 'wipe' && { unbounded: 'yes' }) })));

/** Kills these nodes together, in a generated history. */
export const killing = (controls: StepControls, nodes: readonly NodeId[]): FaultChoice => ({
  kind: 'kill',
  restarts: true,
  inject: () => takeDown(controls, 'kill', nodes),
});

/** Kills the client nodes alone, or the nodes behind them. Neither causes a failover, which may lose more than a restart. */
export function killingEachTier(controls: StepControls): FaultChoice[] {
  const { cluster, clientNodes } = controls;
  const behind = cluster.nodes.filter((node) => !clientNodes.includes(node));
  return behind.length === 0 ? [] : [killing(controls, clientNodes), killing(controls, behind)];
}

/** Drops what the nodes send to the backend. What it sends still arrives. */
export const mute = ({ inject }: StepControls, nodes: readonly NodeId[], backend: string): Promise<InjectedFault> =>
  together(nodes.map((node) => inject('partition', { between: [node, backend], direction: 'requests' })));

/** Whether the fault affects only the workers or their stub, so that the node of this request can still take an event. */
export function sparesProducer({ nodes, options }: Fault, { node }: Operation, workers: readonly NodeId[]): boolean {
  const affected = Array.isArray(options.between) ? [String(options.between[0])] : nodes;
  return affected.every((one) => one !== node && workers.includes(one));
}

async function together(injections: readonly Promise<InjectedFault>[]): Promise<InjectedFault> {
  const faults = await Promise.all(injections);
  return {
    since: Math.max(...faults.map(({ since }) => since)),
    heal: async () => void (await Promise.all(faults.map((fault) => fault.heal()))),
  };
}

/** HTTP 202 is the usual acknowledgement of an event. */
export const accepting202 =
  (...actions: readonly string[]) =>
  (call: Call): Call =>
  async (invocation) => {
    const completion = await call(invocation);
    const isAccepted = completion.type === 'info' && hasStatus(completion, 202);
    return isAccepted && actions.includes(invocation.action) ? { type: 'ok', output: null } : completion;
  };

/** The fault that makes an event poisonous lasts until the steps end. */
export const isPoisoning = ({ options }: Fault): boolean => options.status === 400;

/** Whether the workers may have to start or connect again after it. */
export const isOutage = ({ nemesis, options }: Fault): boolean =>
  nemesis !== 'dependency' && options.action !== 'checkpoint';

/** After repeated errors, an exponential backoff may be longer than all earlier ones together. */
const disturbsUntil = ({ from, until = Number.POSITIVE_INFINITY, options }: Fault): Nanos =>
  Number(options.times) > 1 ? until + 2 * (until - from) : until;

/** One worker may be back long before the others. */
const stragglers = seconds(15);

/**
 * Measures waits for the workers. One without a health check counts as ready before it has started, so only progress shows that it is back.
 *
 * @param progress the earliest possible time of each piece of work that was seen, in order
 * @param recovery how long the workers may take to come back
 * @param hasReplicas each replica of the broker may take that long too, even if the others make progress
 */
export function waitsOf(history: History, progress: readonly Nanos[], recovery: Nanos, hasReplicas = false) {
  const faults = injectedFaults(history).filter((fault) => !isPoisoning(fault));
  const lastFault = runningMax(faults, disturbsUntil);
  const lastOutage = runningMax(faults.filter(isOutage), disturbsUntil);
  /** The part of a wait after the last fault, and how much of it a start or a busy host could explain. */
  function waitOf(since: Nanos, to: Nanos) {
    const hasBegun = (fault: Fault): boolean => fault.from <= to;
    const from = Math.min(to, Math.max(since, lastFault(hasBegun)));
    const healedAt = Math.min(to, lastOutage(hasBegun));
    const next = Number.isFinite(healedAt) ? progress[countWhile(progress, (at) => at <= healedAt)] : healedAt;
    const isRejoining = hasReplicas && from < healedAt + recovery;
    const backAt = next !== undefined && next < to && !isRejoining ? next : undefined;
    const readyAt = Math.max(from, backAt === undefined ? healedAt + recovery : backAt + stragglers);
    // A shorter wait is within the noise anyway, and a long history has thousands of them.
    const noise = readyAt - from + seconds(1) + (to - from > seconds(1) ? noiseOf(history, { from, to }) : 0);
    return { from, to, value: to - from, noise, includesStart: backAt === undefined || backAt > from };
  }
  return {
    waitOf,
    /** Whether something that was due within `promised` is lost rather than late. */
    isOverdue(since: Nanos, to: Nanos, promised: Nanos): boolean {
      const { value, noise } = waitOf(since, to);
      return value - noise > promised + seconds(2);
    },
  };
}

/** Exiting on an error is legal. What then stays unprocessed is not lost. */
export function whyStopped(history: History): string | undefined {
  const node = history.events.find((event) => event.kind === 'crashed' && hasExited(history, event.node))?.node;
  return node && `${node} had exited: give it a restart policy`;
}

/** Ends a wait for work that an exited node can no longer do. */
export function requireRunning({ soFar, giveUp }: StepControls, workers: readonly NodeId[]): void {
  const exited = finalExitsOf(soFar()).map(({ node }) => node);
  if (workers.every((node) => exited.includes(node))) giveUp(`${workers.join(', ')} had exited`);
}

/** Sends new work until some of it completes. Otherwise the run fails, even if each single event may be lost. */
export async function mustResume(
  controls: RecoveryControls,
  { work, nodes, limit }: { readonly work: string; readonly nodes: readonly NodeId[]; readonly limit: Nanos },
  completes: Find<true>,
): Promise<void> {
  const { within, now, soFar, giveUp } = controls;
  const from = now();
  const isInTime = await within(limit, completes);
  if (isInTime) return;
  const isWithinNoise = await within(noiseOf(soFar(), { from, to: now() }), completes);
  if (isWithinNoise) return;
  const stopped = whyStopped(soFar());
  if (stopped !== undefined) giveUp(stopped);
  controls.failRecovery({ work, nodes, waited: now() - from });
}

type Durability = Parameters<typeof survivedCrashes>[0];

export const pipelineNemeses = (promises: Durability): string[] => [
  ...new Set(['kill', 'pause', 'partition', ...survivedCrashes(promises)]),
];

/** The faults of a generated history: on the workers, on their links, on each other service alone, and on all nodes. */
export function pipelineFaults(
  controls: StepControls,
  promises: Durability,
  workers: readonly NodeId[],
): FaultChoice[] {
  const others = namesOf(
    controls.cluster.nodes.filter((node) => !workers.includes(node)),
    workers,
  );
  const backends = backendsOf(controls, workers);
  return [
    killing(controls, workers),
    ...onEach(controls, ['kill'], workers.length > 1 ? workers : []),
    ...onEach(controls, ['pause'], [...workers, ...backends]),
    ...backends.map((backend) => ({
      kind: 'partition',
      inject: () => mute(controls, workers, backend),
    })),
    ...onEach(controls, survivedCrashes(promises), ['all', ...others]),
  ];
}

/** Each read returns all results, and the record of a stub has a limit. So a longer run sends its events more slowly. */
const usualEvents = 4000;
const eventRates = { least: 2, most: 40 };

export const eventRateOf = ({ duration }: StepControls): number =>
  Math.max(eventRates.least, Math.min(eventRates.most, seconds(usualEvents) / duration));
