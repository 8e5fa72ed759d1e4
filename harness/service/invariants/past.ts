/** The history as an invariant sees it at the moment of a read. */
import { drawnInputOf, stepInputOf } from '../../core/model/flow-step.ts';
import type { Json, JsonObject, Operation } from '../../core/model/types.ts';
import { restore } from '../json.ts';

/** One request of an action, with all its repeats. */
export interface ActionRequest {
  readonly action: string;
  readonly key: string;
  readonly input: Json;
  /** For a step of a flow: the outputs of the earlier steps, which are known whatever its own outcome is. */
  readonly outputs: JsonObject;
  /**
   * `accepted`: an attempt succeeded. `rejected`: every attempt certainly had no effect. `unknown`: it may or may not have taken
   * effect, and may still do so.
   */
  readonly outcome: 'accepted' | 'rejected' | 'unknown';
  /** The result of the first attempt that succeeded, or null. */
  readonly output: Json;
  /** The attempts. */
  readonly operations: readonly Operation[];
}

/**
 * What the clients knew when an invariant was read. An operation that overlaps the read has an unknown outcome here, even if it
 * succeeded later, because the read may or may not have seen its effect.
 */
export interface HistorySoFar {
  /** All operations that began before the read ended. */
  readonly operations: readonly Operation[];
  /** The requests of one action, in order. */
  requests(action: string): readonly ActionRequest[];
}

const overlapping = { type: 'info', error: 'concurrent with the read' } as const;

/** @param read Default: a read after all operations. */
export function pastOf(all: readonly Operation[], read?: Operation): HistorySoFar {
  let cached: readonly Operation[] | undefined;
  const operations = (): readonly Operation[] => {
    if (read === undefined) return all;
    const { calledAt: from, returnedAt: to = Number.POSITIVE_INFINITY } = read;
    cached ??= all
      .filter(({ index, calledAt }) => index !== read.index && calledAt <= to)
      .map((operation) =>
        operation.returnedAt !== undefined && operation.returnedAt <= from
          ? operation
          : { ...operation, completion: overlapping },
      );
    return cached;
  };
  return {
    get operations() {
      return operations();
    },
    requests(action) {
      const attempts = new Map<string, Operation[]>();
      for (const operation of operations()) {
        if (operation.action !== action || operation.key === undefined) continue;
        attempts.set(operation.key, [...(attempts.get(operation.key) ?? []), operation]);
      }
      return [...attempts].map(([key, group]) => requestOf(action, key, group));
    },
  };
}

function requestOf(action: string, key: string, operations: readonly Operation[]): ActionRequest {
  const success = operations.find(({ completion }) => completion.type === 'ok');
  const isUnknown = operations.some(({ completion }) => completion.type === 'info');
  const outcome = success !== undefined ? 'accepted' : isUnknown ? 'unknown' : 'rejected';
  const [first = {}] = operations;
  return {
    action,
    key,
    input: drawnInputOf(first),
    outputs: stepInputOf(first)?.outputs ?? {},
    outcome,
    output: success === undefined ? null : restore(success.completion),
    operations,
  };
}
