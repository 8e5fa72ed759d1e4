/** Runs the steps of flows under fresh names, one at a time, and waits for their work. */
import { isWrite } from '../../core/calls/effects.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import { type StepInput, stepNameOf } from '../../core/model/flow-step.ts';
import type { Json, JsonObject, Nanos, Operation } from '../../core/model/types.ts';
import { without } from '../../core/util/groups.ts';
import type { ResolvedAction } from '../actions/action.ts';
import { answerOf } from '../actions/answers.ts';
import { requestOf } from '../actions/requests.ts';
import type { Changes, Observer } from '../changes/observer.ts';
import { refusalOf } from '../crash/discover.ts';
import type { Session } from '../crash/session.ts';
import { familyOf, signatureOf, startOf } from '../crash/traffic.ts';

/** One run of a flow. */
export interface Instance {
  readonly key: string;
  readonly user: number;
  readonly input: Json;
  readonly outputs: JsonObject;
  readonly inSecondSession?: true;
}

/** The work that a step leaves for after its answer. */
export interface Tail {
  /** Its writes, by `familyOf`, with those before the answer. */
  readonly writes: readonly string[];
  /** How long it may pause. */
  readonly pause: Nanos;
}

/** The flow cannot go on, so that nothing can be learned about the step. */
export class Refusal extends Error {}

/** How long an application without background work may take to clean up after its answer. */
const moment = milliseconds(25);
const maxAttempts = 6;
/** With this step, an input such as `index % 3` is the same in every run, and one such as `index / 7` never is. */
const indexStep = 12;
/** Names have the same length, so that none is part of another. */
const firstName = 100_001;

export const isAccepted = ({ completion }: Operation): boolean => completion.type === 'ok';
export const isError = ({ completion }: Operation): boolean => ['error', 'unknown'].includes(answerOf(completion));

export class Lab {
  readonly session: Session;
  readonly observer: Observer;
  /** By step. A step without one has done all its work when it answers. */
  readonly tails = new Map<string, Tail>();
  /** The tables and columns that change without any write step. */
  readonly noise = new Set<string>();
  #names = 0;

  constructor(session: Session, observer: Observer) {
    this.session = session;
    this.observer = observer;
  }

  actionOf = (step: string): ResolvedAction => this.session.application.actions.get(step) as ResolvedAction;

  isRead = (step: string): boolean => this.actionOf(step).step?.isRead === true;

  /** All steps of the flow that this one belongs to. */
  stepsAround(step: string): readonly string[] {
    const flow = this.actionOf(step).step?.flow;
    return [...this.session.application.actions].filter(([, other]) => other.step?.flow === flow).map(([name]) => name);
  }

  /** One instance for each user. They get neighbouring indexes and the same random numbers, so they compete for the same things. */
  fresh(step: string, users: number): Instance[] {
    const index = this.#names * indexStep;
    return Array.from({ length: users }, (_, user) => {
      const { input } = requestOf(step, this.actionOf(step), index + user, this.session.controls.random.split('input'));
      const key = `${this.session.prefixOf(step)}${firstName + this.#names++}`;
      return {
        key,
        user: user % (this.session.application.users ?? 1),
        input: (input as StepInput).input,
        outputs: {},
      };
    });
  }

  /** @param side requests of different sides go to different replicas */
  send({ key, ...carried }: Instance, action: string, side = 0): () => Operation {
    const { clientNodes } = this.session.controls;
    return this.session.send(
      { action, key, input: { ...carried, isProbe: true } },
      clientNodes[side % clientNodes.length],
    );
  }

  /** Sends a step and waits for its work. */
  async perform(instance: Instance, step: string, side = 0): Promise<Operation> {
    const operation = await this.session.ended(this.send(instance, step, side));
    if (!this.isRead(step)) await this.untilDone([operation]);
    return operation;
  }

  /** Fresh instances that have come as far as this step. @throws Refusal */
  async before(step: string, users: number): Promise<Instance[]> {
    // After a fault, the first requests may meet dead connections.
    for (let attempt = 1; ; attempt++) {
      const instances = this.fresh(step, users);
      let refused: Operation | undefined;
      for (const [index, instance] of instances.entries()) {
        for (const earlier of refused ? [] : (this.actionOf(step).step?.earlier ?? [])) {
          const operation = await this.session.ended(this.send(instances[index] ?? instance, earlier));
          if (this.tails.has(earlier)) await this.untilDone([operation]);
          instances[index] = withOutput(instances[index] ?? instance, operation);
          if (!isAccepted(operation) && !this.isRead(earlier)) refused = operation;
          if (refused) break;
        }
      }
      if (refused === undefined) return instances;
      if (attempt === maxAttempts)
        throw new Refusal(`\`${refused.action}\` is no longer accepted (${refusalOf(refused)})`);
      await this.session.controls.sleep(milliseconds(100 * 2 ** attempt));
    }
  }

  /** Waits until the requests cause no more calls. */
  async untilDone(operations: readonly Operation[]): Promise<void> {
    const [{ calledAt: since, key = '' }] = operations as [Operation];
    const { session } = this;
    const tails = operations.flatMap(({ action }) => this.tails.get(action) ?? []);
    const [writes, pause] = [
      tails.flatMap((tail) => tail.writes),
      Math.max(moment, ...tails.map((tail) => tail.pause)),
    ];
    const answeredAt = Math.max(...operations.map(({ returnedAt = since }) => returnedAt));
    const isDone = async (): Promise<boolean> => {
      const open = await session.calls.flush();
      if (open.some((call) => call.sentAt >= since && !session.background.has(signatureOf(call)) && isWrite(call)))
        return false;
      const own = session.ownSince(since, key);
      const last = Math.max(answeredAt, ...own.map((call) => call.answeredAt ?? startOf(call)));
      const isComplete = tails.length > 0 && without(writes, own.map(familyOf)).length === 0;
      return session.now() - last >= (isComplete ? 4 * moment : pause);
    };
    await session.controls.sleep(Math.max(0, answeredAt + moment - session.now()));
    await session.until(isDone, milliseconds(2000) + 3 * pause, moment);
  }

  /** Waits until calls of these families have been made since the request, or until the time is up. */
  async untilMade({ calledAt, key = '' }: Operation, families: readonly string[], limit: Nanos): Promise<boolean> {
    const made = (): string[] => this.session.ownSince(calledAt, key).map(familyOf);
    return this.session.until(() => without(families, made()).length === 0, limit, 2 * moment);
  }

  /** How long an application may take to repair itself, to redeliver a job, or to start again. */
  patience = (): Nanos => seconds(this.session.isSimulated() ? 65 : 15);

  drain = (): Promise<Changes> => this.observer.drain();
}

export const withOutput = (instance: Instance, { action, completion }: Operation): Instance =>
  completion.type === 'ok'
    ? { ...instance, outputs: { ...instance.outputs, [stepNameOf(action)]: completion.output } }
    : instance;
