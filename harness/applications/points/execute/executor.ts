/** Sends requests one at a time, watches their calls, and reads the invariants. */

import { stemOf, withTheirTransactions } from '#harness/core/calls/transactions';
import type { Calls } from '#harness/core/faults/cluster';
import { formatDuration } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Controls } from '#harness/core/model/driver';
import {
  type Call,
  type Invocation,
  type Json,
  missingCallsNote,
  type Nanos,
  type NodeId,
  type Operation,
} from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import type { ResolvedAction } from '#harness/service/actions/action';
import { retryLimit } from '#harness/service/actions/final-phase';
import { isWorthRetrying, keyPrefixOf, requestOf } from '#harness/service/actions/requests';
import type { Invariant } from '#harness/service/invariants/invariant';
import { isSettled, isViolated, readOf } from '#harness/service/invariants/readings';
import { toJson } from '#harness/service/json';
import type { TestedApplication } from '../application.ts';
import {
  type Background,
  backgroundOf,
  inSendingOrder,
  kindOf,
  type NumberedCall,
  numbered,
  type OwnCall,
  ownCalls,
  signatureOf,
  startOf,
  statementOf,
} from '../calls/traffic.ts';
import type { CheckedApplication } from '../check/invariants.ts';
import { competingInput } from './competing-input.ts';

export type Request = Invocation & { readonly key: string };

/** A `step` is worth a line in a log. A `wait` is repeated as its time passes. */
export type Progress = readonly [kind: 'step' | 'wait', text: string];

interface Period {
  readonly from: Nanos;
  readonly to: Nanos;
}

const isWithin = (at: Nanos, { from, to }: Period): boolean => at >= from && at <= to;

const tick = milliseconds(20);
/** A service may clean up after it has answered a read. */
const readTail = milliseconds(200);
/** A system may never fall quiet, if its background traffic has changed since it was observed. */
const quietLimit = seconds(5);

export class Executor {
  readonly controls: Controls;
  readonly calls: Calls;
  readonly application: CheckedApplication;
  readonly progress: (progress: Progress) => void;
  background: Background = new Map();
  /** From the first point until the late effects have been awaited. */
  faultPeriod: Period | undefined;
  /** The kinds of the calls in the idle times, with those that an action makes too. */
  readonly #periodic = new Set<string>();
  /** By action: how long its work pauses at most. */
  readonly quietTimes = new Map<string, Nanos>();
  /** The IDs of writes that have no point, although others with their signature have one. */
  readonly unconfirmed = new Set<number>();
  #firstIdle: Record<'ended' | 'waiting', readonly Call[]> = { ended: [], waiting: [] };
  readonly #idleTimes: Period[] = [];
  readonly #ended: { readonly call: Call; readonly seenAt: Nanos }[] = [];
  readonly #counts = new Map<string, number>();
  /** When invariants were read, and which calls that takes. */
  readonly #reads: Period[] = [];
  readonly #readStatements = new Set<string>();
  #turn = 0;

  constructor(controls: Controls, application: TestedApplication, progress: Executor['progress']) {
    this.controls = controls;
    this.calls = interceptedCalls(controls);
    this.application = application;
    this.progress = progress;
    this.calls.watch((call) => this.#ended.push({ call, seenAt: this.now() }));
  }

  now = (): Nanos => this.controls.cluster.now();

  isSimulated = (): boolean => this.controls.recorder.soFar().header.world === 'sim';

  /** Resolves to false if the time runs out first. */
  async until(isDone: () => boolean | Promise<boolean>, limit: Nanos, pause = tick): Promise<boolean> {
    for (const deadline = this.now() + limit; !(await isDone()); await this.controls.sleep(pause)) {
      if (this.now() >= deadline) return false;
    }
    return true;
  }

  /** Sends nothing for this long. */
  async wait(duration: Nanos, awaited: string): Promise<void> {
    this.progress(['step', `watching ${formatDuration(duration)} for ${awaited}`]);
    await this.until(() => false, duration, milliseconds(250));
  }

  /** Takes the calls since `from` for background traffic. Resolves to whether the invariants hold at the start. */
  async learnIdle(from: Nanos, start: Nanos): Promise<boolean> {
    const waiting = await this.calls.flush();
    this.#idleTimes.push({ from, to: this.now() });
    this.#firstIdle = { ended: this.answeredSince(from), waiting };
    if (from > start) for (const call of this.answeredSince(start)) this.#periodic.add(kindOf(call));
    this.addBackground([]);
    return this.learnReads();
  }

  /** Reads the invariants while nothing else runs, to learn which calls that takes. Resolves to whether they hold. */
  async learnReads(): Promise<boolean> {
    const from = this.now();
    const holds = await this.settle();
    await this.controls.sleep(readTail);
    await this.calls.flush();
    const calls = this.answeredSince(from).filter(({ sentAt }) => sentAt >= from);
    const isRoutine = (call: Call): boolean => this.background.get(signatureOf(call))?.stems.has(stemOf(call)) === true;
    for (const call of calls) if (!isRoutine(call)) this.#readStatements.add(statementOf(call));
    return holds;
  }

  /** Resolves to the calls of a second idle time. */
  async observeIdleAgain(duration: Nanos): Promise<readonly Call[]> {
    const from = this.now();
    await this.wait(duration, 'periodic jobs');
    this.#idleTimes.push({ from, to: this.now() });
    const calls = (await this.recorded()).filter(({ sentAt }) => sentAt >= from);
    for (const call of calls) this.#periodic.add(kindOf(call));
    return calls;
  }

  /** @param later calls of the second idle time */
  addBackground(later: readonly Call[]): void {
    this.background = backgroundOf(this.#firstIdle.ended, this.#firstIdle.waiting, later);
  }

  /** How many of these calls the idle system made per nanosecond. */
  idleRateOf = (calls: readonly Call[]): number =>
    Math.max(
      ...this.#idleTimes.map(
        (idle) => calls.filter(({ sentAt }) => isWithin(sentAt, idle)).length / (idle.to - idle.from),
      ),
    );

  /** Whether the idle system made such a call too. */
  mayBeJob = (call: OwnCall): boolean => !call.hasKey && !call.isPoll && this.#periodic.has(kindOf(call));

  isAmongFaults = (at: Nanos): boolean => this.faultPeriod !== undefined && isWithin(at, this.faultPeriod);

  /** The operations of the actions so far. */
  requests = (): readonly Operation[] =>
    this.controls.recorder.soFar().operations.filter(({ key }) => key !== undefined);

  /** All calls since the run began, answered or not. */
  async recorded(): Promise<readonly Call[]> {
    const open = await this.calls.flush();
    return [...new Map([...open, ...this.#ended.map(({ call }) => call)].map((call) => [call.id, call])).values()];
  }

  answeredSince(since: Nanos): readonly Call[] {
    const recent = this.#ended.slice(this.#ended.findLastIndex(({ seenAt }) => seenAt < since) + 1);
    return recent.map(({ call }) => call).filter(({ answeredAt = -1 }) => answeredAt >= since);
  }

  withoutReads(calls: readonly Call[]): readonly Call[] {
    const isOfRead = (call: Call): boolean =>
      this.#readStatements.has(statementOf(call)) && this.#reads.some((read) => isWithin(call.sentAt, read));
    return withTheirTransactions(inSendingOrder(calls), (call) => !isOfRead(call));
  }

  /** The calls that requests have caused since then. */
  ownSince(since: Nanos, key: string): readonly OwnCall[] {
    return ownCalls(this.withoutReads(this.answeredSince(since)), key, this.background);
  }

  /** The calls that the request has caused so far. */
  async callsOf({ calledAt, key = '' }: Operation): Promise<readonly NumberedCall[]> {
    await this.calls.flush();
    return numbered(this.ownSince(calledAt, key).filter((call) => startOf(call) >= calledAt));
  }

  /** The calls of an earlier request, up to the next request. */
  callsDuring({ index, calledAt, key = '' }: Operation): readonly NumberedCall[] {
    const end = this.controls.recorder.soFar().operations[index + 1]?.calledAt ?? this.now();
    const calls = this.answeredSince(calledAt).filter(({ sentAt }) => sentAt >= calledAt && sentAt < end);
    return numbered(ownCalls(calls, key, this.background));
  }

  /** The calls that any request has caused, in order. */
  ownAmong(calls: readonly Call[]): readonly OwnCall[] {
    const start = this.requests()[0]?.calledAt ?? Number.POSITIVE_INFINITY;
    const own = new Map<number, OwnCall>();
    for (const prefix of new Set([...this.application.actions.keys()].map(this.prefixOf))) {
      for (const call of ownCalls(calls, prefix, this.background)) {
        if (startOf(call) >= start && (call.hasKey || !own.has(call.id))) own.set(call.id, call);
      }
    }
    return [...own.values()].sort((a, b) => startOf(a) - startOf(b));
  }

  /** Whether the request has caused no call for this long. */
  isQuiet(since: Nanos, key: string, duration: Nanos): boolean {
    return this.now() - this.#lastCallSince(since, key) >= duration;
  }

  #lastCallSince = (since: Nanos, key: string): Nanos =>
    Math.max(since, ...this.ownSince(since, key).map((call) => call.answeredAt ?? startOf(call)));

  async untilQuiet(since: Nanos, key: string, duration: Nanos): Promise<void> {
    const deadline = this.now() + quietLimit + duration;
    const timeLeft = (): Nanos => Math.min(deadline, this.#lastCallSince(since, key) + duration) - this.now();
    for (let left = timeLeft(); left > 0; left = timeLeft()) await this.controls.sleep(Math.max(tick, left));
  }

  /** How the keys of the action's requests begin. */
  prefixOf = (name: string): string => keyPrefixOf(name, this.application.actions.get(name));

  /** All steps of the action's flow, or only the action. */
  stepsWith = (name: string): readonly string[] =>
    [...this.application.actions.keys()].filter((other) => this.prefixOf(other) === this.prefixOf(name));

  /** A request with a key that no other has. */
  fresh(name: string): Request {
    const index = this.#counts.get(this.prefixOf(name)) ?? 0;
    this.#counts.set(this.prefixOf(name), index + 1);
    const action = this.application.actions.get(name) as ResolvedAction;
    return requestOf(name, action, index, this.controls.random.split(`${name}:${index}`)) as Request;
  }

  /** A request with a new key that competes with this one. */
  competitorOf({ action: name, input }: Pick<Invocation, 'action' | 'input'>): Request {
    const other = this.fresh(name);
    return { ...other, input: this.competingInput(name, input, other.input) };
  }

  competingInput(name: string, original: Json, fresh: Json): Json {
    const action = this.application.actions.get(name) as ResolvedAction;
    const random = this.controls.random.split('examples');
    const examples = Array.from({ length: 200 }, (_, index) => requestOf(name, action, index, random).input);
    return competingInput(original, fresh, examples);
  }

  note(name: string, data: unknown): void {
    const { recorder, clientNodes } = this.controls;
    recorder.event({ at: this.now(), node: clientNodes[0] as NodeId, kind: 'note', name, data: toJson(data) });
  }

  isIdempotent = (action: string): boolean => this.application.actions.get(action)?.idempotent === true;

  /** Sends a request to the next client node, and returns a function that gives the operation as it is by then. */
  send(request: Invocation, node = this.#nextNode()): () => Operation {
    const read = request.key === undefined ? undefined : this.#reads.pop();
    if (read !== undefined) this.#reads.push({ ...read, to: Math.min(read.to, this.now()) });
    const index = this.controls.invoke(request, node);
    return () => this.controls.recorder.soFar().operations[index] as Operation;
  }

  #nextNode(): NodeId {
    const { clientNodes } = this.controls;
    return clientNodes[this.#turn++ % clientNodes.length] as NodeId;
  }

  /** Every operation ends, because the client has a time limit. */
  async ended(operation: () => Operation): Promise<Operation> {
    await this.until(() => operation().returnedAt !== undefined, Number.POSITIVE_INFINITY, milliseconds(2));
    return operation();
  }

  /**
   * Waits for a request and, if it is idempotent, retries it until its outcome is known. Resolves to the last attempt.
   *
   * @param isHealed the time limit starts when it is true
   */
  async conclude(request: Request, first: () => Operation, isHealed = (): boolean => true): Promise<Operation> {
    let attempt = await this.ended(first);
    let deadline = this.now() + retryLimit;
    for (let pause = milliseconds(100); this.needsRetry(attempt); pause = Math.min(2 * pause, seconds(1))) {
      if (!isHealed()) deadline = this.now() + retryLimit;
      if (this.now() >= deadline) break;
      await this.controls.sleep(pause);
      attempt = await this.ended(this.send(request));
    }
    return attempt;
  }

  perform = (request: Request): Promise<Operation> => this.conclude(request, this.send(request));

  needsRetry = ({ action, completion }: Operation): boolean => this.isIdempotent(action) && isWorthRetrying(completion);

  /**
   * Reads the invariants until all of them hold. Resolves to false if one is violated, or has not held or could not be read by
   * its deadline. The checkers decide which of these it was.
   *
   * @param step The flow has only come this far, so only the invariants about its steps so far are read.
   */
  async settle(step = ''): Promise<boolean> {
    const { next, earlier = [] } = this.application.actions.get(step)?.step ?? {};
    const isDue = ({ actions }: Invariant): boolean =>
      next === undefined || (actions.length > 0 && actions.every((name) => [...earlier, step].includes(name)));
    const all = this.application.invariants.filter((one) => one.read && one.sometimes === undefined && isDue(one));
    const operations = (): readonly Operation[] => this.controls.recorder.soFar().operations;
    let start: Nanos | undefined;
    let due = all;
    for (let pause = milliseconds(50); ; pause = Math.min(Math.round(1.3 * pause), seconds(1))) {
      const from = this.now();
      const reads = await Promise.all(due.map((invariant) => this.ended(this.send(readOf(invariant)))));
      // One period for rounds that follow each other closely, so that the next request ends them all.
      const previous = (this.#reads.at(-1)?.to ?? -1) >= from ? this.#reads.pop() : undefined;
      this.#reads.push({ from: previous?.from ?? from, to: this.now() + readTail });
      start ??= Math.max(...reads.map(({ calledAt }) => calledAt));
      if (due.some((invariant) => isViolated(invariant, operations()))) return false;
      const isOpen = (invariant: Invariant, index: number): boolean =>
        reads[index]?.completion.type !== 'ok' || !isSettled(invariant, operations());
      const open = due.filter(isOpen);
      const [first] = open;
      if (first === undefined && due === all) return true;
      // The work that was awaited may have violated another invariant.
      due = first === undefined ? all : open;
      if (first === undefined) continue;
      const waited = from - start;
      if (open.some(({ within }) => waited >= within)) return false;
      const whole = seconds(Math.floor(waited / seconds(1)));
      if (waited >= seconds(2))
        this.progress([
          'wait',
          `waiting for \`${first.name}\` (${formatDuration(whole)} of ${formatDuration(first.within)})`,
        ]);
      await this.controls.sleep(pause);
    }
  }
}

function interceptedCalls({ cluster, recorder }: Controls) {
  if (cluster.calls !== undefined) return cluster.calls;
  const reason = recorder.soFar().events.find(({ name }) => name === missingCallsNote)?.data;
  throw new HarnessError({
    code: 'missing',
    message: `The calls between the services cannot be intercepted here${typeof reason === 'string' ? `: ${reason}` : ''}.`,
    hint: 'Remove `recordCalls: false` if the service has it. Otherwise run `pitchpole doctor`.',
  });
}
