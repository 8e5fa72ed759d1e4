/** For mechanisms that acknowledge an event first and process it later, on nodes that clients may never talk to. */

import { serviceOf } from '../../../harness/core/faults/topology.ts';
import { seconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault, StepControls } from '../../../harness/core/model/steps.ts';
import type { History, Nanos, NodeId } from '../../../harness/core/model/types.ts';
import { preferring } from '../../../harness/core/util/preferring.ts';
import type { Call } from './definition.ts';
import type { FaultChoice } from './generated/faults.ts';
import { hasExited } from './history.ts';
import { noiseOf } from './limits.ts';
import { oneOf } from './promises.ts';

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
    const isAccepted = completion.type === 'info' && completion.error.startsWith('HTTP 202');
    return isAccepted && actions.includes(invocation.action) ? { type: 'ok', output: null } : completion;
  };

/** One worker may be back long before the others. */
const stragglers = seconds(15);

/**
 * Measures waits for the workers. One without a health check counts as ready before it has started, so only progress shows that it is back.
 *
 * @param progress the earliest possible time of each piece of work that was seen, in order
 * @param recovery how long the workers may take to come back
 */
export function waitsOf(history: History, progress: readonly Nanos[], recovery: Nanos) {
  /** The part of a wait after the last fault, and how much of it a start or a busy host could explain. */
  function waitOf(since: Nanos, to: Nanos) {
    // The fault that makes an event poisonous never ends.
    const faults = history.faults.filter(({ from, options }) => from <= to && options.status !== 400);
    const from = Math.min(to, Math.max(since, ...faults.map(({ until = to }) => until)));
    const outages = faults.filter(({ nemesis }) => nemesis !== 'dependency');
    const healedAt = Math.max(...outages.map(({ until = to }) => until));
    const backAt = outages.length === 0 ? healedAt : progress.find((at) => at > healedAt && at < to);
    const readyAt = Math.max(from, backAt === undefined ? healedAt + recovery : backAt + stragglers);
    const noise = readyAt - from + seconds(1) + noiseOf(history, { from, to });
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
