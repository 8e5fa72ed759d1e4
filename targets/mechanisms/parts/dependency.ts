/**
 * The service that others guard themselves against: it answers after a while, and fails or takes longer as the nemesis
 * `dependency` tells it. So many workers serve; more requests than that wait. It drops those whose callers have given up.
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json, JsonObject } from '../../../harness/core/model/types.ts';
import { field, numberField } from './fields.ts';
import { createService } from './service.ts';

export interface DependencyOptions {
  /** Of its metrics, such as `retry_dependency`. */
  readonly prefix: string;
  readonly serviceMs: number;
  readonly workers: number;
  /** What a request does, where it does anything: it is answered with what `done` is told. */
  perform?(body: Json, done: (result: JsonObject) => void): void;
}

/** Its requests are messages `{ type: 'call', id, leftMs }`; it answers `{ type: 'answer', id, outcome }`. */
export function createDependency(
  environment: Environment,
  { prefix, serviceMs, workers, perform = (_, done) => done({}) }: DependencyOptions,
): Node & Required<Pick<Node, 'control'>> {
  const { clock, network, metrics, random } = environment;
  const service = createService(environment, { workers });
  let illness = { failureRate: 0, latencyMs: 0 };
  return {
    start() {},
    onMessage(from, body) {
      const expires = clock.monotonic() + numberField(body, 'leftMs', Number.POSITIVE_INFINITY) * 1e6;
      const outcome = random.chance(illness.failureRate) ? 'error' : 'ok';
      const answer = (result: JsonObject): void =>
        network.send(from, { type: 'answer', id: field(body, 'id'), outcome, ...result });
      const serve = (): void => {
        metrics.add(`${prefix}_served_total`);
        if (outcome === 'ok') perform(body, answer);
        else answer({});
      };
      service.submit((serviceMs + illness.latencyMs) * 1e6, serve, () => expires <= clock.monotonic());
      metrics.set(`${prefix}_queue_length`, service.waiting());
    },
    onRequest: (_, reply) => reply({ outcome: 'error' }),
    inspect: () => ({ role: 'dependency', ...illness, waiting: service.waiting() }),
    control(body) {
      illness = { failureRate: numberField(body, 'failureRate', 0), latencyMs: numberField(body, 'latencyMs', 0) };
      return illness;
    },
  };
}
