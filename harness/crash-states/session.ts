/** Drives the store through one history: a recording, or a try that continues a part of one. */

import type { TracedStore } from '../core/disks/traced-store.ts';
import { createRecorder, type Recorder } from '../core/history/history.ts';
import { formatDuration, truncate } from '../core/measure/format.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { Controls } from '../core/model/driver.ts';
import type { KnownViolation } from '../core/model/finding.ts';
import { hookFault } from '../core/model/steps.ts';
import type { Completion, History, Invocation, JsonObject, Nanos, NodeId } from '../core/model/types.ts';
import type { Anomaly } from '../core/model/verdict.ts';
import { itemAt } from '../core/util/asserted.ts';
import type { Random } from '../core/util/random.ts';
import type { Store, StoreClient } from '../service/contracts/store.ts';
import { hookOutcome } from './histories.ts';
import type { Observations } from './observations.ts';

/** What all sessions of a run share. */
export interface StoreRun {
  readonly controls: Controls;
  readonly store: Store;
  readonly node: TracedStore;
  readonly known: readonly KnownViolation[];
  /** The names of the known anomalies that need no fault, and so say nothing about a crash. */
  readonly ignored: Set<string>;
  readonly observations: Observations;
  /** The size of the largest value that the store is given. */
  maxSize: number;
  /** The longest that the store has taken to start, or to serve a request. */
  longestWait: Nanos;
}

export interface Failure {
  readonly anomaly: Anomaly;
  /** `wrong`: a rule is broken. Otherwise the store does not work. */
  readonly kind: 'wrong' | 'exited' | 'timed-out';
  /** If the store does not work: what it did, as a clause. */
  readonly problem?: string;
  /** A known failure names this wrong answer, and the history has no other. */
  readonly mayBeKnown?: boolean;
  /**
   * At the timeout, the store still answered a read with something that is no value. This never counts as a refusal.
   */
  readonly servesDamagedData?: boolean;
  /** The failure showed only after the check had killed the store, so that kill may be the cause, and not the crash. */
  readonly followsOwnKill?: boolean;
}

/** A fault after which the node is started again. */
export type Outage = {
  readonly nemesis: 'kill' | 'power' | 'torn-write';
  readonly what: string;
  /** The store had acknowledged a write since its disk was full, so it may not refuse its files. */
  readonly mustRecover?: boolean;
};

/** Returns a duration well above the longest that the store has taken to start or to answer. */
export const usualWait = ({ longestWait }: StoreRun): Nanos => seconds(1) + 2 * longestWait;

/** Returns how long to wait before suspecting that the store will not recover. */
export const shortTimeout = (run: StoreRun): Nanos => usualWait(run) + (run.store.showsWithin ?? 0);

/**
 * Returns how long to wait before reporting that the store does not recover. The margin lets a rule of the contract
 * fail first, because its message says more.
 */
export const fullTimeout = ({ store }: StoreRun): Nanos => store.recoverWithin + seconds(5) + (store.showsWithin ?? 0);

const maxRestarts = 3;
const maxErrorLength = 300;

class Ended extends Error {
  readonly failure: Failure | undefined;

  constructor(failure?: Failure) {
    super('the session has ended');
    this.failure = failure;
  }
}

export class Session {
  readonly run: StoreRun;
  readonly recorder: Recorder;
  readonly now: () => Nanos;
  /** How long each wait may take. */
  timeout: Nanos;
  /** Ends the session at its next wait. */
  isAbandoned = false;
  /** While this is set, hooks may fail, so their calls are not counted. */
  isDiskFull = false;
  readonly #id: NodeId;
  #outage: number | undefined;
  #restarts = 0;
  /** How many of the run's events it has seen. */
  #events: number;

  constructor(run: StoreRun, timeout: Nanos) {
    const { recorder, cluster, clientNodes } = run.controls;
    this.run = run;
    this.timeout = timeout;
    this.now = cluster.now;
    this.recorder = createRecorder(recorder.header);
    this.#id = itemAt(clientNodes, 0);
    this.#events = recorder.soFar().events.length;
  }

  /** Returns the session's history, including the requests to stubs, which the world records for the whole run. */
  soFar = (): History => {
    const { events } = this.run.controls.recorder.soFar();
    for (const event of events.slice(this.#events)) this.recorder.event(event);
    this.#events = events.length;
    return { ...this.recorder.soFar(), endedAt: this.now() };
  };

  clientWith = (random: Random, newNumber: () => number): StoreClient => ({
    random,
    newNumber,
    soFar: this.soFar,
    succeed: this.#succeed,
    hook: this.#hook,
    until: this.#untilUnlessKnown,
  });

  /** Runs `work`, and checks the whole history. Resolves to the failure, if there is one. */
  async attempt(work: () => Promise<unknown>): Promise<Failure | undefined> {
    try {
      await this.run.controls.sleep(0);
      await work();
      return this.#violation();
    } catch (error) {
      if (error instanceof Ended) return error.failure;
      throw error;
    }
  }

  /** Records a fault that lasts until the next start, unless one does already. */
  beginOutage({ nemesis, what }: Outage, at = this.now()): void {
    if (this.#outage !== undefined) return;
    this.#outage = this.#recordFault(nemesis, what, {}, at);
    this.recorder.event({ at, node: this.#id, kind: nemesis === 'power' ? 'power-cut' : 'killed' });
  }

  /** Records that the disk has been full until now. */
  recordFullDisk(what: string, from: Nanos): void {
    this.recorder.heal(this.#recordFault('disk-full', what, {}, from), this.now(), []);
  }

  /**
   * Starts the store, and waits until it is ready.
   *
   * @param restarts how often in a row the restart policy has started it
   */
  async start(restarts = 0): Promise<void> {
    if (this.isAbandoned) throw new Ended();
    this.#restarts = restarts;
    await this.run.node.start();
    if (this.#outage !== undefined) this.recorder.heal(this.#outage, this.now(), []);
    this.#outage = undefined;
    this.recorder.event({ at: this.now(), node: this.#id, kind: 'started' });
    await this.#until(this.run.node.whyNotReady);
  }

  async restart(): Promise<void> {
    this.beginOutage({ nemesis: 'kill', what: 'a kill' });
    await this.run.node.kill();
    await this.start();
  }

  #succeed: StoreClient['succeed'] = async (invocationOf) => {
    let index = 0;
    await this.#until(async () => {
      const invocation = invocationOf();
      // A client is retired after an unknown outcome.
      const process = this.recorder.soFar().operations.filter(({ completion }) => completion.type === 'info').length;
      index = this.recorder.invoke(invocation, process, this.#id, this.now(), 'main');
      const completion = await this.run.controls.perform(invocation, this.#id);
      this.recorder.complete(index, completion, this.now());
      return errorOf(invocation, completion);
    });
    return itemAt(this.recorder.soFar().operations, index);
  };

  #hook: StoreClient['hook'] = async (invocation) => {
    const id = this.#recordFault(hookFault, `${invocation.action} at ${this.#id}`, { ...invocation }, this.now());
    const completion = await this.run.controls.perform(invocation, this.#id);
    const at = this.now();
    this.recorder.event(hookOutcome(at, this.#id, invocation.action, completion));
    this.recorder.heal(id, at, []);
    if (!this.isAbandoned && !this.isDiskFull) this.run.observations.addHookCall(invocation.action, completion);
    return errorOf(invocation, completion);
  };

  /** Like `#until`, but gives up early if the history has a known anomaly, after which the wait might never end. */
  #untilUnlessKnown: StoreClient['until'] = (attempt) => {
    const deadline = this.now() + Math.min(this.timeout, shortTimeout(this.run));
    return this.#until(attempt, () => this.now() >= deadline && this.#anomalies().length > 0);
  };

  /**
   * Repeats `attempt` until it reports nothing missing. A new violation, a final exit or the timeout ends the session.
   */
  async #until(attempt: () => Promise<string | undefined>, givesUp = (): boolean => false): Promise<void> {
    const { run } = this;
    const startedAt = this.now();
    while (!this.isAbandoned) {
      const lack = await attempt();
      const waited = this.now() - startedAt;
      if (lack === undefined) {
        run.longestWait = Math.max(run.longestWait, waited);
        return;
      }
      const violation = this.#violation();
      const isNew = violation !== undefined && !violation.mayBeKnown;
      if (isNew || this.isAbandoned) throw new Ended(violation);
      await this.#requireRunning();
      if (givesUp()) return;
      if (waited >= this.timeout) throw this.#timedOut(startedAt, waited, lack);
      await run.controls.sleep(Math.min(seconds(2), milliseconds(2) + waited / 4));
    }
    throw new Ended(this.#violation());
  }

  /** Applies the node's restart policy. */
  async #requireRunning(): Promise<void> {
    const exit = await this.run.node.exit();
    if (exit === undefined || this.isAbandoned) return;
    if (!exit.restarts || this.#restarts === maxRestarts) {
      const output = truncate(exit.lastOutput, maxErrorLength) || 'no output';
      throw this.#noRecovery('exited', `${this.#id} exited with code ${exit.code} (${output})`);
    }
    this.beginOutage({ nemesis: 'kill', what: `an exit with code ${exit.code}` });
    await this.start(this.#restarts + 1);
  }

  /** Checks the history. Returns the first anomaly that no known failure names, or else the first one. */
  #violation(): Failure | undefined {
    const { known, ignored, observations } = this.run;
    const anomalies = this.#anomalies().filter(({ name }) => !ignored.has(name));
    for (const anomaly of anomalies) observations.addAnomaly(anomaly);
    const unknown = anomalies.find(({ name }) => !known.some(({ anomaly }) => anomaly === name));
    if (unknown !== undefined) return { kind: 'wrong', anomaly: unknown };
    return anomalies[0] && { kind: 'wrong', anomaly: anomalies[0], mayBeKnown: true };
  }

  /** Returns the history's anomalies in the order in which they showed. */
  #anomalies(): Anomaly[] {
    const history = this.soFar();
    const anomalies = this.run.store.rules.flatMap((rule) => rule.check(history).anomalies);
    return withoutReadsOfLosses(anomalies, history).sort(
      (a, b) => Math.max(...a.operations) - Math.max(...b.operations),
    );
  }

  /**
   * Returns the error for a wait that has timed out. An unusable answer is reported only now, because a store may serve
   * a placeholder while it starts.
   */
  #timedOut(startedAt: Nanos, waited: Nanos, lack: string): Ended {
    const after = `after ${formatDuration(waited)}`;
    const last = this.soFar().operations.findLast(({ calledAt }) => calledAt >= startedAt);
    if (last?.completion.type !== 'fail' || !last.completion.notes?.unusable)
      return this.#noRecovery('timed-out', `${after}, ${lack}`);
    const because = `Unexpected value: ${after}, ${truncate(last.completion.error, maxErrorLength)}.`;
    return new Ended({
      kind: 'timed-out',
      servesDamagedData: true,
      anomaly: { name: 'unexpected-value', because, operations: [last.index], at: this.now() },
    });
  }

  #noRecovery(kind: Failure['kind'], what: string): Ended {
    const operations = this.soFar()
      .operations.slice(-1)
      .map(({ index }) => index);
    return new Ended({
      kind,
      problem: what,
      anomaly: { name: 'no-recovery', because: `No recovery: ${what}.`, operations, at: this.now() },
    });
  }

  #recordFault = (nemesis: string, what: string, options: JsonObject, from: Nanos): number =>
    this.recorder.fault({ nemesis, what, options, from, nodes: [this.#id], struck: [] });
}

/**
 * Drops the stale reads of keys with a lost write. The rules report such a loss as both, but a finding has one name.
 */
function withoutReadsOfLosses(anomalies: readonly Anomaly[], history: History): Anomaly[] {
  const keyOf = ({ operations }: Anomaly): string | undefined => history.operations[Math.max(...operations)]?.key;
  const lostKeys = new Set(anomalies.filter(({ name }) => name === 'lost-write').map(keyOf));
  return anomalies.filter((anomaly) => anomaly.name !== 'stale-read' || !lostKeys.has(keyOf(anomaly)));
}

const errorOf = ({ action }: Invocation, completion: Completion): string | undefined =>
  completion.type === 'ok' ? undefined : `\`${action}\` still fails (${truncate(completion.error, maxErrorLength)})`;
