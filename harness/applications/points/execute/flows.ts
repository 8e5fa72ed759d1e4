/** Runs the steps of flows under fresh names, one at a time, and waits for their work. */

import { isWrite } from '#harness/core/calls/effects';
import { milliseconds, seconds } from '#harness/core/model/define';
import { outputNameOf, type RequestEdit, type StepInput } from '#harness/core/model/flow-step';
import type { Call, Json, JsonObject, Nanos, Operation } from '#harness/core/model/types';
import { toNanos } from '#harness/core/util/duration';
import { without } from '#harness/core/util/groups';
import type { ResolvedAction } from '#harness/service/actions/action';
import { answerOf, isAccepted, isError, refusalOf } from '#harness/service/actions/answers';
import { requestOf } from '#harness/service/actions/requests';
import type { Observer } from '../../changes/observer.ts';
import type { Origin } from '../../record/check/values.ts';
import { familyOf, signatureOf, startOf } from '../calls/traffic.ts';
import type { Execution, FlowRequest, Profile, Schedule, Setup, StepProfile, Variant, View } from '../model.ts';
import type { Executor } from './executor.ts';
import { Exits } from './exits.ts';
import { sampleQuiet } from './steps.ts';

/** One run of a flow. */
export interface Instance {
  readonly key: string;
  readonly user: number;
  readonly input: Json;
  readonly outputs: JsonObject;
  readonly inSecondSession?: true;
  readonly edit?: RequestEdit;
}

/** Flows that have come as far as a step, and what their reads show there. */
export interface Start {
  /** The same for schedules that begin alike. */
  readonly state: string;
  readonly instances: readonly Instance[];
  readonly views: ReadonlyMap<string, View>;
  readonly isRewound?: boolean;
  /** Other requests have followed the rewind, so a step need not do what it was seen to do. */
  readonly isPrepared?: boolean;
}

export interface Starting {
  /** Nothing in the application's memory may be left from other tries: it is restarted, or gets a fresh name. */
  readonly isClean?: boolean;
  readonly isBaseline?: boolean;
  /** Also runs the later steps, and the flow again. */
  readonly isThorough?: boolean;
}

/** Reaches a start by putting the stores back. Each method may throw `Stale`. */
export interface Rewinding {
  /** Proves that the schedule's steps work after a rewind. Resolves to false if it needs fresh names. */
  prepare(schedule: Schedule): Promise<boolean>;
  /** Resolves to undefined if the schedule needs fresh names. */
  startOf(schedule: Schedule, how: Starting): Promise<Start | undefined>;
  /** Takes a step that was sent alone from its start, to check the rewind once more. */
  check(operation: Operation, calls: readonly Call[]): void;
  /** Runs a schedule, and runs it again if something that no rewind restores has spoilt it. */
  guard?(schedule: Schedule, execute: () => Promise<Execution>): Promise<Execution>;
  /** Undoes the rewinds, before a flow runs under a fresh name. */
  leave?(): Promise<void>;
  /** Whether the tries under this name are undone. */
  isSaved?(key: string): boolean;
}

interface Viewing extends Pick<Setup, 'unread'> {
  readonly before?: View;
  /** A view of the same state by the same client, with another output of the step. */
  readonly known?: View | undefined;
}

/** The work that a step leaves for after its answer. */
export interface Tail {
  /** Its writes, by `familyOf`, with those before the answer. */
  readonly writes: readonly string[];
  /** How long it may pause. */
  readonly pause: Nanos;
  /** The writes that follow such a pause. Absent if any may, because the work waits for a poll or for another service. */
  readonly delayed?: readonly string[];
  /** Those that did not come when the step last ran in its usual place. */
  readonly missed?: readonly string[];
}

/** The flow cannot go on, so that nothing can be learned about the step. */
export class Refusal extends Error {
  readonly operation: Operation;

  constructor(operation: Operation) {
    super(
      `\`${operation.action}\` is no longer accepted (${refusalOf(operation)}): use inputs that do not run out, or look for a lock that was left behind`,
    );
    this.operation = operation;
  }
}

/** How long an application without background work may take to clean up after its answer. */
const moment = milliseconds(25);
const maxAttempts = 6;
const maxReadAttempts = 8;
const startLimit = seconds(60);
/** With this step, an input such as `index % 3` is the same in every run, and one such as `index / 7` never is. */
const indexStep = 12;
/** Names have the same length, so that none is part of another. */
const firstName = 100_001;

export class FlowRunner {
  readonly executor: Executor;
  readonly observer: Observer;
  readonly exits: Exits;
  /** By step. A step without one has done all its work when it answers. */
  readonly tails = new Map<string, Tail>();
  /** By step: how long its answer usually takes. */
  readonly latencies = new Map<string, Nanos>();
  readonly profile: Profile;
  readonly constants = new Map<string, string>();
  /** By name: the reads that wrote in some state of their flow. */
  readonly writingReads = new Map<string, StepProfile>();
  /** The tables and fields that are ignored only because they changed during reads. */
  readonly changedByReads = new Set<string>();
  /** The pairs that could not be made to overlap. */
  readonly unstaged: {
    readonly requests: readonly FlowRequest[];
    readonly variant?: Variant | undefined;
    readonly because: string;
  }[] = [];
  /** By step: the number of tries in which it met no limit. */
  readonly unlimited = new Map<string, number>();
  /** A start that a refused request has left as it was. Only the next schedule may use it. */
  unused: Start | undefined;
  rewinding: Rewinding | undefined;
  /** The steps of which the reads can show no more than the rows do, unless the application has a cache. */
  readonly shownInRows = new Set<string>();
  #names = 0;

  constructor(executor: Executor, observer: Observer) {
    this.executor = executor;
    this.observer = observer;
    this.exits = new Exits(executor);
    this.profile = { ignored: new Map(), replaced: new Map(), varying: new Map(), sequences: observer.sequences };
  }

  originOf = (instances: readonly Instance[]): Origin => ({
    keys: instances.map(({ key }) => key),
    clock: Date.now(),
    constants: this.constants,
  });

  actionOf = (step: string): ResolvedAction => this.executor.application.actions.get(step) as ResolvedAction;

  isRead = (step: string): boolean => this.actionOf(step).step?.isRead === true;

  /** Whether an invariant may expect one effect for each name under which the step is accepted. */
  isCounted = (step: string): boolean =>
    this.executor.isIdempotent(step) && this.executor.application.invariants.length > 0;

  earlierExcept = (step: string, others: readonly (string | undefined)[]): readonly string[] =>
    this.actionOf(step).step?.earlier.filter((earlier) => !others.includes(earlier)) ?? [];

  /** Whether a later step may use the output of this one. */
  isUsed(_step: string): boolean {
    return true;
  }

  outputOf({ completion }: Operation): Json {
    return completion.output ?? null;
  }

  /** All steps of the flow that this one belongs to. */
  stepsAround(step: string): readonly string[] {
    const flow = this.actionOf(step).step?.flow;
    return [...this.executor.application.actions]
      .filter(([, other]) => other.step?.flow === flow)
      .map(([name]) => name);
  }

  /** One instance for each user. They get neighbouring indexes and the same random numbers, so they compete for the same things. */
  fresh(step: string, users: number): Instance[] {
    const index = this.#names * indexStep;
    return Array.from({ length: users }, (_, user) => {
      const { input } = requestOf(
        step,
        this.actionOf(step),
        index + user,
        this.executor.controls.random.split('input'),
      );
      const key = `${this.executor.prefixOf(step)}${firstName + this.#names++}`;
      return {
        key,
        user: user % (this.executor.application.users ?? 1),
        input: (input as StepInput).input,
        outputs: {},
      };
    });
  }

  /** @param side requests of different sides go to different replicas */
  send({ key, ...carried }: Instance, action: string, side = 0): () => Operation {
    const { clientNodes } = this.executor.controls;
    return this.executor.send(
      { action, key, input: { ...carried, isProbe: true } },
      clientNodes[side % clientNodes.length],
    );
  }

  /** Whether a read that found nothing earlier is known to find nothing for this client either. */
  staysMissing(_earlier: Operation, _instance: Instance): boolean {
    return false;
  }

  /** Sends a step and waits for its work. */
  async perform(instance: Instance, step: string, side = 0): Promise<Operation> {
    await this.exits.revive();
    const operation = await this.executor.ended(this.send(instance, step, side));
    if (!this.isRead(step)) await this.untilDone([operation]);
    return operation;
  }

  /** Sends a step on the way to another, and waits only for work that it is known to leave. */
  async pass(instance: Instance, step: string, isUsual = false): Promise<Operation> {
    const operation = await this.executor.ended(this.send(instance, step));
    const missed = this.tails.has(step) ? await this.untilDone([operation]) : [];
    if (isUsual) this.#noteMissed(operation, missed);
    return operation;
  }

  /** Fresh instances that have come as far as this step. @throws Refusal */
  async before(
    step: string,
    users: number,
    { skipped, lowered }: Setup = {},
    attempts = maxAttempts,
  ): Promise<Instance[]> {
    await this.rewinding?.leave?.();
    // After a fault, the first requests may meet dead connections.
    for (let attempt = 1; ; attempt++) {
      const instances = this.fresh(step, users);
      let refused: Operation | undefined;
      for (const [index, instance] of instances.entries()) {
        for (const earlier of refused ? [] : this.earlierExcept(step, [skipped])) {
          const edit = lowered?.step === earlier && { edit: lowered.edit };
          const operation = await this.pass({ ...(instances[index] ?? instance), ...edit }, earlier, !lowered);
          instances[index] = withOutput(instances[index] ?? instance, operation);
          if (!isAccepted(operation) && !this.isRead(earlier)) refused = operation;
          if (refused) break;
        }
      }
      if (refused === undefined) return instances;
      if (attempt >= attempts && !this.mayBeStarting(refused)) throw new Refusal(refused);
      await this.executor.controls.sleep(milliseconds(100 * 2 ** Math.min(attempt, maxAttempts)));
    }
  }

  /** A delayed write that twice in a row fails to come is that of a periodic job, which happened to run while the step was learned. */
  #noteMissed(operation: Operation, missed: readonly string[]): void {
    const tail = this.tails.get(operation.action);
    if (tail?.delayed === undefined || !isAccepted(operation)) return;
    const jobs = tail.delayed.filter((write) => missed.includes(write) && tail.missed?.includes(write));
    const [writes, delayed] = [without(tail.writes, jobs), without(tail.delayed, jobs)];
    this.tails.set(operation.action, { ...tail, writes, delayed, missed });
  }

  /** Runs the reads of the step's flow. A read that newly fails is repeated, because a fault may have left a dead connection. */
  async view(start: Instance, step: string, { before, known, unread = [] }: Viewing = {}): Promise<View> {
    const view = new Map(known);
    let instance = start;
    for (const read of this.stepsAround(step).filter((one) => this.isRead(one) && !unread.includes(one))) {
      const earlier = before?.get(read)?.operation;
      // A read that succeeded before the step does not need its output.
      const shared = earlier && isAccepted(earlier) ? known?.get(read)?.operation : undefined;
      const missing = earlier && this.staysMissing(earlier, instance) ? earlier : undefined;
      let operation = shared ?? missing ?? (await this.perform(instance, read));
      for (
        let attempt = 1;
        attempt < maxReadAttempts && isError(operation) && earlier && !isError(earlier);
        attempt++
      ) {
        await this.executor.controls.sleep(milliseconds(100 * attempt));
        operation = await this.perform(instance, read);
      }
      view.set(read, {
        operation,
        outputs: isAccepted(operation) ? [this.observer.safe(this.outputOf(operation), read)] : [],
      });
      instance = withOutput(instance, operation);
    }
    return view;
  }

  /** Waits until the requests cause no more calls. Resolves to their usual writes that did not come. */
  async untilDone(operations: readonly Operation[]): Promise<readonly string[]> {
    const [{ calledAt: since, key = '' }] = operations as [Operation];
    const { executor } = this;
    // A request that was refused before any write has left no work behind.
    const isRefused = (operation: Operation): boolean => !isAccepted(operation) && !isError(operation);
    const isIdle = operations.every(isRefused) && !(await executor.callsOf(operations[0] as Operation)).some(isWrite);
    const tails = (isIdle ? [] : operations).flatMap(({ action }) => this.tails.get(action) ?? []);
    const writes = tails.flatMap((tail) => tail.writes);
    let missing = writes;
    const pause = (): Nanos => Math.max(moment, ...tails.map((tail) => pauseBefore(missing, tail)));
    const answeredAt = Math.max(...operations.map(({ returnedAt = since }) => returnedAt));
    const isDone = async (): Promise<boolean> => {
      const open = await executor.calls.flush();
      if (open.some((call) => call.sentAt >= since && !executor.background.has(signatureOf(call)) && isWrite(call)))
        return false;
      const own = executor.ownSince(since, key);
      const last = Math.max(answeredAt, ...own.map((call) => call.answeredAt ?? startOf(call)));
      missing = without(writes, own.map(familyOf));
      return executor.now() - last >= (tails.length > 0 && missing.length === 0 ? 4 * moment : pause());
    };
    await executor.controls.sleep(Math.max(0, answeredAt + moment - executor.now()));
    await executor.until(isDone, milliseconds(2000) + 3 * pause(), moment);
    return missing;
  }

  /** Waits until calls of these families have been made since the request, or until the time is up. */
  async untilMade({ calledAt, key = '' }: Operation, families: readonly string[], limit: Nanos): Promise<boolean> {
    const made = (): string[] => this.executor.ownSince(calledAt, key).map(familyOf);
    return this.executor.until(() => without(families, made()).length === 0, limit, 2 * moment);
  }

  /** Whether the request got no answer soon after a restart. On a busy host, a published port may seem open before its server is. */
  mayBeStarting({ completion, calledAt }: Operation): boolean {
    const restart = this.executor.controls.recorder
      .soFar()
      .events.findLast(({ kind, at }) => kind === 'started' && at > 0);
    return answerOf(completion) === 'unknown' && restart !== undefined && calledAt - restart.at < startLimit;
  }

  /** How long an application may take to repair itself, to redeliver a job, or to start again. */
  recoveryTimeout = (): Nanos => seconds(this.executor.isSimulated() ? 65 : 15);

  /** How long a read may show an old value. Undefined unless the requests are a step and a read. */
  staleFor(requests: readonly FlowRequest[]): Nanos | undefined {
    const [read, other] = requests.map(({ step }) => step).filter(this.isRead);
    return read && !other
      ? toNanos(this.executor.application.actions.get(read)?.staleFor ?? this.recoveryTimeout(), 'staleFor')
      : undefined;
  }
}

const pauseBefore = (missing: readonly string[], { pause, delayed }: Tail): Nanos =>
  delayed === undefined || delayed.some((write) => missing.includes(write)) ? pause : sampleQuiet;

export const withOutput = (instance: Instance, { action, completion }: Operation): Instance =>
  completion.type === 'ok'
    ? { ...instance, outputs: { ...instance.outputs, [outputNameOf(action)]: completion.output } }
    : instance;
