/** One run of a trial or a reference: a flow that has come as far as some step, and all that changes from there. */
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Json, Nanos, Operation } from '../../core/model/types.ts';
import { answerOf } from '../actions/answers.ts';
import type { Change } from '../changes/source.ts';
import { type Clean, cleaner, type Fact, factsBetween, factsOfChanges, merged, type Stage } from './facts.ts';
import { type Instance, isError, type Lab, withOutput } from './lab.ts';
import { differencesFrom, type Observation, type Reference } from './references.ts';

/** The operation of each read of the flow. */
type Look = ReadonlyMap<string, Operation>;

/** How far a run goes. */
export interface Plan {
  /** It runs the later steps, and the flow again. */
  readonly isThorough: boolean;
  /** Until this time, a stage is repeated if it matches none of `expected`. */
  readonly until?: Nanos;
  readonly expected?: readonly Reference[];
}

const maxReadAttempts = 8;

export class Scene {
  /** With the outputs of all reads, which a step may need although the flow has not come so far. */
  readonly instances: readonly Instance[];
  readonly #lab: Lab;
  readonly #step: string;
  readonly #before: ReadonlyMap<string, Look>;
  readonly #clean: Clean;
  readonly #changes = { store: [] as Change[], provider: [] as Change[] };
  readonly #facts = new Map<Stage, readonly Fact[]>();

  /** @throws Refusal */
  static async open(lab: Lab, step: string, users = 1): Promise<Scene> {
    const instances = await lab.before(step, users);
    const looks = new Map<string, Look>();
    for (const instance of instances) looks.set(instance.key, await look(lab, instance, step));
    await lab.session.controls.sleep(milliseconds(10));
    await lab.drain();
    return new Scene(lab, step, instances, looks);
  }

  private constructor(lab: Lab, step: string, instances: readonly Instance[], before: ReadonlyMap<string, Look>) {
    this.#lab = lab;
    this.#step = step;
    this.#before = before;
    this.instances = instances.map((instance) => {
      const { outputs } = [...(before.get(instance.key)?.values() ?? [])].reduce(withOutput, instance);
      return { ...instance, outputs: { ...outputs, ...instance.outputs } };
    });
    const names = instances.map(
      ({ key }, index) => [key.toLowerCase(), index === 0 ? '<name>' : '<other name>'] as const,
    );
    this.#clean = cleaner(lab.session.prefixOf(step), new Map(names));
  }

  /** Resolves to whether any store or provider has changed since the last call. */
  async collect(): Promise<boolean> {
    const { stores, providers } = await this.#lab.drain();
    this.#changes.store.push(...stores);
    this.#changes.provider.push(...providers);
    return providers.length > 0 || this.#storeFacts('at once', stores).length > 0;
  }

  /**
   * Notes the facts of a stage. A second call for the same stage replaces them.
   *
   * @param views the flow's reads run with the outputs of each
   * @param answered the operations whose answers belong to the stage
   */
  async note(stage: Stage, views: readonly Instance[], answered: readonly Operation[] = []): Promise<void> {
    await this.collect();
    const facts = [
      ...this.#storeFacts(stage, this.#changes.store),
      ...factsOfChanges(stage, 'provider', this.#changes.provider, this.#clean),
      ...(await this.#clientFacts(stage, views)),
      ...answered.map((operation) => answerFact(stage, operation)),
    ];
    this.#facts.set(stage, facts);
  }

  /**
   * Runs the later steps, and then the whole flow under the same name. That is where a row shows that should have been deleted.
   *
   * @param done the steps that have been sent
   */
  async probe(views: readonly Instance[], done: readonly string[]): Promise<void> {
    const steps = this.#lab.stepsAround(this.#step);
    const later = steps.slice(steps.indexOf(this.#step)).filter((step) => !done.includes(step));
    const { view, operations } = await this.#perform(views[0] as Instance, later);
    await this.note('later', [view, ...views.slice(1)], operations);
    // To an invariant, a new request under an old name would look like a repeat.
    const isCounted = (step: string): boolean =>
      this.#lab.session.application.invariants.some(({ actions }) => actions.includes(step));
    const again = await this.#perform(
      view,
      steps.filter((step) => !isCounted(step)),
    );
    this.#facts.set(
      'again',
      again.operations.map((operation) => answerFact('again', operation)),
    );
  }

  /** Repeats what notes a stage, for as long as the plan gives the application to repair itself. */
  async repeat({ until = 0, expected = [] }: Plan, action: () => Promise<void>): Promise<void> {
    const { session } = this.#lab;
    const matches = (reference: Reference): boolean =>
      reference.runs.length > 1 && differencesFrom(reference, this.observation([], [])).length === 0;
    const isSettled = (): boolean => session.now() >= until || expected.some(matches);
    await session.until(() => action().then(isSettled), Number.POSITIVE_INFINITY, seconds(1));
  }

  observation = (accepted: readonly boolean[], operations: readonly Operation[]): Observation => ({
    accepted,
    operations,
    stages: [...this.#facts.keys()],
    facts: [...this.#facts.values()].flat(),
  });

  async #perform(start: Instance, steps: readonly string[]) {
    let view = start;
    const operations: Operation[] = [];
    for (const step of steps.slice(0, steps.findLastIndex((other) => !this.#lab.isRead(other)) + 1)) {
      const operation = await this.#lab.perform(view, step);
      view = withOutput(view, operation);
      if (!this.#lab.isRead(step)) operations.push(operation);
    }
    return { view, operations };
  }

  #storeFacts = (stage: Stage, changes: readonly Change[]): Fact[] =>
    factsOfChanges(stage, 'store', changes, this.#clean).filter(
      ({ subject, path }) => !this.#lab.noise.has(subject) && !this.#lab.noise.has(subject + path),
    );

  async #clientFacts(stage: Stage, views: readonly Instance[]): Promise<Fact[]> {
    const all: Fact[][] = [];
    for (const view of views) {
      const before = this.#before.get(view.key);
      const after = [...(await look(this.#lab, view, this.#step, before))];
      all.push(
        after.flatMap(([subject, operation]) => [
          answerFact(stage, operation),
          ...factsBetween(
            { stage, source: 'client', subject },
            outputOf(before?.get(subject)).map((output) => this.#lab.observer.safe(output, subject)),
            outputOf(operation).map((output) => this.#lab.observer.safe(output, subject)),
            this.#clean,
          ),
        ]),
      );
    }
    return merged(all);
  }
}

const outputOf = (operation: Operation | undefined): Json[] =>
  operation?.completion.type === 'ok' ? [operation.completion.output] : [];

/** Which refusal it was does not count, because one that comes from a constraint may have another status. */
function answerFact(stage: Stage, { action: subject, completion }: Operation): Fact {
  const words = {
    accepted: 'succeeds',
    refused: 'is refused',
    denied: 'is refused',
    error: 'fails',
    exception: 'fails',
    unknown: 'fails',
  };
  const value = completion.type === 'ok' && completion.notes?.notFound ? 'finds nothing' : words[answerOf(completion)];
  return { stage, source: 'client', subject, path: '', aspect: 'answer', value };
}

/** Runs all reads of the step's flow. A read that newly fails is repeated, because a fault may have left a dead connection. */
export async function look(lab: Lab, start: Instance, step: string, before?: Look): Promise<Look> {
  const operations = new Map<string, Operation>();
  let instance = start;
  for (const read of lab.stepsAround(step).filter(lab.isRead)) {
    const earlier = before?.get(read);
    let operation = await lab.perform(instance, read);
    for (let attempt = 1; attempt < maxReadAttempts && isError(operation) && earlier && !isError(earlier); attempt++) {
      await lab.session.controls.sleep(milliseconds(100 * attempt));
      operation = await lab.perform(instance, read);
    }
    operations.set(read, operation);
    instance = withOutput(instance, operation);
  }
  return operations;
}
