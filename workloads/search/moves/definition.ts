/** How a move is written. Its file declares all that the generator, the player, steps files and shrinking know of it. */

import { z } from 'zod';
import type { Capability } from '#harness/core/faults/cluster';
import type { Fault } from '#harness/core/model/types';
import type { CheaperMove, Role, StoredMove } from '#harness/core/search/round';
import type { Abilities } from '../abilities.ts';
import type { Swarm } from '../draw/swarm.ts';
import type { MoveContext } from '../play/state.ts';
import type { Need } from './needs.ts';

export interface MoveDefinition<Name extends string = string, Shape extends z.ZodRawShape = Record<never, never>> {
  /** As a steps file and a history spell it. */
  readonly name: Name;
  /** A clause with which a report explains the name. */
  readonly about: string;
  /** In a steps file, they stand beside the fields of the step and of its trigger, so their names must differ from those. */
  readonly fields: Shape;
  /** Without one of them, it is never drawn, and a steps file that has it is refused. */
  readonly needs: readonly Need[];
  /** The nemeses that it injects, apart from the crashes and damages that the promises allow. A world prepares for them. */
  readonly nemeses?: readonly string[];
  /** What it does to the service. Default: a fault that may begin before the service has recovered from the last. */
  readonly causes?: 'nothing' | 'single fault';
  /** It tests nothing by itself, and is not made if there is nothing to do. So it needs no witness in a steps file. */
  readonly isAuxiliary?: true;
  /** The groups among whose nodes the step may choose. Default: it takes no nodes from the step. */
  readonly reaches?: 'first group' | 'any group';
  /** With the role `backend`, it has no needs. */
  readonly takesBackend?: true;
  /** Why this service cannot take these fields. Default: it takes all. */
  whyNot?(fields: FieldsOf<Shape>, abilities: Abilities): Reason | undefined;
  /** A hint at the move that does much the same for a service without replicas. */
  withoutReplicas?(fields: FieldsOf<Shape>, abilities: Abilities): string | undefined;
  /** Default: only the kinds of round in `draw/` that name it draw it. */
  readonly inMixedFaults?: {
    /** A whole number. Most moves have 1 or 2. */
    readonly weight: number;
    /** @param role the leader, a follower, or the node at which the trigger fired */
    draw(swarm: Swarm, role: Role): { readonly role: Role; readonly fields: FieldsOf<Shape> };
  };
  /** Set if the rounds of failing machines draw it. */
  onFailingMachine?(swarm: Swarm): MachineFault<FieldsOf<Shape>>;
  /** A search that could make it, but has not, is partial. So is one whose world only lacks the `capability`. */
  readonly goal?: { readonly rounds: string; readonly capability?: Capability };
  /** What its faults are meant to hit, which a result counts. With `lackAt`, a step of a steps file must hit something. */
  readonly effect?: {
    readonly name: string;
    countIn(faults: readonly Fault[]): number;
    lackAt?(place: string): string;
  };
  /** Whether these faults, which began during the move, are what it is about. Default: any are. */
  wasMade?(faults: readonly Fault[]): boolean;
  /** For shrinking: a move with fewer operations, and one that is easier to read. Each must be allowed if this one is. */
  cheaper?(fields: FieldsOf<Shape>): CheaperMove | undefined;
  plainer?(fields: FieldsOf<Shape>): StoredMove | undefined;
  play(context: MoveContext, fields: FieldsOf<Shape>): Promise<void> | void;
}

export interface MachineFault<Fields> {
  readonly fields: Fields;
  /** The least time for which it should last. Default: only the service's timeout decides. */
  readonly lastsMs?: number;
}

/** The values of the fields. An optional one is absent, and never undefined, so that a move is JSON. */
export type FieldsOf<Shape extends z.ZodRawShape, Values = z.output<z.ZodObject<Shape>>> = {
  readonly [Field in keyof Values as Field & keyof Shape]: Exclude<Values[Field], undefined>;
};

/** `problem` is a clause, and `hint` a sentence that says what to do. */
export type Reason = readonly [problem: string, hint: string];

export const nameField = z.string().min(1);
export const countField = z.number().int().min(1);
/** Up to a day. */
export const millisecondsField = z.number().min(0).max(86_400_000);
export const crashField = z.enum(['kill', 'power']);

/** @param verb completes "the service does not …" */
export const unlessAmong = (name: string, allowed: readonly string[], verb: string): Reason | undefined =>
  allowed.includes(name)
    ? undefined
    : [`the service does not ${verb} \`${name}\``, `Use one of ${allowed.join(', ')}.`];
