/** A circuit breaker (P9) for each dependency, with the settings of its own reference. */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { type Breaker, createBreaker } from '../circuit-breaker/breaker.ts';
import { settingsOf } from '../circuit-breaker/settings.ts';

export interface Breakers {
  /** To be told how the attempt went; undefined where it may not be made. */
  admit(to: NodeId): ((isOk: boolean) => void) | undefined;
}

export function createBreakers({ clock, random }: Environment): Breakers {
  const breakers = new Map<NodeId, Breaker>();
  return {
    admit(to) {
      const breaker = breakers.get(to) ?? createBreaker(settingsOf({}), random, () => {});
      breakers.set(to, breaker);
      const admission = breaker.admit(clock.monotonic());
      if ('refused' in admission) return undefined;
      return (isOk) => breaker.record(admission, { failed: !isOk, slow: false }, clock.monotonic());
    },
  };
}
