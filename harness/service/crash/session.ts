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
import { type Background, backgroundOf, linkOf, type OwnCall, ownCalls, signatureOf, startOf } from './traffic.ts';

export type Request = Invocation & { readonly key: string };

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
  /** The links on which an action's calls look the same as the background traffic, such as `api → broker`. */
  opaqueLinks: readonly string[] = [];
  readonly #ended: { readonly call: Call; readonly seenAt: Nanos }[] = [];
  readonly #counts = new Map<string, number>();
  /** When invariants were read, and which calls that takes. */
  readonly #reads: { readonly from: Nanos; readonly to: Nanos }[] = [];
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

  /** Learns the calls that are not caused by requests. Resolves to whether the invariants hold at the start. */
  async observeIdle(): Promise<boolean> {
    const start = this.now();
    await this.controls.sleep(idleTime);
    const waiting = await this.calls.flush();
    const idle = this.answeredSince(start);
    this.background = backgroundOf(idle, waiting);
    const isOpaque = (call: Call): boolean =>
      (call.protocol === 'tls' || call.protocol === 'tcp') && this.background.has(signatureOf(call));
    this.opaqueLinks = [...new Set(idle.filter(isOpaque).map(linkOf))];
    const readFrom = this.now();
    const holds = await this.settle();
    await this.calls.flush();
    const ofReads = this.answeredSince(readFrom).filter(({ sentAt }) => sentAt >= readFrom);
    this.#readSignatures = new Set(ofReads.map(signatureOf).filter((signature) => !this.background.has(signature)));
    return holds;
  }

  answeredSince(since: Nanos): readonly Call[] {
    const recent = this.#ended.slice(this.#ended.findLastIndex(({ seenAt }) => seenAt < since) + 1);
    return recent.map(({ call }) => call).filter(({ answeredAt = -1 }) => answeredAt >= since);
  }

  /** The calls that requests have caused since then. */
  ownSince(since: Nanos, key: string): readonly OwnCall[] {
    const reads = this.#reads.filter(({ to }) => to >= since);
    const isOfRead = (call: Call): boolean =>
      reads.some(({ from, to }) => call.sentAt >= from && call.sentAt <= to) &&
      this.#readSignatures.has(signatureOf(call));
    const calls = this.answeredSince(since).filter((call) => !isOfRead(call));
    return ownCalls(calls, key, this.background);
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
  competitorOf({ action: name, input }: Request): Request {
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
