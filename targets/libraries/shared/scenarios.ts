/** What our own mechanisms go through, for libraries that do the same work: taken from their patterns, so that it stays the same. */
import { crashes } from '../../../checkers/availability/crashes.ts';
import { goodput } from '../../../checkers/availability/goodput.ts';
import { isolation } from '../../../checkers/traffic/bulkhead.ts';
import { deadline } from '../../../checkers/traffic/deadline.ts';
import type { Scenario, Target } from '../../../harness/core/model/target.ts';
import { bulkhead } from '../../mechanisms/bulkhead/patterns.ts';
import { cache } from '../../mechanisms/cache/patterns.ts';
import { circuitBreaker } from '../../mechanisms/circuit-breaker/patterns.ts';
import { rateLimit } from '../../mechanisms/rate-limit/patterns.ts';
import { retry } from '../../mechanisms/retry/patterns.ts';

/** The names of a target's flaws, known to the compiler. */
type FlawOf<T extends Target> = T['patterns'][number]['flaws'][number]['name'];

function scenarioOf<T extends Target>(target: T, name: FlawOf<T>): Scenario {
  const flaw = target.patterns.flatMap(({ flaws }) => flaws).find((one) => one.name === name);
  if (flaw === undefined) throw new Error(`${target.name} has no flaw ${name}`);
  return flaw.scenario;
}

/** A dependency fails for seconds, and is well again. */
export const illDependency = scenarioOf(circuitBreaker, 'never-half-opens');
/** One dependency of several hangs. Our own bulkhead also shows its permits, which libraries do not. */
export const hangingDependency: Scenario = {
  ...scenarioOf(bulkhead, 'shared-pool'),
  checkers: [isolation({ withinMs: 100 }), deadline({ withinMs: 500 }), goodput({ afterMs: 1000 }), crashes()],
};
/** A dependency without room to spare becomes slow for a while. */
export const slowDependency = scenarioOf(retry, 'no-budget');
/** Many users, one of whom asks for far too much. */
export const eagerUser = scenarioOf(rateLimit, 'one-limit-for-all');
/** The same, and the clocks are set back. */
export const clocksSetBack = scenarioOf(rateLimit, 'wall-clock');
/** Few keys that everybody reads, and a store that becomes slow. */
export const popularKeys = scenarioOf(cache, 'everybody-loads');
