/**
 * Saves a written flow from running its earlier steps for every try: each start is made once under a fresh name, and then rewound
 * to. At the first sign that the application does not follow, all tries use fresh names.
 */

import { isWrite } from '#harness/core/calls/effects';
import { serviceOf } from '#harness/core/faults/topology';
import type { Call, Nanos, Operation } from '#harness/core/model/types';
import { saveVisitors } from '#harness/service/users/visitors';
import { NotRewound } from '../../changes/rewind.ts';
import { signatureOf } from '../calls/traffic.ts';
import { differencesOf, isVisible } from '../check/rules.ts';
import type { FlowRunner, Instance, Rewinding, Start, Starting } from '../execute/flows.ts';
import { execute } from '../execute/schedule.ts';
import { freshStart, stateOf } from '../execute/start.ts';
import type { Schedule, StepProfile } from '../model.ts';
import { isProofOld, Stale, staleRead, whyUnfaithful } from './proof.ts';

/** Puts the stores and the visitors' cookies back. */
type Restore = () => Promise<void>;

interface Saved {
  readonly start: Start;
  readonly restore: Restore;
  provenAt: Nanos;
}

/** An invariant counts all requests so far, and a simulated request costs less than a rewind. */
export function mayRewind({ executor, observer, tails }: FlowRunner, steps: readonly StepProfile[]): boolean {
  const { invariants } = executor.application;
  const isRewound = ({ to, isToStub }: Call): boolean => !isToStub && observer.observed.has(serviceOf(to));
  return (
    !executor.isSimulated() &&
    invariants.length + tails.size === 0 &&
    !observer.hasLastingGap() &&
    steps.every(({ calls }) => calls.filter(isWrite).every(isRewound))
  );
}

export class WrittenRewinding implements Rewinding {
  readonly #flows: FlowRunner;
  readonly #steps: ReadonlyMap<string, StepProfile>;
  readonly #saved = new Map<string, Saved>();
  readonly #proven = new Set<string>();
  /** Leads back to where the fresh names left off. */
  #latest: Restore | undefined;
  #givenUp: string | undefined;

  constructor(flows: FlowRunner, steps: readonly StepProfile[]) {
    this.#flows = flows;
    this.#steps = new Map(steps.map((profile) => [profile.step, profile]));
  }

  account = (): string =>
    this.#givenUp === undefined
      ? 'Rewound the stores between the tries.'
      : `Used fresh names for the tries, because ${this.#givenUp}.`;

  isSaved = (key: string): boolean =>
    [...this.#saved.values()].some(({ start }) => start.instances.some((instance) => instance.key === key));

  async prepare({ requests, setup = {} }: Schedule): Promise<boolean> {
    const steps = requests.flatMap(({ step }) => this.#steps.get(step) ?? []);
    const isAboutCaches = steps.length < requests.length || setup.unread !== undefined;
    if (this.#givenUp !== undefined || isAboutCaches) return false;
    for (const profile of steps) await this.#prove(profile);
    return true;
  }

  async startOf(schedule: Schedule, { isClean }: Starting): Promise<Start | undefined> {
    if (isClean || !(await this.prepare(schedule))) return undefined;
    const saved = this.#saved.get(stateOf(schedule)) ?? (await this.#save(schedule));
    if (isProofOld(this.#flows.executor, saved.provenAt) && schedule.setup?.competitors === undefined) {
      await this.#enter(saved);
      const operation = await this.#flows.perform(saved.start.instances[0] as Instance, schedule.before);
      this.check(operation, await this.#flows.executor.callsOf(operation));
      saved.provenAt = this.#flows.executor.now();
    }
    await this.#enter(saved);
    return saved.start;
  }

  check(operation: Operation, calls: readonly Call[]): void {
    const writes = this.#steps.get(operation.action)?.calls.filter(isWrite).map(signatureOf);
    const reason = whyUnfaithful(operation, calls, [...new Set(writes)]);
    if (reason !== undefined) this.#giveUp(`after a rewind before \`${operation.action}\`, ${reason}`);
  }

  async leave(): Promise<void> {
    const restore = this.#latest;
    this.#latest = undefined;
    await restore?.();
  }

  /** Runs the step, undoes it, and runs it again. */
  async #prove({ step }: StepProfile): Promise<void> {
    if (this.#proven.has(step)) return;
    this.#proven.add(step);
    const flows = this.#flows;
    const schedule: Schedule = {
      before: step,
      requests: [{ step }],
      moves: [{ do: 'send', request: 0 }, { do: 'read' }],
    };
    const first = await execute(flows, schedule);
    const afterFirst = await this.#mark();
    const saved = this.#saved.get(stateOf(schedule)) as Saved;
    await this.#enter(saved);
    const stale = await staleRead(flows, saved.start.instances[0] as Instance, first);
    if (stale !== undefined) {
      // That is the state which the cache knows.
      this.#latest = afterFirst;
      this.#giveUp(`\`${stale}\` does not follow a rewind`);
    }
    const second = await execute(flows, { ...schedule, isUnread: true });
    const [drift] = differencesOf(second, [first], flows.profile).filter((fact) => !isVisible(fact));
    if (drift === undefined) return;
    this.#latest = undefined;
    this.#giveUp(`\`${step}\` changes \`${drift.subject}${drift.path}\` in another way after a rewind`);
  }

  async #save(schedule: Schedule): Promise<Saved> {
    const start = await freshStart(this.#flows, schedule);
    const restore = await this.#mark();
    const saved = { start: { ...start, isRewound: true }, restore, provenAt: this.#flows.executor.now() };
    this.#saved.set(start.state, saved);
    return saved;
  }

  async #enter({ restore }: Saved): Promise<void> {
    this.#flows.unused = undefined;
    this.#latest ??= await this.#mark();
    await restore();
  }

  async #mark(): Promise<Restore> {
    const { observer, executor } = this.#flows;
    const refused = (error: unknown): never => {
      if (error instanceof NotRewound) this.#giveUp(error.message);
      throw error;
    };
    const mark = await observer.mark().catch(refused);
    const restoreVisitors = saveVisitors(executor.controls.connect());
    return async () => {
      // If no ID is used twice, no cache has an old entry for it.
      await observer.rewind(mark, { counters: 'kept' }).catch(refused);
      restoreVisitors();
    };
  }

  #giveUp(reason: string): never {
    this.#givenUp ??= reason;
    throw new Stale(reason);
  }
}
