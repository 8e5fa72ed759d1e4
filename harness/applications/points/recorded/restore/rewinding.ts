/**
 * Finds the cheapest restore method after which a recorded write replays, when the write is first needed. If that
 * method stops working, the next one is tried.
 */

import { BlockedByLock, NotRewound } from '#harness/applications/changes/rewind';
import type { Call, Nanos, Operation } from '#harness/core/model/types';
import { assert } from '#harness/core/util/errors';
import { batchesOf, isEffect } from '../../calls/batches.ts';
import { factsOf } from '../../check/facts.ts';
import { isVisible } from '../../check/rules.ts';
import { type Rewinding, type Start, type Starting, withOutput } from '../../execute/flows.ts';
import { profileOf, type Sample } from '../../learn/flows.ts';
import type { Execution, FlowRequest, Schedule, StepProfile, View } from '../../model.ts';
import { isProofOld, LeftOut, Stale } from '../../rewind/proof.ts';
import { hasPassword } from '../fields.ts';
import type { Recorded } from '../model.ts';
import { preparationsOf } from '../preparations.ts';
import { type RecordedRunner, recordedInstance } from '../runner.ts';
import { appliesTo, methods, type RestoreMethod, restore, rewindTo, type Saved } from './methods.ts';
import { lostSession, Repairs } from './repairs.ts';
import { type Trial, tryMethod, whyUnlike } from './trial.ts';

interface Proven {
  readonly request: Recorded;
  readonly method: RestoreMethod;
  readonly profile: StepProfile;
  provenAt: Nanos;
}

/** A restore method is dropped after this many mismatches. A single one may be due to a dead connection. */
const maxMismatches = 2;

/** A write that was sent alone did not do what it was seen to do. */
class Mismatch extends Stale {
  readonly step: string;

  constructor(step: string, reason: string) {
    super(reason);
    this.step = step;
  }
}

export class RecordedRewinding implements Rewinding {
  /** Restarts are slow, so they are left until all else is tried. */
  mayRestart = false;
  /** By step: its last proof, even if that no longer holds. */
  readonly replayed = new Map<string, Proven>();
  /** By step: why it cannot be tested, or not without a restart. */
  readonly reasons = new Map<string, string>();
  /** The steps whose effect no read shows. */
  readonly unread = new Set<string>();
  /** By step: the state in which one unit is left for it. */
  readonly atLimit = new Map<string, Saved>();
  readonly repairs: Repairs;
  readonly #flows: RecordedRunner;
  readonly #pause: Nanos;
  readonly #proven = new Map<string, Proven>();
  #methods = methods;
  /** By step: the methods that have not failed yet. */
  readonly #left = new Map<string, RestoreMethod[]>();
  readonly #mismatches = new Map<string, number>();
  readonly #starts = new Map<string, Start>();
  readonly #runs = new Map<string, number>();

  constructor(flows: RecordedRunner, pause: Nanos) {
    this.#flows = flows;
    this.#pause = pause;
    this.repairs = new Repairs(flows);
  }

  /** The method that new writes try first. */
  get usualMethod(): RestoreMethod {
    return this.#methods[0] as RestoreMethod;
  }

  proofOf(step: string): Proven {
    const proven = this.#proven.get(step);
    assert(proven !== undefined, `${step} has not been replayed`);
    return proven;
  }

  /** Tries restore methods until the write replays, and returns what the write does. Undefined if none works. */
  async profileOf(request: Recorded): Promise<StepProfile | undefined> {
    const { step, route } = request;
    const left = this.#left.get(step) ?? this.#methods.filter((method) => appliesTo(method, this.#flows, request));
    this.#left.set(step, left);
    for (let [method] = left; method !== undefined && !this.#proven.has(step); [method] = left) {
      if (method.restarts && !this.mayRestart) break;
      this.#flows.executor.progress(['step', `replaying \`${route}\` after ${method.name}`]);
      try {
        const trial = await this.#try(request, method);
        if (typeof trial === 'string') {
          // The later methods may fail for reasons of their own.
          if (method === methods[0] || !this.reasons.has(step))
            this.reasons.set(step, `after ${method.name}, ${trial}`);
          left.shift();
        } else this.#learn(trial, method);
      } catch (error) {
        if (!(error instanceof NotRewound || error instanceof LeftOut)) throw error;
        this.reasons.set(step, error.message);
        // A restart ends a transaction that the application keeps open.
        if (error instanceof BlockedByLock) left.shift();
        else left.length = 0;
      }
    }
    return this.#proven.get(step)?.profile;
  }

  #try = (request: Recorded, method: RestoreMethod): Promise<Trial | string> =>
    this.repairs.withRetry(method, () => tryMethod(this.#flows, request, method, this.#pause));

  async prepare(schedule: Schedule): Promise<boolean> {
    const { requests, moves } = schedule;
    for (const request of requests.map(({ step }) => this.#flows.requestOf(step))) {
      if (request.role === 'write' && (await this.profileOf(request)) === undefined) {
        throw new LeftOut(`\`${request.route}\` no longer replays: ${this.reasons.get(request.step)}`);
      }
    }
    const kills = moves.some((move) => move.do === 'inject' && move.site.fault === 'kill-after');
    if (kills && (this.repairs.endsSessions || this.#methodFor(schedule).sessions === 'renewed')) {
      throw new LeftOut(lostSession);
    }
    return true;
  }

  #methodFor({ requests }: Schedule): RestoreMethod {
    const needed = requests.map(({ step }) => this.#proven.get(step)?.method);
    return methods.findLast((one) => needed.includes(one)) as RestoreMethod;
  }

  async guard(schedule: Schedule, execute: () => Promise<Execution>): Promise<Execution> {
    await this.prepare(schedule);
    const method = this.#methodFor(schedule);
    try {
      const execution = await this.repairs.withRetry(method, execute);
      if (execution.exits?.length) {
        // Its later requests may have been refused only because their session had ended.
        if (method.sessions === 'renewed') throw new LeftOut('the recorded session did not survive an exit');
        await this.repairs.withRetry(method, () => this.#proveAgain(this.proofOf(schedule.before)));
      }
      return execution;
    } catch (error) {
      if (error instanceof Mismatch) this.#noteMismatch(error);
      throw error;
    }
  }

  async startOf(schedule: Schedule, { isClean = false, isBaseline, isThorough }: Starting): Promise<Start> {
    await this.prepare(schedule);
    const proven = this.proofOf(schedule.before);
    const method = this.#methodFor(schedule);
    const saved = schedule.setup?.used === undefined ? undefined : this.atLimit.get(schedule.before);
    const start = await this.#viewedStart(proven.request, method, saved);
    if (!method.restarts && !isClean && this.#isOld(proven)) await this.#proveAgain(proven);

    // A rollback uses up IDs. Every second run of a baseline has other IDs too, so that nothing is expected of them.
    const series = JSON.stringify([schedule, isThorough]);
    const count = (this.#runs.get(series) ?? 0) + 1;
    if (isBaseline) this.#runs.set(series, count);
    const counters = isBaseline && count % 2 === 0 ? 'ahead' : 'marked';
    await restore(this.#flows, proven.request, { ...method, restarts: method.restarts || isClean }, counters);
    if (saved === undefined) return this.#prepared(start, schedule);
    await rewindTo(this.#flows, saved, counters);
    return start;
  }

  async #prepared(start: Start, { before, requests }: Schedule): Promise<Start> {
    const flows = this.#flows;
    const later = flows.requestOf((requests.at(-1) as FlowRequest).step);
    const preparations = preparationsOf(flows.requests, flows.requestOf(before), later);
    if (preparations.length === 0) return start;
    let instance = recordedInstance;
    for (const { step } of preparations) instance = withOutput(instance, await flows.perform(instance, step));
    await flows.observer.drain();
    return { ...start, instances: [instance], isPrepared: true };
  }

  check(operation: Operation, calls: readonly Call[]): void {
    const step = operation.action;
    const reason = whyUnlike(this.#proven.get(step)?.request ?? this.#flows.requestOf(step), operation, calls);
    if (reason !== undefined) throw new Mismatch(step, reason);
  }

  #noteMismatch({ step, message: reason }: Mismatch): void {
    const mismatches = (this.#mismatches.get(step) ?? 0) + 1;
    this.#mismatches.set(step, mismatches);
    if (mismatches >= maxMismatches) this.#left.get(step)?.shift();
    this.reasons.set(step, reason);
    this.#proven.delete(step);
    this.#starts.clear();
    this.#runs.clear();
  }

  #learn({ request, samples }: Trial, method: RestoreMethod): void {
    const { step, route } = request;
    const profile = profileOf(this.#flows, samples, this.#pause, `suite.${route}`);
    if (profile.tables.size === 0 && !samples.every(isShown)) throw new LeftOut('it changes nothing that is compared');
    if (!batchesOf(profile.calls).some(isEffect))
      throw new LeftOut('no call of it was seen to write, so none can be held');
    // The effect of a sign-up or a login is that later requests succeed.
    if (!samples.some(isShown) && !hasPassword(request.exchange)) this.unread.add(step);
    // An application that needs these has a cache, which only a read can show.
    const hasCache = method.restarts || method.sessions === 'renamed';
    if (hasCache || request.hasChangedFiles) this.#flows.shownInRows.delete(step);
    this.reasons.delete(step);
    const proven = { request, method, profile, provenAt: this.#flows.executor.now() };
    this.#proven.set(step, proven);
    this.replayed.set(step, proven);
    if (this.#methods === methods && method.sessions !== 'recorded' && !method.restarts) this.#prefer(method);
    const [before] = samples[0].snapshots[0]?.views[0] ?? [];
    this.#starts.set(step + method.name, startWith(step, before as View));
  }

  /**
   * Makes `method` the first to try, because the application keeps sessions in memory. The writes that replayed after a
   * plain rewind may have done so by chance, so they must be proven again.
   */
  #prefer(method: RestoreMethod): never {
    this.#methods = [...new Set([method, ...methods])];
    for (const [step, proven] of this.#proven) {
      if (proven.method !== methods[0] || !appliesTo(method, this.#flows, proven.request)) continue;
      this.#proven.delete(step);
      this.#left.delete(step);
    }
    this.#runs.clear();
    throw new Stale('the application remembers sessions');
  }

  async #viewedStart(request: Recorded, method: RestoreMethod, saved: Saved | undefined): Promise<Start> {
    const name = request.step + method.name + (saved ? ' at its limit' : '');
    const start =
      this.#starts.get(name) ?? (await this.repairs.withRetry(method, () => this.#view(request, method, saved)));
    this.#starts.set(name, start);
    return start;
  }

  async #view(request: Recorded, method: RestoreMethod, saved: Saved | undefined): Promise<Start> {
    const flows = this.#flows;
    await restore(flows, request, method);
    if (saved === undefined) return startWith(request.step, await flows.view(recordedInstance, request.step));
    await rewindTo(flows, saved);
    const views = new Map<string, View>();
    for (const instance of saved.instances) views.set(instance.key, await flows.view(instance, request.step));
    return { state: request.step, instances: saved.instances, views, isRewound: true, isPrepared: true };
  }

  #isOld({ provenAt }: Proven): boolean {
    const { executor, restartedAt } = this.#flows;
    return restartedAt >= provenAt || this.#flows.hasDiedSince(provenAt) || isProofOld(executor, provenAt);
  }

  async #proveAgain(proven: Proven): Promise<void> {
    const { executor } = this.#flows;
    await restore(this.#flows, proven.request, proven.method);
    const operation = await this.#flows.perform(recordedInstance, proven.request.step);
    this.check(operation, await executor.callsOf(operation));
    proven.provenAt = executor.now();
  }
}

const isShown = (sample: Sample): boolean =>
  [...factsOf(sample).values()].some((fact) => isVisible(fact) && fact.aspect !== 'answer');

const startWith = (step: string, view: View): Start => ({
  state: step,
  instances: [recordedInstance],
  views: new Map([[recordedInstance.key, view]]),
  isRewound: true,
});
