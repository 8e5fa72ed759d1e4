/** cockatiel: composable circuit breaker, bulkhead and timeout policies (https://github.com/connor4312/cockatiel). */
import { crashes } from '../../checkers/availability/crashes.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { Environment } from '../../harness/core/model/node.ts';
import { readSettings } from '../../harness/core/model/settings.ts';
import type { Nanos, VariantSettings } from '../../harness/core/model/types.ts';
import { defineFlaw, definePattern, defineTarget } from '../catalogue/define.ts';
import { promises } from '../mechanisms/circuit-breaker/patterns/promises.ts';
import type { Guard } from './shared/caller.ts';
import { withinCapacity } from './shared/capacity.ts';
import { breakerControl, circuitFacts, circuitReference, circuitsOf } from './shared/circuits.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';
import { failingDependency, hangingDependency } from './shared/scenarios.ts';
import { readmeOf } from './shared/sources.ts';

type Work = (context: { readonly signal: AbortSignal }) => Promise<void>;
interface Policy {
  execute(work: Work, signal?: AbortSignal): Promise<void>;
}
interface Circuit extends Policy {
  onBreak(listener: () => void): void;
  onHalfOpen(listener: () => void): void;
  onReset(listener: () => void): void;
}
/** Counts successes and failures for a circuit. */
interface Breaker {
  state: unknown;
  success(state: number): void;
  failure(state: number): boolean;
}
interface Cockatiel {
  readonly handleAll: unknown;
  readonly SamplingBreaker: new (options: { threshold: number; duration: number; minimumRps: number }) => Breaker;
  circuitBreaker(handled: unknown, options: { halfOpenAfter: number; breaker: Breaker }): Circuit;
  timeout(ms: number, options: { strategy: 'aggressive' }): Policy;
  bulkhead(limit: number, queue: number): Policy;
  wrap(...policies: readonly Policy[]): Policy;
}

const reference = {
  ...circuitReference,
  /** Maximum concurrent calls per dependency. 0 means no limit. */
  capacity: 0,
  /** Calls from before the last window cannot make up the minimum volume. */
  forgets: true,
} as const;

function cockatielGuard(environment: Environment, variant: VariantSettings): Guard {
  const settings = readSettings(reference, variant);
  const loaded = load<Cockatiel>(library, environment);
  const limit = loaded.timeout(settings.callTimeoutMs, { strategy: 'aggressive' });
  return {
    ...circuitsOf(environment, () => {
      const circuit = loaded.circuitBreaker(loaded.handleAll, {
        halfOpenAfter: settings.resetMs,
        breaker: samplingBreaker(loaded, environment, settings),
      });
      const bulkhead = settings.capacity > 0 ? [loaded.bulkhead(settings.capacity, 0)] : [];
      // The timeout goes inside the bulkhead, so that a timed-out request frees its slot.
      const policy = loaded.wrap(...(bulkhead.length > 0 ? [...bulkhead, limit] : [limit, circuit]));
      // Pass a signal per call. Otherwise thousands of listeners accumulate on the library's default signal.
      return {
        run: (request) => policy.execute(({ signal }) => request.send(signal), new AbortController().signal),
        onEnter: { Open: circuit.onBreak, HalfOpen: circuit.onHalfOpen, Closed: circuit.onReset },
      };
    }),
    outcomeOf(error) {
      const names: readonly string[] = Object.keys(error as object).filter((name) => name.startsWith('is'));
      if (names.some((name) => name === 'isBrokenCircuitError' || name === 'isBulkheadRejectedError'))
        return 'rejected';
      return names.includes('isTaskCancelledError') || (error as Error).name === 'AbortError' ? 'timeout' : 'error';
    },
  };
}

type Settings = ReturnType<typeof readSettings<typeof reference, Record<never, never>>>;

/**
 * The library's `SamplingBreaker`, whose window stretches with every gap between calls. With `forgets`, it is replaced after a
 * window without calls, and opens the circuit only if the last window had enough calls.
 */
function samplingBreaker({ SamplingBreaker }: Cockatiel, { clock }: Environment, settings: Settings): Breaker {
  const { windowMs, minimumVolume, forgets } = settings;
  const create = (): Breaker =>
    new SamplingBreaker({ threshold: 0.5, duration: windowMs, minimumRps: minimumVolume / (windowMs / 1000) });
  let breaker = create();
  if (!forgets) return breaker;
  let recentCalls: readonly Nanos[] = [];
  const countCall = (): Breaker => {
    const now = clock.monotonic();
    recentCalls = [...recentCalls.filter((at) => now - at <= milliseconds(windowMs)), now];
    if (recentCalls.length === 1) breaker = create();
    return breaker;
  };
  return {
    state: null,
    success: (state) => countCall().success(state),
    failure: (state) => countCall().failure(state) && recentCalls.length >= minimumVolume,
  };
}

const library: Package = { name: 'cockatiel', majors: [4, 3] };
const version = 'cockatiel 3.2.1';

const breaking = definePattern({
  id: 'cockatiel/circuit-breaker',
  title: 'cockatiel as a circuit breaker',
  card: {
    section: readmeOf(version),
    symptoms: 'The circuit opens on a few failures after a quiet period.',
    causes:
      'A `SamplingBreaker` drops old counts only as new calls arrive, so failures from before an idle period still count.',
    detection: 'Whenever the circuit opens, compare the number of calls in the last window with `minimumRps`.',
    prevention:
      'Replace the `SamplingBreaker` after a window without calls, and let it open the circuit only if the last window had enough calls.',
  },
  worlds: ['sim'],
  flaws: [
    defineFlaw({
      name: 'sampling-window',
      about:
        'after an idle period, a SamplingBreaker still counts old failures, so one new failure can open the circuit',
      switches: { forgets: false },
      expect: ['false-positive'],
      scenario: {
        ...failingDependency,
        duration: seconds(6),
        faults: [
          {
            sequence: [
              {
                nemesis: 'dependency',
                options: { failureRate: 1 },
                first: milliseconds(1500),
                lasts: milliseconds(350),
              },
              { nemesis: 'lull', lasts: seconds(2) },
              { nemesis: 'dependency', options: { failureRate: 1 }, lasts: milliseconds(150) },
            ],
          },
        ],
        checkers: [promises, crashes()],
      },
      documentation: {
        isBroken: true,
        quote:
          'The breaker should consider the calls of the last `duration`, and stay closed if their rate is below `minimumRps`',
        source: `${readmeOf(version, 'samplingbreaker')}; also in 4.0.0`,
      },
    }),
  ],
  controls: [breakerControl],
});

const capacity = 10;

const limiting = definePattern({
  id: 'cockatiel/bulkhead',
  title: 'cockatiel as a bulkhead',
  card: {
    section: readmeOf(version),
    symptoms:
      'While one dependency hangs, calls to healthy dependencies become slow or fail too. This test checks that cockatiel’s bulkhead prevents it.',
    causes: 'Without a limit per dependency, calls to the hanging one take up all of the caller’s capacity.',
    detection: 'Track calls in flight, rejections and latency separately for each dependency.',
    prevention:
      'Use one bulkhead per dependency, with a short queue or none. Put the timeout inside the bulkhead, so that a request that times out frees its slot.',
  },
  worlds: ['sim'],
  controls: [
    {
      name: 'hanging-dependency',
      about: 'the scenario of the built-in bulkhead: one of several dependencies hangs',
      scenario: {
        ...hangingDependency,
        settings: { capacity },
        checkers: [...hangingDependency.checkers, withinCapacity(capacity)],
      },
    },
  ],
});

export const cockatiel = defineTarget({
  ...callers,
  name: 'cockatiel',
  install: installOf(library),
  reference,
  node: guarded(cockatielGuard),
  facts: (variant) => circuitFacts(readSettings(reference, variant)),
  patterns: [breaking, limiting],
});
