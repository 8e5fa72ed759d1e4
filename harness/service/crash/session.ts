/** The steps that discovery and trials share: send requests one at a time, watch their calls, and read the invariants. */
import type { Calls } from '../../core/faults/cluster.ts';
import { formatDuration } from '../../core/measure/format.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Controls } from '../../core/model/driver.ts';
import type { Call, Invocation, Nanos, NodeId, Operation } from '../../core/model/types.ts';
import type { Action } from '../actions/action.ts';
import { retryLimit } from '../actions/final-phase.ts';
import { isWorthRetrying, requestOf } from '../actions/requests.ts';
import type { Application } from '../actions/workload.ts';
import type { Invariant } from '../invariants/invariant.ts';
import { isSettled, isViolated, readOf } from '../invariants/readings.ts';
import { competingInput } from './competing-input.ts';
import { type Background, backgroundOf, kindOf, type OwnCall, ownCalls, signatureOf, startOf } from './traffic.ts';

export type Request = Invocation & { readonly key: string };

interface Period {
  readonly from: Nanos;
  readonly to: Nanos;
}

const isWithin = (at: Nanos, { from, to }: Period): boolean => at >= from && at <= to;

const tick = milliseconds(20);
/** Long enough to see a poll twice that runs every second. */
const idleTime = milliseconds(2500);
/** A system may never fall quiet, if its background traffic has changed since it was observed. */
const quietLimit = seconds(5);

export class Session {
  readonly controls: Controls;
  readonly calls: Calls;
  readonly application: Application;
  /** Receives what the run is waiting for. */
  readonly status: (text: string) => void;
  background: Background = new Map();
  /** From the first point until the late effects have been awaited. */
  faultPeriod: Period | undefined;
  /** The kinds of the calls in the second idle time, with those that an action makes too. */
  periodic: ReadonlySet<string> = new Set();
  /** The IDs of writes that have no point, although others with their signature have one. */
  readonly unconfirmed = new Set<number>();
  #firstIdle: Record<'ended' | 'waiting', readonly Call[]> = { ended: [], waiting: [] };
  readonly #idleTimes: Period[] = [];
  readonly #ended: { readonly call: Call; readonly seenAt: Nanos }[] = [];
  readonly #counts = new Map<string, number>();
  /** When invariants were read, and which calls that takes. */
  readonly #reads: Period[] = [];
  #readSignatures = new Set<string>();
  #turn = 0;

  constructor(controls: Controls, calls: Calls, application: Application, status: (text: string) => void) {
    this.controls = controls;
    this.calls = calls;
    this.application = application;
    this.status = status;
    calls.watch((call) => this.#ended.push({ call, seenAt: this.now() }));
  }

  now = (): Nanos => this.controls.cluster.now();

  /** Resolves to false if the time runs out first. */
  async until(isDone: () => boolean | Promise<boolean>, limit: Nanos, pause = tick): Promise<boolean> {
    for (const deadline = this.now() + limit; !(await isDone()); await this.controls.sleep(pause)) {
      if (this.now() >= deadline) return false;
    }
    return true;
  }

  /** Sends nothing for this long. */
  async wait(duration: Nanos, awaited: string): Promise<void> {
    this.status(`watching ${formatDuration(duration)} for ${awaited}`);
    await this.until(() => false, duration, milliseconds(250));
  }

  /** Learns the calls that are not caused by requests. Resolves to whether the invariants hold at the start. */
  async observeIdle(): Promise<boolean> {
    const start = this.now();
    await this.controls.sleep(idleTime);
    const waiting = await this.calls.flush();
    this.#idleTimes.push({ from: start, to: this.now() });
    this.#firstIdle = { ended: this.answeredSince(start), waiting };
    this.addBackground([]);
    const readFrom = this.now();
    const holds = await this.settle();
    await this.calls.flush();
    const ofReads = this.answeredSince(readFrom).filter(({ sentAt }) => sentAt >= readFrom);
    this.#readSignatures = new Set(ofReads.map(signatureOf).filter((signature) => !this.background.has(signature)));
    return holds;
  }

  /** Resolves to the calls of a second idle time. */
  async observeIdleAgain(duration: Nanos): Promise<readonly Call[]> {
    const from = this.now();
    await this.wait(duration, 'periodic jobs');
    this.#idleTimes.push({ from, to: this.now() });
    const calls = (await this.recorded()).filter(({ sentAt }) => sentAt >= from);
    this.periodic = new Set(calls.map(kindOf));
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

  isAmongFaults = (at: Nanos): boolean => this.faultPeriod !== undefined && isWithin(at, this.faultPeriod);

  /** The operations of the actions so far. */
  requests = (): readonly Operation[] =>
    this.controls.recorder.soFar().operations.filter(({ key }) => key !== undefined);

  /** All calls since the session began, answered or not. */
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
      this.#readSignatures.has(signatureOf(call)) && this.#reads.some((read) => isWithin(call.sentAt, read));
    return calls.filter((call) => !isOfRead(call));
  }

  /** The calls that requests have caused since then. */
  ownSince(since: Nanos, key: string): readonly OwnCall[] {
    return ownCalls(this.withoutReads(this.answeredSince(since)), key, this.background);
  }

  /** The calls that any request has caused, in order. */
  ownAmong(calls: readonly Call[]): readonly OwnCall[] {
    const start = this.requests()[0]?.calledAt ?? Number.POSITIVE_INFINITY;
    const own = new Map<number, OwnCall>();
    for (const action of this.application.actions.keys()) {
      for (const call of ownCalls(calls, `${action}-`, this.background)) {
        if (startOf(call) >= start && (call.hasKey || !own.has(call.id))) own.set(call.id, call);
      }
    }
    return [...own.values()].sort((a, b) => startOf(a) - startOf(b));
  }

  /** Whether the request has caused no call for this long. */
  isQuiet(since: Nanos, key: string, duration: Nanos): boolean {
    const times = this.ownSince(since, key).map((call) => call.answeredAt ?? startOf(call));
    return this.now() - Math.max(since, ...times) >= duration;
  }

  async untilQuiet(since: Nanos, key: string, duration: Nanos): Promise<void> {
    await this.until(() => this.isQuiet(since, key, duration), quietLimit + duration);
  }

  /** A request with a key that no other has. */
  fresh(name: string): Request {
    const index = this.#counts.get(name) ?? 0;
    this.#counts.set(name, index + 1);
    const action = this.application.actions.get(name) as Action;
    return requestOf(name, action, index, this.controls.random.split(`${name}:${index}`)) as Request;
  }

  /** A request with a new key that competes with this one. */
  competitorOf({ action: name, input }: Pick<Invocation, 'action' | 'input'>): Request {
    const action = this.application.actions.get(name) as Action;
    const random = this.controls.random.split('examples');
    const examples = Array.from({ length: 200 }, (_, index) => requestOf(name, action, index, random).input);
    const other = this.fresh(name);
    return { ...other, input: competingInput(input, other.input, examples) };
  }

  isIdempotent = (action: string): boolean => this.application.actions.get(action)?.idempotent === true;

  /** Sends a request to the next client node, and returns a function that gives the operation as it is by then. */
  send(request: Invocation, node = this.#nextNode()): () => Operation {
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

  needsRetry = ({ action, completion }: Operation): boolean => this.isIdempotent(action) && isWorthRetrying(completion);

  /**
   * Reads the invariants until all of them hold. Resolves to false if one is violated, or has not held or could not be read by
   * its deadline. The checkers decide which of these it was.
   */
  async settle(): Promise<boolean> {
    const all = this.application.invariants.filter(({ read, sometimes }) => read && sometimes === undefined);
    const operations = (): readonly Operation[] => this.controls.recorder.soFar().operations;
    let start: Nanos | undefined;
    let due = all;
    for (let pause = milliseconds(50); ; pause = Math.min(Math.round(1.3 * pause), seconds(1))) {
      const from = this.now();
      const reads = await Promise.all(due.map((invariant) => this.ended(this.send(readOf(invariant)))));
      this.#reads.push({ from, to: this.now() });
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
        this.status(`waiting for \`${first.name}\` (${formatDuration(whole)} of ${formatDuration(first.within)})`);
      await this.controls.sleep(pause);
    }
  }
}
