/** What all proxy scenarios share: a pool that is known to work, steady calls, and the check that it recovers. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault, StepControls } from '../../../harness/core/model/steps.ts';
import type { JsonObject, Nanos, Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import type { Need, ScenarioDefinition } from '../parts/definition.ts';
import { degrade, stubsOf } from '../parts/dependency.ts';
import { callerThrough, callsOf, forwardedTo } from '../parts/forwarding.ts';
import type { Promises } from './options.ts';
import { callsPerBackend, isSpread, recovers } from './outages.ts';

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
  checkers?(promises: Promises): readonly Checker[];
  steps(pool: Pool): Promise<string>;
}

export const scenario = ({ cycles, checkers, steps, ...texts }: PoolScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan({ promises, service }) {
    const hosts = stubsOf(service, 'backends', promises.backends).map(({ host }) => host);
    return {
      duration: seconds(2) + cycles * (removalTime(promises) + promises.recovery),
      nemeses: ['dependency'],
      checkers: [...(checkers?.(promises) ?? []), recovers(promises, hosts.length)],
      steps: async (controls) => steps(await poolOf(controls, promises, hosts)),
    };
  },
});

/** Long enough to see a removal that is overdue. */
export const removalTime = ({ checkInterval = 0, fall = 0 }: Promises): Nanos =>
  seconds(1) + (fall + 3) * checkInterval;

export const ownCheckPath: Need<Promises> = {
  text: "the promise `checkPath`, with a path other than '/'",
  isMet: ({ promises: { checkPath = '/' } }) => checkPath !== '/',
};

async function poolOf(controls: StepControls, promises: Promises, hosts: readonly string[]): Promise<Pool> {
  const { soFar, now, sleep, giveUp } = controls;
  const { backends, recovery, checkInterval = 0, rise = 0 } = promises;
  const call = await callerThrough(controls, backends);
  const callsAt: Pool['callsAt'] = (target, since) => callsOf(forwardedTo(soFar(), { target }, since));
  // A new backend may be out, or only provisionally in, until it has passed its first checks.
  await sleep(rise * checkInterval);
  for (let sent = 0; sent < 4 * hosts.length; sent++) await call();
  const [busiest] = [...groupBy(forwardedTo(soFar(), backends), ({ host }) => host)].reduce((a, b) =>
    b[1].length > a[1].length ? b : a,
  );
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
      for (const end = now() + duration; now() < end; await sleep(pause)) calls.push(call());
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
