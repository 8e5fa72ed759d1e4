/**
 * The faults of load, done to the run's own clients. Each is measured while it stands by the operations that were really
 * invoked, since what was asked for is not what happened: a harness that is too slow, or clients that all wait for an
 * answer, are no overload.
 *
 * Nothing is invoked here. The workload's generator is told another time, or another way to draw keys, and
 * so whatever it asks for is the workload's own (`load-clock.ts`, `core/skew.ts`).
 */

import type { ActiveFault, Cluster } from '../core/faults/cluster.ts';
import type { Load, LoadAbility } from '../core/faults/load.ts';
import { hottestShare, type Skew, skewText } from '../core/generators/skew.ts';
import type { Evidence, Invocation, Nanos } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import type { Pressure } from './client-pool.ts';

/** What has to be known of a workload. A run that is told operation by operation has none. */
export interface LoadShape {
  /** Operations a second. */
  readonly rate: number;
  /** How many keys are in use at a time, and which of them an operation asks for; absent where keys cannot be skewed. */
  readonly keys?: { readonly count: number; of(invocation: Invocation): readonly string[] };
}

export interface LoadOptions {
  readonly cluster: Cluster;
  readonly pressure: Pressure;
  readonly clients: number;
  readonly shape?: LoadShape | undefined;
}

/** The same in every world. */
export const loadMeans: ReadonlyMap<LoadAbility, string> = new Map([
  ['overload', 'time passes faster for the workload, and clients are added as it takes them'],
  ['key-skew', 'the workload draws its keys by another distribution'],
  ['herd', 'time stands still for the workload, and leaps when all its clients are let go'],
]);

const toldRun = 'the operations of this run are told one by one, and their load with them';

export function createLoad({ cluster, pressure, clients, shape }: LoadOptions): Load {
  const cannot = new Map<LoadAbility, string>();
  if (shape === undefined) for (const ability of loadMeans.keys()) cannot.set(ability, toldRun);
  else if (shape.keys === undefined) cannot.set('key-skew', 'this workload has no keys to draw');
  else if (shape.keys.count < 2) cannot.set('key-skew', 'this workload has but one key, which is as hot as can be');
  const rate = shape?.rate ?? 0;

  // Several may stand at once: the strongest surge, the last skew, and nobody goes while anybody holds them.
  const surges: { readonly factor: number; readonly most: number }[] = [];
  const skews: Skew[] = [];
  const herds: { readonly most: number }[] = [];
  let heldSince: Nanos | undefined;
  let heldBefore = 0;
  /** How long a herd has stood so far: no time for other faults to show in. */
  const heldFor = (): Nanos => heldBefore + (heldSince === undefined ? 0 : cluster.now() - heldSince);
  const settle = (atOnce = false): { readonly dismissed: number; readonly busy: number } => {
    pressure.skew(skews.at(-1));
    if (herds.length > 0) heldSince ??= cluster.now();
    else if (heldSince !== undefined) {
      heldBefore = heldFor();
      heldSince = undefined;
    }
    pressure.pace(herds.length > 0 ? 0 : Math.max(1, ...surges.map(({ factor }) => factor)));
    return pressure.allow(Math.max(clients, ...[...surges, ...herds].map(({ most }) => most)), atOnce);
  };

  /** Puts it in force until it is healed, once. Whoever awaits either is heard before the simulator's time goes on. */
  const stand = async <T>(
    list: T[],
    what: T,
    parts: { atOnce?: boolean; injected(): Evidence; effect?(): Evidence; healed(left: string): Evidence },
  ): Promise<ActiveFault> => {
    await cluster.sleep(0);
    list.push(what);
    settle(parts.atOnce);
    let healed: Promise<Evidence> | undefined;
    return {
      evidence: parts.injected(),
      ...defined({ effect: parts.effect }),
      heal() {
        healed ??= cluster.sleep(0).then(() => {
          list.splice(list.indexOf(what), 1);
          const { dismissed, busy } = settle();
          const last = busy === 0 ? '' : `, ${busy} of them when their last operation returns`;
          const gone = dismissed === 0 ? '' : `${dismissed} clients leave${last}; `;
          return parts.healed(`${gone}${pressure.threads()} clients go on as before`);
        });
        return healed;
      },
    };
  };

  return {
    can: new Map([...loadMeans].filter(([ability]) => !cannot.has(ability))),
    cannot,
    clients,
    rate,
    surge(factor, most) {
      const [from, held] = [cluster.now(), heldFor()];
      const watched = watching(pressure);
      const asked = rate * factor;
      return stand(
        surges,
        { factor, most },
        {
          injected: () => ({ took: true, how: `${asked} operations a second are asked for, ${rate} by the scenario` }),
          effect() {
            const count = watched().length;
            const elapsed = cluster.now() - from - (heldFor() - held);
            const wanted = (asked * elapsed) / 1e9;
            const pace = `${perSecond(count, elapsed)} a second of ${asked} that were asked for`;
            // A fifth less, and what chance may take from a count.
            return {
              took: count >= 0.8 * wanted - 4 * Math.sqrt(wanted),
              how: `${count} operations in ${seconds(elapsed)}, ${pace}, by ${pressure.threads()} clients`,
            };
          },
          healed: (left) => ({ took: true, how: left }),
        },
      );
    },
    skew(skew) {
      const mine = { ...skew };
      const watched = watching(pressure, () => skews.at(-1) === mine);
      return stand(skews, mine, {
        injected: () => ({ took: true, how: `keys are drawn ${skewText(skew)}` }),
        effect: () => judgeSkew(skew, watched(), shape?.keys),
        healed: () => ({ took: true, how: skews.length === 0 ? 'keys are drawn as before' : 'another skew stands' }),
      });
    },
    hush: () =>
      stand(
        herds,
        { most: 0 },
        {
          injected: () => ({ took: true, how: `${pressure.threads()} clients ask for nothing more` }),
          healed: (left) => ({ took: true, how: left }),
        },
      ),
    async gather(most, within) {
      const goes: { readonly went: number; readonly took: Nanos }[] = [];
      const active = await stand(
        herds,
        // Where a cluster answers nobody all clients are waiting already: those who come down on it are others.
        { most: pressure.busy() + most },
        {
          atOnce: true,
          injected: () => ({ took: true, how: `${pressure.threads()} clients ask for nothing more` }),
          effect() {
            const together = goes.filter(({ went, took }) => went > 1 && took <= within);
            if (goes.length === 0) return { took: false, how: 'it was over before they went', nothingToDo: true };
            const most = Math.max(0, ...together.map(({ went }) => went));
            return {
              took: together.length > 0,
              how: `${together.length} of ${goes.length} times they went within ${ms(within)}, up to ${most} clients together`,
            };
          },
          healed: (left) => ({ took: true, how: left }),
        },
      );
      return {
        ...active,
        async go() {
          await cluster.sleep(0);
          const before = cluster.now();
          const went = pressure.go();
          goes.push({ went, took: cluster.now() - before });
        },
      };
    },
  };
}

/** What is invoked from now on, until it is asked for. */
function watching(pressure: Pressure, counts: () => boolean = () => true): () => readonly Invocation[] {
  const invocations: Invocation[] = [];
  const stop = pressure.watch((invocation) => {
    if (counts()) invocations.push(invocation);
  });
  return () => {
    stop();
    return invocations;
  };
}

/** Whether the hottest key got its share, as far as so many draws can tell (four standard deviations of a binomial count). */
function judgeSkew(skew: Skew, invocations: readonly Invocation[], keys: LoadShape['keys']): Evidence {
  const counts = new Map<string, number>();
  let total = 0;
  for (const key of invocations.flatMap((invocation) => keys?.of(invocation) ?? [])) {
    counts.set(key, (counts.get(key) ?? 0) + 1);
    total++;
  }
  if (total === 0) return { took: false, how: 'no key was asked for while it stood', nothingToDo: true };
  const [name, hits] = [...counts].reduce((best, each) => (each[1] > best[1] ? each : best));
  const share = hottestShare(skew, keys?.count ?? 1);
  const least = share * total - 4 * Math.sqrt(total * share * (1 - share)) - 1;
  const percent = (part: number): string => `${(100 * part).toFixed(1)} %`;
  return {
    took: hits >= least,
    how: `${name} got ${hits} of ${total} (${percent(hits / total)}), ${percent(share)} to be expected, ${percent(1 / (keys?.count ?? 1))} if even`,
  };
}

const ms = (time: Nanos): string => `${(time / 1e6).toFixed(1)} ms`;
const seconds = (time: Nanos): string => `${(time / 1e9).toFixed(2)} s`;
const perSecond = (count: number, elapsed: Nanos): number => (elapsed === 0 ? 0 : Math.round((count * 1e9) / elapsed));
