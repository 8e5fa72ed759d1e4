/** Scenarios taken from the built-in mechanisms, so that libraries are tested under the same conditions. */
import { crashes } from '#checkers/availability/crashes';
import { goodput } from '#checkers/availability/goodput';
import { isolation } from '#checkers/traffic/bulkhead';
import { deadline } from '#checkers/traffic/deadline';
import type { Scenario } from '#harness/core/model/target';
import type { Target } from '../../catalogue/flaws.ts';
import { bulkhead } from '../../mechanisms/bulkhead/patterns.ts';
import { cache } from '../../mechanisms/cache/patterns.ts';
import { circuitBreaker } from '../../mechanisms/circuit-breaker/patterns.ts';
import { rateLimit } from '../../mechanisms/rate-limit/patterns.ts';
import { retry } from '../../mechanisms/retry/patterns.ts';

/** The union of a target's flaw names. */
type FlawOf<T extends Target> = NonNullable<T['patterns'][number]['flaws']>[number]['name'];

function scenarioOf<T extends Target>(target: T, name: FlawOf<T>): Scenario {
  const flaw = target.patterns.flatMap(({ flaws = [] }) => flaws).find((candidate) => candidate.name === name);
  if (flaw === undefined) throw new Error(`${target.name} has no flaw ${name}`);
  return flaw.scenario;
}

/** A dependency fails for a few seconds, then recovers. */
export const failingDependency = scenarioOf(circuitBreaker, 'never-half-opens');
/** One of several dependencies hangs. The checkers of the built-in bulkhead's permits do not apply to libraries. */
export const hangingDependency: Scenario = {
  ...scenarioOf(bulkhead, 'shared-pool'),
  checkers: [isolation({ withinMs: 100 }), deadline({ withinMs: 500 }), goodput({ afterMs: 1000 }), crashes()],
};
/** A dependency without spare capacity is temporarily slow. */
export const slowDependency = scenarioOf(retry, 'no-budget');
/** Many users, one of whom far exceeds the limit. */
export const eagerUser = scenarioOf(rateLimit, 'one-limit-for-all');
/** Like `eagerUser`, with the clocks set back. */
export const clocksSetBack = scenarioOf(rateLimit, 'wall-clock');
/** A few hot keys, and a store that becomes slow. */
export const popularKeys = scenarioOf(cache, 'everybody-loads');
