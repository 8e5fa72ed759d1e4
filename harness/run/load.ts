/**
 * Implements load faults on the run's own clients. The evidence for each comes from the operations that were actually
 * invoked: if the harness is too slow, or all clients are blocked, no overload took place.
 *
 * This module invokes nothing itself. It changes the generator's clock (`load-clock.ts`) or its key distribution, so all
 * operations still come from the workload.
 */

import type { ActiveFault, Cluster } from '../core/faults/cluster.ts';
import type { Load, LoadAbility } from '../core/faults/load.ts';
import { hottestShare, type Skew, skewText } from '../core/generators/skew.ts';
import { formatCount, formatDuration, percent } from '../core/measure/format.ts';
import type { Evidence, Invocation, Nanos } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import type { LoadControl } from './clients/client-pool.ts';

/** What load faults need to know about the workload. A scripted run has no shape. */
export interface LoadShape {
  /** Operations per second. */
  readonly rate: number;
  /** The number of keys in use at a time, and the keys of an operation. Absent if keys cannot be skewed. */
  readonly keys?: { readonly count: number; of(invocation: Invocation): readonly string[] };
}

export interface LoadOptions {
  readonly cluster: Cluster;
  readonly control: LoadControl;
  readonly clients: number;
  readonly shape?: LoadShape | undefined;
}

/** How each load fault is implemented, in every world. */
export const loadCapabilities: ReadonlyMap<LoadAbility, string> = new Map([
  ['overload', "speeds up the workload's clock and adds clients as needed"],
  ['key-skew', "changes the workload's key distribution"],
  ['herd', 'pauses the workload, then releases all its clients at once'],
]);

export function createLoad({ cluster, control, clients, shape }: LoadOptions): Load {
  const cannot = unsupportedBy(shape);
  const rate = shape?.rate ?? 0;
  const { surges, skews, herds, pausedFor, activate } = createActiveFaults(cluster, control, clients);
  const paused = (): string => `${control.threads()} clients are paused`;
  return {
    can: new Map([...loadCapabilities].filter(([ability]) => !cannot.has(ability))),
    cannot,
    clients,
    rate,
    surge(factor, maxClients) {
      const [from, pausedBefore] = [cluster.now(), pausedFor()];
      const collected = collectInvocations(control);
      const target = rate * factor;
      return activate(
        surges,
        { factor, maxClients },
        {
          injected: () => `requested ${target} operations per second instead of ${rate}`,
          effect() {
            const count = collected().length;
            const elapsed = cluster.now() - from - (pausedFor() - pausedBefore);
            const expected = (target * elapsed) / 1e9;
            const achieved = elapsed === 0 ? 0 : Math.round((count * 1e9) / elapsed);
            return {
              // Allow a 20% shortfall, plus four standard deviations of a Poisson count.
              took: count >= 0.8 * expected - 4 * Math.sqrt(expected),
              how: `${formatCount(count)} operations in ${formatDuration(elapsed)} from ${control.threads()} clients: ${achieved} per second (requested: ${target})`,
            };
          },
        },
      );
    },
    skew(skew) {
      // A copy has its own identity, even if the same skew is injected twice.
      const entry = { ...skew };
      const collected = collectInvocations(control, () => skews.at(-1) === entry);
      return activate(skews, entry, {
        injected: () => `keys are drawn ${skewText(skew)}`,
        effect: () => skewEvidence(skew, collected(), shape?.keys),
        healed: () => (skews.length === 0 ? 'the key distribution is restored' : 'another skew is still active'),
      });
    },
    hush: () => activate(herds, { maxClients: 0 }, { injected: paused }),
    async gather(size, within) {
      const bursts: Burst[] = [];
      // If the cluster is unresponsive, all existing clients are blocked, so the herd needs additional ones.
      const herd = { maxClients: control.busy() + size };
      const active = await activate(herds, herd, {
        atOnce: true,
        injected: paused,
        effect: () => herdEvidence(bursts, within),
      });
      return {
        ...active,
        async go(limit) {
          await cluster.sleep(0);
          const before = cluster.now();
          const started = control.go(limit);
          bursts.push({ started, duration: cluster.now() - before });
        },
      };
    },
  };
}

/** The load faults that this workload cannot support, each with the reason. */
function unsupportedBy(shape: LoadShape | undefined): ReadonlyMap<LoadAbility, string> {
  if (shape === undefined) {
    return new Map([...loadCapabilities.keys()].map((ability) => [ability, 'the operations of this run are scripted']));
  }
  if (shape.keys === undefined) return new Map([['key-skew', 'this workload has no keys']]);
  return new Map(shape.keys.count < 2 ? [['key-skew', 'this workload has only one key']] : []);
}

interface Activation {
  /** Adds all clients immediately instead of on demand. */
  readonly atOnce?: boolean;
  injected(): string;
  effect?(): Evidence;
  /** Default: describes the clients that remain. */
  healed?(): string;
}

/** Combines overlapping load faults: the strongest surge and the latest skew apply, and any herd pauses the load. */
function createActiveFaults(cluster: Cluster, control: LoadControl, clients: number) {
  const surges: { readonly factor: number; readonly maxClients: number }[] = [];
  const skews: Skew[] = [];
  const herds: { readonly maxClients: number }[] = [];
  let pausedSince: Nanos | undefined;
  let pausedBefore = 0;
  /** The total time that herds have paused the load. Other load faults can have no effect during it. */
  const pausedFor = (): Nanos => pausedBefore + (pausedSince === undefined ? 0 : cluster.now() - pausedSince);

  const apply = (atOnce = false): ReturnType<LoadControl['allow']> => {
    control.skew(skews.at(-1));
    if (herds.length > 0) pausedSince ??= cluster.now();
    else if (pausedSince !== undefined) {
      pausedBefore = pausedFor();
      pausedSince = undefined;
    }
    control.pace(herds.length > 0 ? 0 : Math.max(1, ...surges.map(({ factor }) => factor)));
    return control.allow(Math.max(clients, ...[...surges, ...herds].map(({ maxClients }) => maxClients)), atOnce);
  };

  /** Adds the entry to its list until it is healed. `sleep(0)` lets callers resume before simulated time advances. */
  const activate = async <T>(list: T[], entry: T, activation: Activation): Promise<ActiveFault> => {
    await cluster.sleep(0);
    list.push(entry);
    apply(activation.atOnce);
    let healed: Promise<Evidence> | undefined;
    return {
      evidence: { took: true, how: activation.injected() },
      ...defined({ effect: activation.effect }),
      heal() {
        healed ??= cluster.sleep(0).then(() => {
          list.splice(list.indexOf(entry), 1);
          const { dismissed, busy } = apply();
          const pending = busy === 0 ? '' : `, ${busy} of them after their current operation`;
          const removed = dismissed === 0 ? '' : `${dismissed} clients removed${pending}; `;
          return {
            took: true,
            how: activation.healed?.() ?? `${removed}${control.threads()} clients continue as before`,
          };
        });
        return healed;
      },
    };
  };
  return { surges, skews, herds, pausedFor, activate };
}

/** Starts collecting invocations. The returned function stops collecting and returns them. */
function collectInvocations(control: LoadControl, isActive: () => boolean = () => true): () => readonly Invocation[] {
  const invocations: Invocation[] = [];
  const stop = control.watch((invocation) => {
    if (isActive()) invocations.push(invocation);
  });
  return () => {
    stop();
    return invocations;
  };
}

/** One release of a herd. */
interface Burst {
  readonly started: number;
  readonly duration: Nanos;
}

function herdEvidence(bursts: readonly Burst[], within: Nanos): Evidence {
  if (bursts.length === 0) return { took: false, how: 'it ended before the first burst', nothingToDo: true };
  const tight = bursts.filter(({ started, duration }) => started > 1 && duration <= within);
  const largest = Math.max(0, ...tight.map(({ started }) => started));
  return {
    took: tight.length > 0,
    how: `${tight.length} of ${bursts.length} bursts started within ${formatDuration(within)}, with up to ${largest} clients`,
  };
}

/** Checks that the hottest key got its share, within four standard deviations of a binomial count. */
function skewEvidence(skew: Skew, invocations: readonly Invocation[], keys: LoadShape['keys']): Evidence {
  const counts = new Map<string, number>();
  let total = 0;
  for (const key of invocations.flatMap((invocation) => keys?.of(invocation) ?? [])) {
    counts.set(key, (counts.get(key) ?? 0) + 1);
    total++;
  }
  if (total === 0) return { took: false, how: 'no key was accessed during the fault', nothingToDo: true };
  const [name, hits] = [...counts].reduce((best, entry) => (entry[1] > best[1] ? entry : best));
  const keyCount = keys?.count ?? 1;
  const share = hottestShare(skew, keyCount);
  return {
    took: hits >= share * total - 4 * Math.sqrt(total * share * (1 - share)) - 1,
    how: `${name} got ${hits} of ${total} accesses (${percent(hits / total)}; expected: ${percent(share)}, uniform: ${percent(1 / keyCount)})`,
  };
}
