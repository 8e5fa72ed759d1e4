/**
 * What a nemesis may lay hands on, and what it owes: every fault comes with the way to heal it, and both bring evidence.
 *
 * These are promises in both worlds. In the simulator they resolve without virtual time passing,
 * except for `sleep`, which the scheduler drives.
 */

import type { Evidence, Json, JsonObject, Nanos, NodeId, WorldKind } from '../model/types.ts';
import type { Random } from '../util/random.ts';
import type { ClusterMethods } from './cluster-methods.ts';
import type { Capability, FaultSpec } from './faults.ts';
import type { Load, LoadAbility } from './load.ts';

export type * from './faults.ts';

/** What a process asks of its disk and may die of; reading leaves nothing behind. */
export const diskOperations = ['append', 'write', 'truncate', 'rename', 'remove', 'sync', 'sync-directory'] as const;
export type DiskOperation = (typeof diskOperations)[number];

/**
 * `before`: the operation is not done. `midway`: of a write only a part is there, a sync is under way and not done.
 * `after`: it is done, and the process does not hear of it.
 */
export const crashMoments = ['before', 'midway', 'after'] as const;
export type CrashMoment = (typeof crashMoments)[number];

/** A point in the work of disks at which machines die. */
export interface CrashPoint {
  /** The how many-th operation it is, from 1, since the trap was set; those of all its nodes are counted together. */
  readonly operation: number;
  readonly moment: CrashMoment;
  /** Only operations of these kinds count. */
  readonly kinds?: readonly DiskOperation[];
  /** Only files whose names match count; a directory has no name. */
  readonly file?: RegExp;
  /** Whether the processes are killed, or their machines lose their power. */
  readonly by: 'kill' | 'power';
}

/** Set, and not yet sprung. */
export interface Trap {
  /** When it springs; never where it does not. */
  readonly sprung: Promise<ActiveFault>;
  /** Takes it away. Returns how many operations have counted. */
  disarm(): number;
}

/** A fault that is in force: `heal` undoes it, once, and proves that it did. */
export interface ActiveFault {
  readonly evidence: Evidence;
  /** What it came to while it stood, where that can be told only then: asked for once, just before it is healed. */
  effect?(): Evidence;
  heal(): Promise<Evidence>;
}

export interface Inspection {
  readonly state: Json;
  readonly metrics: Readonly<Record<string, number>>;
  readonly leads?: { readonly term: number };
}

/** Who belongs to the cluster, and how an operator changes that. */
export interface Administration {
  /** Those who belong to it; who was asked to join or to leave counts as if it had. */
  members(): readonly NodeId[];
  /** Members and spares that no fault has moved: they are where they began, and stay there. */
  settled(): readonly NodeId[];
  /**
   * Has a node join or leave. Asks until a quorum says that it is so, or until it is given up; whatever came of it, healing
   * brings the node back to where it began, and takes as long as that takes.
   */
  move(node: NodeId, move: 'join' | 'leave', givenUp: () => boolean): Promise<ActiveFault>;
}

export interface Cluster extends ClusterMethods {
  readonly world: WorldKind;
  readonly nodes: readonly NodeId[];
  readonly roles: Readonly<Record<NodeId, string>>;
  /** What can be done here, and by which means; `undefined` value never occurs: an absent key cannot be done. */
  readonly can: ReadonlyMap<Capability, string>;
  /** Why an absent capability is absent. */
  readonly cannot: ReadonlyMap<Capability, string>;
  now(): Nanos;
  sleep(duration: Nanos): Promise<void>;
  /** What the node says of itself; undefined when it is down, paused or does not answer in time. */
  inspect(node: NodeId): Promise<Inspection | undefined>;
  /** Whether a node that lost its data has it again; absent where the target cannot tell. */
  hasCaughtUp?(node: NodeId): Promise<boolean>;
  /** Injects one fault. It stands until it is healed, and others may stand beside it. */
  inject(fault: FaultSpec): Promise<ActiveFault>;
  /**
   * Who leads, as far as the traffic since then (a second ago) shows: the node at one end of nearly all messages. There where
   * nodes do not say it themselves.
   */
  hub?(since?: Nanos): NodeId | undefined;
  /** Starts those that have died by themselves and that no fault holds down, as a supervisor does. Undefined where there is none. */
  restart(nodes: readonly NodeId[]): Promise<Evidence | undefined>;
  /** Hits all of the nodes at once when their work on their disks comes to this point. */
  trap(nodes: readonly NodeId[], point: CrashPoint): Promise<Trap>;
  /**
   * Cuts the node's power while it writes: of what it was writing to that file, and had not synced, only a first part is there
   * when it starts again. Undefined where it writes nothing for two seconds.
   */
  tearWrite(node: NodeId): Promise<ActiveFault | undefined>;
  /** There where `can` has `membership`. */
  readonly administration?: Administration;
  /** Where the nodes ask services: these, and the way between them and the nodes. Only programs have them. */
  readonly services?: { readonly names: readonly string[] } & Pick<Cluster, 'inject'>;
}

export interface FaultContext {
  readonly cluster: Cluster;
  /** The run's own clients. */
  readonly load: Load;
  readonly random: Random;
  /** Opens the fault's record; called once, when the target is known. */
  record(nodes: readonly NodeId[], what: string): void;
  /** Keeps the active fault's evidence, and heals it with the fault in reverse order. Returns it for those who heal early. */
  inflict(active: Promise<ActiveFault>): Promise<ActiveFault>;
  /** Says why there is nothing to hit, such as "nobody leads". The fault is recorded as skipped. */
  skip(reason: string): void;
  /** True when the fault must end now: its time is over or the run is being interrupted. Loops look at it. */
  over(): boolean;
}

/** Heals everything that the nemesis injected and that still stands. */
export type Heal = () => Promise<void>;

/**
 * Injects now, and returns how to heal: it cannot be forgotten. Most nemeses leave that to `inflict` and return nothing; one that
 * loops in the background returns its own, which runs first.
 */
export type Inject = (context: FaultContext, options: JsonObject) => Promise<Heal | undefined>;

export interface NemesisFacts {
  readonly name: string;
  readonly needs: readonly (Capability | LoadAbility)[];
  /** One line for `list` and for the report. */
  readonly about: string;
  /** The names of its options: others are refused before anything runs. Whatever is given is passed on where they are not said. */
  readonly options?: readonly string[];
}

/** `hit` is the former name of `inject`; nemeses that have it go on working. */
export type Nemesis = NemesisFacts & ({ inject: Inject; strike?: Inject } | { inject?: undefined; strike: Inject });

/** What `defineNemesis` makes of one: it can be called by either name. */
export type DefinedNemesis<T extends Nemesis = Nemesis> = T & { readonly inject: Inject; readonly strike: Inject };

export const injectionOf = (nemesis: Nemesis): Inject => nemesis.inject ?? nemesis.strike;
