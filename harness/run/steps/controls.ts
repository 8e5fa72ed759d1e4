/** What steps can do in a run: inject faults, send operations and wait. */

import { formatDuration } from '../../core/measure/format.ts';
import { hookFault, type InjectedFault, type StepControls, type Steps } from '../../core/model/steps.ts';
import { type JsonObject, type Nanos, type NodeId, type Operation, unknownNode } from '../../core/model/types.ts';
import { assert } from '../../core/util/errors.ts';
import type { ClientPoolOptions } from '../clients/client-pool.ts';
import type { DirectClients } from '../clients/direct-clients.ts';
import type { FaultInjector } from '../fault-injector.ts';
import type { HookNemesis } from './hooks.ts';
import { growingPause, idleTimeLeft } from './idle-time.ts';

export interface StepsOptions extends Pick<ClientPoolOptions, 'world' | 'recorder' | 'random' | 'clientNodes'> {
  readonly injector: FaultInjector;
  readonly clients: DirectClients;
  readonly hooks: HookNemesis;
  /** The nemeses that may be injected. */
  readonly nemeses: readonly string[];
  readonly steps?: Steps;
  readonly duration: Nanos;
  readonly skipsIdleTime?: boolean;
  /** The phase of the operations. */
  readonly phase: 'main' | 'final';
  /** Whether the phase has ended, as after an interruption. */
  isOver(): boolean;
}

export class GivenUp extends Error {}

export const pollInterval: Nanos = 25_000_000;
/** On containers, one long sleep would keep the process alive after an interruption. */
const longestSleep: Nanos = 250_000_000;

export function controlsOf(options: StepsOptions): StepControls {
  const { world, recorder, clientNodes, injector, clients, hooks, nemeses, duration, phase, isOver } = options;
  const { cluster, now } = world;
  const skipsIdleTime = options.skipsIdleTime === true;
  const firstNode = clientNodes[0] as NodeId;
  const variation = options.random.split('variation');
  const random = options.random.split('steps');
  let faults = recorder.soFar().faults.length;

  /** Once the phase has ended, every branch of the steps stops at its next wait. */
  const whileRunning = async (): Promise<void> => (isOver() ? new Promise(() => {}) : undefined);
  const giveUp = (reason: string): never => {
    throw new GivenUp(reason);
  };
  const sleep: StepControls['sleep'] = async (time) => {
    const end = now() + Math.ceil(time);
    do {
      const left = Math.max(0, end - now());
      await cluster.sleep(skipsIdleTime ? left : Math.min(longestSleep, left));
      await whileRunning();
    } while (now() < end);
  };
  const within: StepControls['within'] = async (limit, find) => {
    const start = now();
    for (;;) {
      const found = await find();
      if (found !== undefined && found !== false) return found;
      if (now() >= start + limit) return undefined;
      await sleep(skipsIdleTime ? growingPause(pollInterval, now() - start) : pollInterval);
    }
  };
  const injectOr = async <Skipped>(
    onSkip: (reason: string) => Skipped,
    nemesis: string,
    faultOptions: JsonObject = {},
    deadline?: Promise<unknown>,
  ): Promise<InjectedFault | Skipped> => {
    assert(nemesis === hookFault || nemeses.includes(nemesis), `the steps inject ${nemesis}, but do not list it`);
    await whileRunning();
    const running = injector.inject({ nemesis, options: faultOptions, at: now(), lasts: 0 }, faults++);
    if (deadline !== undefined) {
      const isLate = await Promise.race([running.injected.then(() => false), deadline.then(() => true)]);
      if (isLate) running.stopWaiting();
    }
    await running.injected;
    await sleep(0);
    const skipped = running.whySkipped();
    if (skipped !== undefined) return onSkip(`${nemesis} was skipped (${skipped})`);
    return {
      since: now(),
      async heal() {
        running.end();
        await running.healed;
        await sleep(0);
      },
    };
  };
  const inject: StepControls['inject'] = (...fault) => injectOr(giveUp, ...fault);
  return {
    cluster,
    duration,
    skipsIdleTime,
    idleTimeLeft: () => idleTimeLeft(world, recorder),
    vary: (usual, ...others) => variation.pick([usual, ...others]),
    clientNodes,
    random,
    faultRandom: options.random.split('faults'),
    rules: options.steps?.rules ?? [],
    now,
    soFar: recorder.soFar,
    sleep,
    within,
    inject,
    tryInject: (...fault) => injectOr(() => undefined, ...fault),
    giveUp,
    until: async (limit, otherwise, find) =>
      (await within(limit, find)) ?? giveUp(`${otherwise} within ${formatDuration(limit)}`),
    async send(invocation, thread) {
      await whileRunning();
      const index = await new Promise<number>((resolve) =>
        // The clients of simulated programs have a network only inside an action.
        world.at(now(), () => clients.invoke(invocation, invocation.node ?? firstNode, resolve, phase, thread)),
      );
      await whileRunning();
      return recorder.soFar().operations[index] as Operation & { readonly returnedAt: Nanos };
    },
    async hook(invocation) {
      const call: JsonObject = { ...invocation };
      await (await inject(hookFault, call)).heal();
      return hooks.outcomes.get(call) ?? { type: 'info', error: 'no answer' };
    },
    mayBeOutOfService() {
      const { mayRefuse, mayStayDown } = options.steps ?? {};
      return [mayRefuse, mayStayDown].flatMap((nodesIn) => nodesIn?.(recorder.soFar()) ?? []);
    },
    observe(node, state) {
      if (!isOver()) recorder.observe({ at: now(), node, ...state });
    },
    note(name, data) {
      if (!isOver()) recorder.event({ at: now(), node: unknownNode, kind: 'note', name, data });
    },
  };
}
