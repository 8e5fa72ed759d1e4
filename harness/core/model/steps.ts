/** Steps pace a scenario by what the system does, where a fault plan paces it by the clock. */

import type { Cluster, Inspection } from '../faults/cluster.ts';
import type { Round, SmallerMoves } from '../search/round.ts';
import type { Random } from '../util/random.ts';
import type { Workload } from './target.ts';
import type {
  Completion,
  History,
  Invocation,
  Json,
  JsonObject,
  Nanos,
  NodeId,
  NoRecovery,
  Operation,
} from './types.ts';
import type { Checker } from './verdict.ts';

/** Brings about one situation, such as a leader in a minority. The load runs until `run` ends. */
export interface Steps {
  /** The nemeses that `run` may inject. A world prepares for some before its nodes start. */
  readonly nemeses: readonly string[];
  /** Resolves with the proof that the situation arose, as a clause: "n1 was asked for 12 keys that n2 had changed". */
  run(controls: StepControls): Promise<string>;
  /** Set by pitchpole: controls that `run` gets in this run besides the usual ones. */
  readonly addedControls?: Partial<StepControls>;
  /** `run` goes on for `StepControls.duration`, which `--duration` sets. */
  readonly isOpenEnded?: true;
  /** `run` plays numbered episodes, and `replay --episode` repeats one of them. */
  readonly hasEpisodes?: true;
  /** For shrinking the rounds of those episodes. */
  readonly smallerMoves?: SmallerMoves;
  /** What each move of those episodes does, by its name. */
  readonly moveDescriptions?: Readonly<Record<string, string>>;
  /** The workload sends nothing by itself. `run` asks `StepControls.workload` for each operation. */
  readonly pacesWorkload?: true;
  /** `run` may wait for production times, such as a day. See `StepControls.skipsIdleTime`. */
  readonly waitsLong?: boolean;
  /** Why the scenario is skipped outside the simulator. Completes "needs …". */
  readonly realTimeNeed?: string;
  /** The checkers that `run` may ask about the history so far. Default: none. */
  readonly rules?: readonly Checker[];
  /**
   * Reads the acknowledged data and then sends new work, when all faults are healed and the nodes are up. It also follows steps that
   * gave up, and a shrunk script, so it may rely only on the history.
   */
  recover?(controls: RecoveryControls): Promise<void>;
  /** The nodes that may refuse to work after the faults of this history. Default: those whose files were damaged. */
  mayRefuse?(history: History): readonly NodeId[];
  /** The nodes that may exit or stay down after the faults of this history, while the others must serve. Default: none. */
  mayStayDown?(history: History): readonly NodeId[];
}

export interface RecoveryControls extends StepControls {
  /**
   * Repeats a request until it is served, at the client nodes in turn unless it has a `node`. If that takes longer than
   * `recoverWithin`, the run ends and fails with `no-recovery`.
   *
   * @param isServed Default: whether it was `ok`. A conflict, such as HTTP 409, is not.
   * @param lacks describes a success that does not count: "no copy reached v2". Default: what it returned.
   */
  mustServe(
    invocationOf: (attempt: number) => Invocation,
    isServed?: (operation: Operation) => boolean,
    lacks?: string,
  ): Promise<Operation>;
  /** Ends the run with `no-recovery`, for a failure that no single request shows. */
  failRecovery(failure: NoRecovery): never;
}

export interface PacedWorkload {
  readonly definition: Workload;
  /** All checkers of the run. */
  readonly checkers: readonly Checker[];
  /**
   * Sends the generator's next operation on a client of that node. Resolves to undefined if those are all busy, or no operation is due soon.
   *
   * @param prefers the operations to choose, if the generator offers any
   */
  sendNext(node: NodeId, random: Random, prefers?: (invocation: Invocation) => boolean): Promise<Operation | undefined>;
  /** Whether the generator has ended. */
  isExhausted(): boolean;
}

/** What a wait polls for. */
export type Find<Found> = () => Found | undefined | false | Promise<Found | undefined | false>;

/** Faults and operations are recorded like planned ones, so the run can be shrunk to a script. */
export interface StepControls {
  readonly cluster: Cluster;
  readonly clientNodes: readonly NodeId[];
  readonly random: Random;
  /** For faults beside a load that draws from `random`. On containers, the number of those draws depends on timing. */
  readonly faultRandom: Random;
  /** See `Steps.rules`. */
  readonly rules: readonly Checker[];
  /** The rounds that a search plays in place of drawn ones, as in a replay. */
  readonly rounds?: readonly Round[] | undefined;
  /** Whether the real time of a search is over. It is asked after each round, and the history stores those that were played. */
  isTimeUp?(): boolean;
  /** See `Steps.pacesWorkload`. */
  readonly workload?: PacedWorkload;
  /** The duration of the scenario. */
  readonly duration: Nanos;
  /** Whether a long wait costs little, as in the simulator. The steps of a library's contract then wait for any promised time. */
  readonly skipsIdleTime: boolean;
  /** The share of the simulator's allowance for such waits that is left. At 0 the steps are ended, and a pass is partial. */
  idleTimeLeft(): number;
  /** Picks one of the values by the seed, without drawing from `random`. */
  vary<Value>(usual: Value, ...others: readonly Value[]): Value;
  now(): Nanos;
  soFar(): History;
  sleep(duration: Nanos): Promise<void>;
  /** Resolves when the fault is in place. It lasts until it is healed or the steps end. Gives up if it is skipped. */
  inject(nemesis: string, options?: JsonObject): Promise<InjectedFault>;
  /**
   * The same, but resolves to undefined if it is skipped.
   *
   * @param deadline skips a fault that is not in place by then, such as a crash point that no node reaches
   */
  tryInject(nemesis: string, options?: JsonObject, deadline?: Promise<unknown>): Promise<InjectedFault | undefined>;
  /**
   * Performs one operation beside the load, on a client of its own. Default for its `node`: the first client node.
   *
   * @param thread the operations of one thread at one node use the same client, until one has an unknown outcome
   */
  send(invocation: Invocation | OpenInvocation, thread?: number): Promise<Operation & { readonly returnedAt: Nanos }>;
  /** Has the client perform an operator's action, such as a snapshot. It is recorded as a fault, so no checker takes it for load. */
  hook(invocation: Invocation & { readonly node: NodeId }): Promise<Completion>;
  /** Polls until `find` returns something. Resolves to undefined after `limit`. */
  within<Found>(limit: Nanos, find: Find<Found>): Promise<Found | undefined>;
  /** The same, but gives up after `limit`. `otherwise` starts the reason: "no leader was elected". */
  until<Found>(limit: Nanos, otherwise: string, find: Find<Found>): Promise<Found>;
  /** The nodes that may refuse to work or stay down after the faults so far. See `Steps.mayRefuse`. */
  mayBeOutOfService(): readonly NodeId[];
  /** Adds a result of `cluster.inspect` to the history, which otherwise has only periodic samples. */
  observe(node: NodeId, state: Inspection): void;
  /** Records a note for the scenario's checkers. A shrunk run has no steps, and so no such notes. */
  note(name: string, data: Json): void;
  /** Ends the steps without their situation. The run can still fail, but not pass. */
  giveUp(reason: string): never;
}

/** An operation that stays open, such as a watch. */
export interface OpenInvocation extends Invocation {
  /** A contract's client closes it when this resolves. It is not recorded. */
  readonly until: Promise<unknown>;
}

export interface InjectedFault {
  /** When it was in place. */
  readonly since: Nanos;
  /** Resolves when it is healed. A killed node is then ready again. */
  heal(): Promise<void>;
}

/** The fault that records a call of a hook. Its options are the invocation. */
export const hookFault = 'hook';

/** The note that records how a call of a hook ended, at its node. A call that never ended has none. Data: a `HookOutcome`. */
export const hookOutcomeNote = 'hook-outcome';

export type HookOutcome = {
  readonly action: string;
  readonly type: Completion['type'];
  /** The user's function returned false. */
  readonly declined?: true;
  /** The node did not answer, or could not be reached. */
  readonly isUnanswered?: true;
};

/** The note that records how the steps ended. Data: a `Situation`. */
export const situationNote = 'situation';

export type Situation = { readonly arose: boolean; readonly because: string };

/** The note that records what the steps left out, which makes a pass partial. Data: a clause. */
export const untestedNote = 'untested';

/** The note that records how the recovery phase ended. Data: a `RecoveryOutcome`. */
export const recoveryNote = 'recovery-outcome';

/** `broken` comes with a `no-recovery` note. `refused`: the service does not work on damaged files, and did not promise to. */
export type RecoveryOutcome =
  | { readonly result: 'recovered' | 'broken' }
  | { readonly result: 'refused' | 'unknown'; readonly because: string; readonly mayBeStall?: true };

/** The note that records that a timer of the controller has just fired late, as on a busy host. Data: nanoseconds. */
export const hostStallNote = 'host-stalled';
