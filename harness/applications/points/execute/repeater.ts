import { seconds } from '#harness/core/model/define';
import type { Nanos, Operation } from '#harness/core/model/types';
import { answerOf, httpStatusOf, isAccepted } from '#harness/service/actions/answers';
import type { Change } from '../../changes/source.ts';
import { factsOfRows } from '../check/facts.ts';
import { isIgnored } from '../check/rules.ts';
import type { Competitors, Fact, Setup } from '../model.ts';
import type { Executor } from './executor.ts';
import { type FlowRunner, type Instance, Refusal } from './flows.ts';
import { sendAsCompetitor } from './start.ts';

/** A throttle may let one more request through by design, so HTTP 429 is no limit. */
export const isLimit = ({ completion }: Operation): boolean =>
  answerOf(completion) === 'refused' || [403, 404, 423].includes(httpStatusOf(completion));

/** A refusal that outlasts this is not that of a throttle. */
export const throttlePause = (executor: Executor): Nanos => seconds(executor.isSimulated() ? 65 : 5);

/** Sends one step again and again, first as the flow's own client and then as its competitors. */
export class Repeater {
  accepted = 0;
  refused: Operation | undefined;
  #owner: Instance | undefined;
  readonly #flows: FlowRunner;
  readonly #step: string;
  readonly #setup: Setup;

  constructor(flows: FlowRunner, step: string, setup: Setup) {
    this.#flows = flows;
    this.#step = step;
    this.#setup = setup;
  }

  get isAtLimit(): boolean {
    return this.refused !== undefined && isLimit(this.refused);
  }

  /** Goes on until this many are accepted in all, or one is not. Resolves to what the requests have changed. */
  async upTo(total: number): Promise<readonly Fact[]> {
    const { executor, observer, profile, originOf } = this.#flows;
    this.#flows.unused = undefined;
    await this.#flows.rewinding?.leave?.();
    const changes: (readonly Change[])[] = [];
    while (this.accepted < total && this.refused === undefined) {
      executor.progress(['wait', `looking for a limit of \`${this.#step}\` (${this.accepted} accepted)`]);
      const operation = await this.#send();
      // A snapshot must see each version of a row, or a secret in it would stay readable in the calls.
      changes.push((await observer.drain()).stores);
      if (isAccepted(operation)) this.accepted++;
      else this.refused = operation;
    }
    const facts = factsOfRows(changes.flat(), originOf(this.#owner ? [this.#owner] : []));
    return facts.filter((fact) => !isIgnored(fact, profile));
  }

  /** Whether the step is still refused after a pause. If not, a throttle refused it, and might recover during a hold. */
  async isLasting(): Promise<boolean> {
    const { executor } = this.#flows;
    await executor.controls.sleep(throttlePause(executor));
    return !isAccepted(await this.#send());
  }

  async #send(): Promise<Operation> {
    const [flows, step, setup] = [this.#flows, this.#step, this.#setup];
    if (this.#owner) return sendAsCompetitor(flows, this.#owner, step, setup.competitors as Competitors, this.accepted);
    try {
      [this.#owner] = await flows.before(step, 1, setup, 1);
    } catch (error) {
      if (error instanceof Refusal) return error.operation;
      throw error;
    }
    await flows.observer.drain();
    return flows.perform(this.#owner as Instance, step);
  }
}
