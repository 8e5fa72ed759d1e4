/** Plays a scenario's steps beside the load, and records whether their situation arose. */
import { formatDuration } from '../../core/measure/format.ts';
import { hookFault, hostStallNote, type StepControls, type Steps, situationNote } from '../../core/model/steps.ts';
import { type JsonObject, type Nanos, type NodeId, type Operation, unknownNode } from '../../core/model/types.ts';
import { assert } from '../../core/util/errors.ts';
import type { ClientPoolOptions } from '../client-pool.ts';
import type { DirectClients } from '../direct-clients.ts';
import type { FaultInjector } from '../fault-injector.ts';
import type { HookNemesis } from './hooks.ts';

export interface StepsOptions extends Pick<ClientPoolOptions, 'world' | 'recorder' | 'random' | 'clientNodes'> {
  readonly injector: FaultInjector;
  readonly clients: DirectClients;
  readonly hooks: HookNemesis;
  /** Whether the load has ended, as after an interruption. */
  isOver(): boolean;
}

class GivenUp extends Error {}

const pollInterval: Nanos = 25_000_000;
/** On containers, one long sleep would keep the process alive after an interruption. */
const longestSleep: Nanos = 250_000_000;

/** Resolves when the load should end. */
export async function playSteps(steps: Steps, options: StepsOptions): Promise<void> {
  const controls = controlsOf(steps, options);
  if (options.world.kind !== 'sim') void noteHostStalls(controls);
  try {
    await controls.sleep(0);
    controls.note(situationNote, { arose: true, because: await steps.run(controls) });
  } catch (error) {
    if (!(error instanceof GivenUp)) throw error;
    controls.note(situationNote, { arose: false, because: error.message });
  }
}

async function noteHostStalls({ now, sleep, note }: StepControls): Promise<never> {
  for (;;) {
    const due = now() + pollInterval;
    await sleep(pollInterval);
    if (now() - due > pollInterval) note(hostStallNote, now() - due);
  }
}

function controlsOf({ nemeses }: Steps, options: StepsOptions): StepControls {
  const { world, recorder, clientNodes, injector, clients, hooks, isOver } = options;
  const { cluster, now } = world;
  const firstNode = clientNodes[0] as NodeId;
  let faults = 0;

  /** Once the load has ended, every branch of the steps stops at its next wait. */
  const whileRunning = async (): Promise<void> => (isOver() ? new Promise(() => {}) : undefined);
  const giveUp = (reason: string): never => {
    throw new GivenUp(reason);
  };
  const sleep: StepControls['sleep'] = async (duration) => {
    const end = now() + Math.ceil(duration);
    do {
      await cluster.sleep(Math.max(0, Math.min(longestSleep, end - now())));
      await whileRunning();
    } while (now() < end);
  };
  const within: StepControls['within'] = async (limit, find) => {
    for (const deadline = now() + limit; ; await sleep(pollInterval)) {
      const found = await find();
      if (found !== undefined && found !== false) return found;
      if (now() >= deadline) return undefined;
    }
  };
  const inject: StepControls['inject'] = async (nemesis, faultOptions = {}) => {
    assert(nemesis === hookFault || nemeses.includes(nemesis), `the steps inject ${nemesis}, but do not list it`);
    await whileRunning();
    const running = injector.inject({ nemesis, options: faultOptions, at: now(), lasts: 0 }, faults++);
    await running.injected;
    await sleep(0);
    const skipped = running.whySkipped();
    if (skipped !== undefined) giveUp(`${nemesis} was skipped (${skipped})`);
    return {
      since: now(),
      async heal() {
        running.end();
        await running.healed;
        await sleep(0);
      },
    };
  };
  return {
    cluster,
    clientNodes,
    random: options.random.split('steps'),
    now,
    soFar: recorder.soFar,
    sleep,
    within,
    inject,
    giveUp,
    until: async (limit, otherwise, find) =>
      (await within(limit, find)) ?? giveUp(`${otherwise} within ${formatDuration(limit)}`),
    async send(invocation) {
      await whileRunning();
      const index = await new Promise<number>((resolve) =>
        // The clients of simulated programs have a network only inside an action.
        world.at(now(), () => clients.invoke(invocation, invocation.node ?? firstNode, resolve)),
      );
      await whileRunning();
      return recorder.soFar().operations[index] as Operation & { readonly returnedAt: Nanos };
    },
    async hook(invocation) {
      const call: JsonObject = { ...invocation };
      await (await inject(hookFault, call)).heal();
      return hooks.outcomes.get(call) ?? { type: 'info', error: 'no answer' };
    },
    note(name, data) {
      if (!isOver()) recorder.event({ at: now(), node: unknownNode, kind: 'note', name, data });
    },
  };
}
