/**
 * What all faults of the simulated cluster share: each enters the run's hash, each is undone once, and whoever awaits it
 * runs before time passes.
 */
import type { ActiveFault } from '../core/faults/cluster.ts';
import { allOf } from '../core/faults/evidence.ts';
import type { Connection, Target } from '../core/model/target.ts';
import type { Evidence, Nanos, NodeId, VariantSettings } from '../core/model/types.ts';
import { assert } from '../core/util/errors.ts';
import { checksumText, eventCode, type Fingerprint } from './fingerprint.ts';
import type { Host } from './host.ts';
import type { IdleConnections } from './network/idle-connections.ts';
import type { SimNetwork } from './network/network.ts';
import type { Scheduler } from './scheduler.ts';

export interface ClusterParts {
  readonly target: Target;
  readonly variant: VariantSettings;
  readonly nodes: readonly NodeId[];
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly scheduler: Scheduler;
  readonly fingerprint: Fingerprint;
  readonly network: SimNetwork;
  readonly hosts: ReadonlyMap<NodeId, Host>;
  readonly idleCounts: IdleConnections;
  connection(process: number, node: NodeId): Connection;
  /** Called when a promise was given out or resolved: those who wait for it must run before time passes. */
  acted(): void;
}

/** `H` is what a fault hits: the simulator's hosts, or the processes of the process world. */
export interface Injector<H = Host> {
  hostOf(node: NodeId): H;
  /** The hosts of these nodes, each once. */
  hostsOf(ids: readonly NodeId[]): H[];
  injure(what: string, apply: () => Evidence, heal: () => Evidence): Promise<ActiveFault>;
  /** One fault that hits several nodes alike. */
  injureEach(
    what: string,
    ids: readonly NodeId[],
    apply: (host: H) => Evidence,
    heal: (host: H) => Evidence,
  ): Promise<ActiveFault>;
}

export function createInjector({ nodes, scheduler, fingerprint, hosts, acted }: ClusterParts): Injector {
  const hostOf = (node: NodeId): Host => {
    const host = hosts.get(node);
    assert(host !== undefined, () => `there is no node ${node} among ${nodes.join(' ')}`);
    return host;
  };
  const hostsOf = (ids: readonly NodeId[]): Host[] => [...new Set(ids)].map(hostOf);

  /** Every action goes through here: it enters the hash, and whoever awaits it runs before time passes. */
  const act = async <T>(what: string, action: () => T): Promise<T> => {
    acted();
    fingerprint.fold(eventCode.fault, scheduler.now, 0, 0, checksumText(what));
    return action();
  };

  const injure: Injector['injure'] = (what, apply, heal) =>
    act(what, () => {
      const evidence = apply();
      let healed: Promise<Evidence> | undefined;
      return {
        evidence,
        heal: () => {
          // Again, the same answer; but whoever awaits it is to be heard.
          acted();
          healed ??= act(`heal ${what}`, heal);
          return healed;
        },
      };
    });

  return {
    hostOf,
    hostsOf,
    injure,
    async injureEach(what, ids, apply, heal) {
      const hit = hostsOf(ids);
      const each = (action: (host: Host) => Evidence): Evidence =>
        together(
          hit.map((host) => {
            const evidence = action(host);
            return { ...evidence, how: `${host.id}: ${evidence.how}` };
          }),
        );
      return injure(
        `${what} ${ids.join(' ')}`,
        () => each(apply),
        () => each(heal),
      );
    },
  };
}

export const together = (parts: readonly Evidence[]): Evidence => allOf(parts, ' | ');

export const ms = (time: Nanos): string => `${(time / 1e6).toFixed(2)} ms`;
