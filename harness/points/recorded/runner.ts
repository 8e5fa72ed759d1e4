/** Runs recorded requests as the steps of a flow. */

import type { Connection } from '../../core/model/target.ts';
import type { Json, Nanos, Operation } from '../../core/model/types.ts';
import type { Observer } from '../../service/changes/observer.ts';
import { longIdsIn } from '../check/values.ts';
import type { Executor } from '../execute/executor.ts';
import { FlowRunner, type Instance } from '../execute/flows.ts';
import { suiteKey } from './capture.ts';
import { answerIn, replayOf } from './client.ts';
import type { Recorded } from './model.ts';
import { Neighbours } from './neighbours.ts';
import { asRead } from './roles.ts';

export class RecordedRunner extends FlowRunner {
  readonly requests: readonly Recorded[];
  readonly neighbours: Neighbours;
  readonly connection: Connection;
  restartedAt: Nanos = 0;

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
