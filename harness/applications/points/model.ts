/** The data that passes between the stages of `races` and `all-or-nothing`. */

import type { RequestEdit } from '../../core/model/flow-step.ts';
import type { Call, Json, Nanos, NodeEvent, Operation } from '../../core/model/types.ts';
import type { PointInfo } from '../../core/test/points.ts';
import type { Sent } from '../../service/actions/edits.ts';
import type { Changes } from '../changes/observer.ts';
import type { Origin } from '../record/check/values.ts';
import type { NumberedCall } from './calls/traffic.ts';
import type { CallSite } from './calls/trap.ts';

/** What a step that writes does when nothing goes wrong. */
export interface StepProfile {
  readonly step: string;
  /** The calls that it made both times. */
  readonly calls: readonly NumberedCall[];
  readonly operation: Operation;
  /** The tables that it changed. */
  readonly tables: ReadonlySet<string>;
  /** Those of them in which it changed or deleted a row, apart from times. */
  readonly updated?: ReadonlySet<string>;
  /** The first step of the flow that makes the same calls, and so probably runs the same code. */
  readonly like: string;
  readonly sent?: Sent | undefined;
}

/** What the runs without faults have shown so far. */
export interface Profile {
  /** The tables and fields that are not compared, and why. */
  readonly ignored: Map<string, 'background' | 'time'>;
  /** The fields whose values were replaced by `<time>` or `<id>`. */
  readonly replaced: Map<string, 'time' | 'id'>;
  /** The columns that a store's catalog fills from a sequence. */
  readonly sequences: ReadonlySet<string>;
  /** By step: the facts that differed between equal runs of it, such as a new row's ID. */
  readonly varying: Map<string, Map<string, Fact>>;
}

export interface FlowRequest {
  readonly step: string;
  /** Who sends it, if not the flow's own client. Another user has a name of their own, and the same input. */
  readonly from?: 'another-user' | 'another-session' | undefined;
  /** Puts its items in the opposite order. */
  readonly edit?: RequestEdit | undefined;
}

/** Clients that compete with the flow's own. Unless stated, each has a fresh name, and the `users` take turns. */
export interface Competitors {
  /** The earlier steps that each sends itself, such as filling a cart. It shares the outputs of the others, such as a product. */
  readonly own: readonly string[];
  readonly hasSameName?: boolean;
  readonly isSameUser?: boolean;
}

/** How the state before the moves differs from the one that the flow reaches by itself. */
export interface Setup {
  /** Another user is one of these. */
  readonly competitors?: Competitors;
  /** How many competitors have sent the step already. */
  readonly used?: number;
  /** An earlier step is sent with a lower number. */
  readonly lowered?: { readonly step: string; readonly edit: RequestEdit };
  /** The reads that are left out of the first view, because they write. */
  readonly unread?: readonly string[];
  /** A read that is left out of the earlier steps too. */
  readonly skipped?: string;
  /** A competitor sends the step before and after the first view, which empties a cache. */
  readonly isEvicted?: boolean;
}

/** Another way to race a pair than from the state before its first step. */
export interface Variant extends Pick<Schedule, 'before' | 'setup'>, Pick<FlowRequest, 'edit'> {
  /** Ends the IDs of its points. */
  readonly name: 'late' | 'reversed' | 'cold' | 'evicted' | 'first-use' | 'at-limit';
  /** Each success was seen to use up a part of something limited. */
  readonly isCounted?: boolean;
  /** How much of it, if a stored number shows that. */
  readonly amount?: number | undefined;
}

/** `request` and `meanwhile` are indexes into the schedule's requests. Different requests go to different replicas. */
export type Move =
  /** Sends a request and waits for its work. The client never sees a `lost` answer. Without a `required` success, the run ends. */
  | { readonly do: 'send'; readonly request: number; readonly answer?: 'lost' | 'required' | undefined }
  /** Sends a request into a fault, perhaps sends another one meanwhile, and heals the fault. */
  | { readonly do: 'inject'; readonly request: number; readonly site: CallSite; readonly meanwhile?: number }
  /** Takes a snapshot of the stores, the stubs and the flow's reads. */
  | { readonly do: 'read' }
  /** Unless the client has seen success, sends the request again and takes another snapshot. */
  | { readonly do: 'retry'; readonly request: number };

export interface Schedule {
  /** The moves begin in the state before this step. */
  readonly before: string;
  readonly setup?: Setup | undefined;
  readonly requests: readonly FlowRequest[];
  readonly moves: readonly Move[];
  /** Its snapshots have only the rows. */
  readonly isUnread?: true;
  /** Waits this long before each move, and holds a request at a call. What changes with that is a time. */
  readonly slow?: { readonly by: Nanos; readonly request?: number; readonly site?: CallSite };
}

/** Whether one client sends the same request twice, so that it makes no difference which came first. */
export const isTwice = ([a, b]: readonly FlowRequest[]): boolean =>
  a?.step === b?.step && a?.from === b?.from && !b?.edit;

/** A schedule without faults, and so one way in which the requests may end, such as "pay, then cancel". */
export interface Baseline {
  readonly name: string;
  readonly schedule: Schedule;
  /** It applies only to a try in which the clients saw exactly these requests succeed. */
  readonly ifAccepted?: readonly boolean[] | undefined;
}

export interface FlowPoint extends PointInfo {
  /** The points of a group, such as those of one pair of steps, mostly show the same finding. */
  readonly group: string;
  /** Lower ranks are tried first. */
  readonly rank: number;
  /** The ID of its finding, without the kind of anomaly: `buy.add+buy.pay`, or `buy.pay/api`. */
  readonly place: string;
  readonly schedule: Schedule;
  /** The likeliest first. */
  readonly baselines: readonly Baseline[];
  /** The ID of a point that stands for this one, unless its try shows otherwise: see `wentOn` and `needsNextHold`. */
  readonly unless?: string;
  readonly variant?: Variant | undefined;
  /** Its state exists only once in a stack. */
  readonly needsNewStack?: boolean;
}

/** The answer of each read of the flow. `outputs` has its masked output, if it succeeded. */
export type View = ReadonlyMap<string, { readonly operation: Operation; readonly outputs: readonly Json[] }>;

/** All that has changed since the moves began. */
export interface Snapshot extends Changes {
  readonly checkpoint: Checkpoint;
  /** For each client. */
  readonly views: readonly (readonly [before: View, after: View])[];
  /** The requests whose answers belong to the checkpoint. */
  readonly answered: readonly Operation[];
}

/** A fault that has been injected and healed. */
export interface Injected {
  /** Its ID in the history. */
  readonly fault: number;
  readonly call: Call;
  readonly evidence: string;
  readonly healedAt: Nanos;
  readonly inconclusive: string | undefined;
}

/** One run of a schedule. */
export interface Execution extends Origin {
  /** For each request, whether its client saw it succeed. */
  readonly accepted: readonly boolean[];
  /** The requests, followed by their repeats. */
  readonly operations: readonly Operation[];
  /** For each request of a race, its masked output. */
  readonly outputs?: readonly Json[];
  /** The calls of the first move. */
  readonly calls: readonly NumberedCall[];
  readonly snapshots: readonly Snapshot[];
  readonly injected?: Injected | undefined;
  /** The exits of services since its first move that no kill caused. */
  readonly exits?: readonly NodeEvent[];
  /** It began after a rewind, and not under a fresh name. */
  readonly isRewound?: boolean | undefined;
}

/** `retry` follows a request that seemed to fail. `later` is after the rest of the flow, and `again` is the flow once more. */
export type Checkpoint = 'at once' | 'retry' | 'later' | 'again';

export interface Fact {
  readonly checkpoint: Checkpoint;
  /** Who can see it. Nobody but the application sees a store. */
  readonly source: 'store' | 'provider' | 'client';
  /** A table or a step. */
  readonly subject: string;
  /** Inside it, such as `.quantity` or `.lines[].price`. */
  readonly path: string;
  readonly aspect: 'answer' | 'count' | 'shift' | 'sum' | 'which' | 'each' | 'repeated' | 'added' | 'removed';
  readonly value: string;
}

export const injectionOf = ({ schedule }: FlowPoint) => schedule.moves.find((move) => move.do === 'inject');
export const isRace = (point: FlowPoint): boolean => injectionOf(point)?.meanwhile !== undefined;
