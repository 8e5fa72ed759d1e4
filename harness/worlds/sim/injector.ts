/**
 * The behavior common to all simulated faults: each is hashed, each is healed at most once, and code that awaits it
 * runs before time advances.
 */
import type { ActiveFault } from '../../core/faults/cluster.ts';
import { allOf } from '../../core/faults/evidence.ts';
import type { Connection, Target } from '../../core/model/target.ts';
import type { Evidence, NodeId, VariantSettings } from '../../core/model/types.ts';
import { assert } from '../../core/util/errors.ts';
import { checksumText, eventCode, type Fingerprint } from './fingerprint.ts';
import type { Host } from './host.ts';
import type { IdleConnections } from './network/idle-connections.ts';
import type { SimNetwork } from './network/network.ts';
import type { Redelivery } from './network/redelivery.ts';
import type { Scheduler } from './scheduler.ts';

export interface ClusterParts {
  readonly target: Target;
  readonly variant: VariantSettings;
  readonly nodes: readonly NodeId[];
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly scheduler: Scheduler;
  readonly fingerprint: Fingerprint;
  readonly network: SimNetwork;
  readonly redelivery: Redelivery;
  readonly hosts: ReadonlyMap<NodeId, Host>;
  readonly idleCounts: IdleConnections;
  connection(process: number, node: NodeId): Connection;
  /** Call this when a promise is created or resolved, so that its continuations run before time advances. */
  acted(): void;
}

/** `H` is the type of a node: a simulated host, or a machine of the process world. */
export interface Injector<H = Host> {
  hostOf(node: NodeId): H;
  /** The hosts of these nodes, without duplicates. */
  hostsOf(ids: readonly NodeId[]): H[];
  /** Runs `apply` and returns the active fault. `what` is part of the run's hash. */
  activate(what: string, apply: () => Evidence, heal: () => Evidence): Promise<ActiveFault>;
  /** Applies the same fault to each of several nodes. */
  activateEach(
    what: string,
    ids: readonly NodeId[],
    apply: (host: H) => Evidence,
    heal: (host: H) => Evidence,
  ): Promise<ActiveFault>;
}

export function createInjector({ nodes, scheduler, fingerprint, hosts, acted }: ClusterParts): Injector {
  const act = async <T>(what: string, action: () => T): Promise<T> => {
    acted();
    fingerprint.fold(eventCode.fault, scheduler.now, 0, 0, checksumText(what));
    return action();
  };
  return injectorOf({ nodes, hosts, act, acted });
}

interface InjectorParts<H> {
  readonly nodes: readonly NodeId[];
  readonly hosts: ReadonlyMap<NodeId, H>;
  /** Hashes `what` and runs `action`. */
  act<T>(what: string, action: () => T): Promise<T>;
  acted?(): void;
}

export function injectorOf<H extends { readonly id: NodeId }>({
  nodes,
  hosts,
  act,
  acted,
}: InjectorParts<H>): Injector<H> {
  const hostOf = (node: NodeId): H => {
    const host = hosts.get(node);
    assert(host !== undefined, () => `there is no node ${node} among ${nodes.join(' ')}`);
    return host;
  };
  const hostsOf = (ids: readonly NodeId[]): H[] => [...new Set(ids)].map(hostOf);

  const activate: Injector['activate'] = (what, apply, heal) =>
    act(what, () => {
      const evidence = apply();
      let healed: Promise<Evidence> | undefined;
      return {
        evidence,
        heal: () => {
          // A repeated call returns the same evidence, but its caller must still resume before time advances.
          acted?.();
          healed ??= act(`heal ${what}`, heal);
          return healed;
        },
      };
    });

  return {
    hostOf,
    hostsOf,
    activate,
    async activateEach(what, ids, apply, heal) {
      const selected = hostsOf(ids);
      const each = (action: (host: H) => Evidence): Evidence =>
        combineEvidence(
          selected.map((host) => {
            const evidence = action(host);
            return { ...evidence, how: `${host.id}: ${evidence.how}` };
          }),
        );
      return activate(
        `${what} ${ids.join(' ')}`,
        () => each(apply),
        () => each(heal),
      );
    },
  };
}

export const combineEvidence = (parts: readonly Evidence[]): Evidence => allOf(parts, ' | ');
