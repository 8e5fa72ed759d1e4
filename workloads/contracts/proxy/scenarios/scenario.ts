/** What all proxy scenarios share: a pool that is known to work, and steady calls. */
import { milliseconds, seconds } from '#harness/core/model/define';
import type { InjectedFault, StepControls } from '#harness/core/model/steps';
import type { JsonObject, Nanos, Operation } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import type { Need, ScenarioDefinition } from '../../parts/definition.ts';
import { degrade, stubsOf } from '../../parts/dependency/dependency.ts';
import { callerThrough, callsOf, forwardedTo } from '../../parts/dependency/forwarding.ts';
import type { Promises } from '../options.ts';
import { callsPerBackend, isSpread } from '../rules/outages.ts';

export interface Pool extends StepControls {
  readonly promises: Promises;
  readonly hosts: readonly string[];
  /** The backend that got the most calls. Another might be a standby. */
  readonly busiest: string;
  call(): Promise<Operation>;
  volley(count: number): Promise<readonly Operation[]>;
  /** Sends calls at a steady rate, whether or not they return. */
  keepCalling(duration: Nanos): Promise<void>;
  fail(target: string, options: JsonObject): Promise<InjectedFault>;
  callsAt(target: string, since: Nanos): readonly Operation[];
  /** Sends calls until one reaches the backend or the group. */
  untilUsed(target: string): Promise<void>;
}

interface PoolScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** Its usual length, in times that a backend takes to leave and to return. */
  readonly cycles: number;
  readonly shows?: readonly string[];
  steps(pool: Pool): Promise<string>;
}

export const scenario = ({ cycles, shows = [], steps, ...texts }: PoolScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan({ promises, service }) {
    const hosts = stubsOf(service, 'backends', promises.backends).map(({ host }) => host);
    return {
      duration: seconds(2) + cycles * (removalTime(promises) + promises.recovery),
      nemeses: ['dependency'],
      shows: [...shows, 'recovery'],
      // If all backends hang or disconnect, a proxy may do the same.
      needsAnswer: (_, { options }) => options.target !== promises.backends.target || options.failure === undefined,
      steps: async (controls) => steps(await poolOf(controls, promises, hosts)),
    };
  },
});

/** Long enough to see a removal that is overdue. */
export const removalTime = ({ checkInterval = 0, fall = 0 }: Promises): Nanos =>
  seconds(1) + (fall + 3) * checkInterval;

export const ownCheckPath: Need<Promises> = {
  text: "the promise `checkPath`, with a path other than '/'",
  isMet: ({ promises: { checkPath } }) => checkPath !== undefined && checkPath !== '/',
};

export async function poolOf(controls: StepControls, promises: Promises, hosts: readonly string[]): Promise<Pool> {
  const { soFar, now, sleep, vary, giveUp } = controls;
  const { backends, recovery, checkInterval = 0, rise = 0 } = promises;
  const call = await callerThrough(controls, backends);
  const callsAt: Pool['callsAt'] = (target, since) => callsOf(forwardedTo(soFar(), { target }, since));
  // A new backend may be out, or only provisionally in, until it has passed its first checks.
  await sleep(rise * checkInterval);
  const warmUp = vary(4, 5, 7) * hosts.length + vary(0, 1, 2);
  for (let sent = 0; sent < warmUp; sent++) await call();
  const loads = groupsOf(forwardedTo(soFar(), backends), ({ host }) => host);
  const most = Math.max(...loads.map(({ length }) => length));
  const [first, ...equals] = loads.filter(({ length }) => length === most).map(([{ host }]) => host);
  const busiest = vary(first as string, ...equals);
  return {
    ...controls,
    promises,
    hosts,
    busiest,
    call,
    callsAt,
    volley: (length) => Promise.all(Array.from({ length }, call)),
    fail: (target, options) => degrade(controls, { target }, options),
    async keepCalling(duration) {
      const calls: Promise<Operation>[] = [];
      const pause = Math.max(milliseconds(25), checkInterval / (2 * hosts.length));
      for (const end = now() + vary(1, 1.1, 1.3) * duration; now() < end; await sleep(pause)) calls.push(call());
      await Promise.all(calls);
    },
    async untilUsed(wanted) {
      const since = now();
      const isOverdue = (): boolean => now() > since + 1.5 * recovery + seconds(2);
      for (let late = 0; late <= callsPerBackend * hosts.length; late += Number(isOverdue())) {
        await call();
        if (callsAt(isOverdue() && !isSpread(soFar(), promises) ? backends.target : wanted, since).length > 0) return;
        if (!isOverdue()) await sleep(Math.max(milliseconds(25), recovery / 40));
      }
      giveUp(`${wanted} got no call after it worked again`);
    },
  };
}
