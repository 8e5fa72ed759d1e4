/** Runs recorded requests as the steps of a flow. */

import type { Connection } from '#harness/core/model/target';
import type { Json, Nanos, Operation } from '#harness/core/model/types';
import { itemAt } from '#harness/core/util/asserted';
import { statusOf } from '#harness/service/actions/answers';
import type { Observer } from '../../changes/observer.ts';
import { longIdsIn } from '../../record/check/values.ts';
import { isUuid } from '../../record/plan/hints.ts';
import type { Executor } from '../execute/executor.ts';
import { FlowRunner, type Instance } from '../execute/flows.ts';
import { Stale } from '../rewind/proof.ts';
import { suiteKey } from './capture.ts';
import { answerIn, replayOf } from './client.ts';
import { segmentsOf } from './fields.ts';
import type { GivenValue, Recorded } from './model.ts';
import { Neighbours } from './neighbours.ts';
import { asRead } from './roles.ts';

export class RecordedRunner extends FlowRunner {
  readonly requests: readonly Recorded[];
  readonly neighbours: Neighbours;
  readonly connection: Connection;
  restartedAt: Nanos = 0;
  /** The position of the request whose state the last rewind has restored. */
  position = 0;
  /** Whether the current work is to end before its next request. */
  isHung = (): boolean => false;
  /** The tokens of new logins, in place of recorded ones that no longer work. */
  readonly tokens = new Map<GivenValue, string>();
  /** The step in whose state the application was restarted, and the number of operations that have left it as it was then. */
  clean: { readonly step: string; readonly operations: number } | undefined;

  constructor(executor: Executor, observer: Observer, requests: readonly Recorded[]) {
    super(executor, observer);
    this.requests = requests;
    this.neighbours = new Neighbours(requests);
    this.connection = executor.controls.connect();
    for (const { changes, seeded } of requests) {
      for (const id of longIdsIn([changes, seeded])) {
        if (!this.constants.has(id)) this.constants.set(id, `<id ${this.constants.size + 1}>`);
      }
    }
    for (const request of [...requests, ...requests.map(asRead)])
      replayOf(this.connection).steps.set(request.step, request);
  }

  requestOf = (step: string): Recorded => replayOf(this.connection).steps.get(step) as Recorded;

  operations = (): readonly Operation[] => this.executor.controls.recorder.soFar().operations;

  /** The step in whose state the application was restarted, if no request has got past its authentication since. */
  get unusedSinceRestart(): string | undefined {
    const later = this.operations().slice(this.clean?.operations);
    return later.every(({ completion }) => statusOf(completion) === 401) ? this.clean?.step : undefined;
  }

  /** Whether a service has exited, or a point has killed one. */
  hasDiedSince(since: Nanos): boolean {
    const { faults } = this.executor.controls.recorder.soFar();
    const isKilled = faults.some(({ from, options }) => from >= since && options.fault === 'kill-after');
    return isKilled || this.exits.all().some(({ at }) => at >= since);
  }

  /** Whether the request got HTTP 404 for a random ID that is new in each replay, and that this client has not got. */
  override staysMissing({ action, completion }: Operation, { outputs }: Instance): boolean {
    const { needs, exchange } = this.requestOf(action);
    const isRandomId = (given: GivenValue): boolean =>
      isUuid(given.value) && replayOf(this.connection).varying.has(given);
    const isUntold = ({ producer }: GivenValue): boolean => !(itemAt(this.requests, producer).step in outputs);
    const segments = segmentsOf(exchange);
    const ids = needs.filter(({ value }) => segments.includes(value));
    return statusOf(completion) === 404 && ids.some((id) => isRandomId(id) && isUntold(id) && this.#isAhead(id));
  }

  /** Whether the value was given after the state of the last rewind. */
  #isAhead = ({ producer }: GivenValue): boolean => producer >= this.position;

  override async perform(instance: Instance, step: string, side?: number): Promise<Operation> {
    if (this.isHung()) throw new Stale('the application has stopped answering');
    return super.perform(instance, step, side);
  }

  override isRead = (step: string): boolean => this.requestOf(step).role === 'read';

  override earlierExcept = (step: string): readonly string[] =>
    this.neighbours.before(this.requestOf(step)).map((request) => request.step);

  override stepsAround(step: string): readonly string[] {
    return this.neighbours.around(this.requestOf(step)).map((request) => request.step);
  }

  override isUsed(step: string): boolean {
    return this.requestOf(step).gives.some(({ place }) => !place.startsWith('cookie'));
  }

  override outputOf({ completion }: Operation): Json {
    return answerIn(this.connection, completion.output)?.body ?? null;
  }
}

/** A client that has had no new answer yet, and so sends the recorded values. */
export const recordedInstance: Instance = { key: suiteKey, user: 0, input: null, outputs: {} };
