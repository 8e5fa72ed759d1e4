/** opossum, a circuit breaker (https://nodeshift.dev/opossum/). */
import { crashes } from '../../checkers/availability/crashes.ts';
import { goodput } from '../../checkers/availability/goodput.ts';
import type { Environment } from '../../harness/core/model/node.ts';
import { readSettings } from '../../harness/core/model/settings.ts';
import type { VariantSettings } from '../../harness/core/model/types.ts';
import { defineFlaw, definePattern, defineTarget } from '../catalogue/define.ts';
import { within } from '../mechanisms/parts/scenario.ts';
import { type Guard, sendWithin } from './shared/caller.ts';
import { withinCapacity } from './shared/capacity.ts';
import { breakerControl, circuitFacts, circuitReference, circuitsOf } from './shared/circuits.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';
import { failingDependency, hangingDependency } from './shared/scenarios.ts';
import { fileOf, readmeOf } from './shared/sources.ts';

type Send = (signal?: AbortSignal) => Promise<void>;
type Opossum = new (
  action: (signal: AbortSignal | undefined, send: Send) => Promise<void>,
  options: { readonly [name: string]: unknown },
) => {
  fire(signal: AbortSignal | undefined, send: Send): Promise<void>;
  getSignal(): AbortSignal | undefined;
  on(event: 'open' | 'halfOpen' | 'close', listener: () => void): void;
};

const reference = {
  ...circuitReference,
  errorPercentage: 50,
  capacity: 1000,
  /** Abort each request at its own timeout. */
  endsRequests: true,
  /** Use the breaker's abort signal for requests (`autoRenewAbortController`). */
  renewsController: false,
} as const;

function opossumGuard(environment: Environment, variant: VariantSettings): Guard {
  const settings = readSettings(reference, variant);
  const Breaker = load<Opossum>(library, environment);
  return {
    ...circuitsOf(environment, () => {
      const breaker = new Breaker((signal, send) => send(signal), {
        // Requests that have their own timeout do not need the breaker's.
        timeout: settings.endsRequests && !settings.renewsController ? false : settings.callTimeoutMs,
        resetTimeout: settings.resetMs,
        rollingCountTimeout: settings.windowMs,
        volumeThreshold: settings.minimumVolume,
        errorThresholdPercentage: settings.errorPercentage,
        capacity: settings.capacity,
        autoRenewAbortController: settings.renewsController,
      });
      return {
        run: (request) =>
          breaker.fire(breaker.getSignal(), (signal) =>
            settings.endsRequests && signal === undefined
              ? sendWithin(environment, request, settings.callTimeoutMs)
              : request.send(signal),
          ),
        onEnter: {
          Open: (listener) => breaker.on('open', listener),
          HalfOpen: (listener) => breaker.on('halfOpen', listener),
          Closed: (listener) => breaker.on('close', listener),
        },
      };
    }),
    outcomeOf(error) {
      const { code, message } = error as Error & { readonly code?: string };
      if (code === 'EOPENBREAKER' || code === 'ESEMLOCKED') return 'rejected';
      return code === 'ETIMEDOUT' || message === 'timeout' ? 'timeout' : 'error';
    },
  };
}

const library: Package = { name: 'opossum', majors: [10, 9] };
const version = 'opossum 9.0.0';
const capacity = 10;

const breaking = definePattern({
  id: 'opossum/circuit-breaker',
  title: 'opossum as a circuit breaker',
  card: {
    section: readmeOf(version, 'auto-renew-abortcontroller'),
    symptoms:
      'After a single timeout, every call fails at once with an abort error although the dependency is healthy. Calls succeed again only after the circuit has opened and its reset timeout has passed.',
    causes:
      'All requests use the breaker’s abort signal. A timeout aborts it, and `autoRenewAbortController` replaces it only when the circuit becomes half-open or closes.',
    detection:
      'Look for abort errors that take almost no time while the circuit is closed, and for requests that never reach the dependency.',
    prevention: 'Give each request its own signal, such as `AbortSignal.timeout()`, instead of the breaker’s.',
  },
  worlds: ['sim'],
  flaws: [
    defineFlaw({
      name: 'renewed-controller',
      about:
        'with `autoRenewAbortController`, one timeout aborts later calls until the circuit has opened and become half-open',
      switches: { renewsController: true },
      expect: ['metastable-failure'],
      scenario: {
        ...failingDependency,
        // Some calls time out, but too few to open the circuit.
        settings: { minimumVolume: 50 },
        faults: [
          { nemesis: 'dependency', options: { latencyMs: 500 }, first: within(1000, 1500), lasts: within(100, 200) },
        ],
        checkers: [goodput({ afterMs: 500 }), crashes()],
      },
      documentation: {
        isBroken: false,
        quote:
          'The controller is documented to be replaced when the circuit becomes half-open or closes, so it stays aborted until then',
        source: readmeOf(version, 'auto-renew-abortcontroller'),
      },
    }),
  ],
  controls: [breakerControl],
});

const limiting = definePattern({
  id: 'opossum/bulkhead',
  title: 'opossum’s capacity as a bulkhead',
  card: {
    section: fileOf(version, 'lib/circuit.js'),
    symptoms:
      'A slow dependency has many more open requests from one caller than `capacity` allows. The caller’s sockets and memory grow.',
    causes: 'The breaker frees a slot when a call times out, but the request keeps running unless something aborts it.',
    detection:
      'Count the requests in flight at the HTTP client or at the dependency, and alert when they exceed `capacity`.',
    prevention: 'Abort each request at its own timeout, so that the request and its slot end together.',
  },
  worlds: ['sim'],
  flaws: [
    defineFlaw({
      name: 'capacity',
      about:
        'a timed-out call frees its slot while its request is still running, so requests pile up at a hanging dependency',
      switches: { endsRequests: false },
      expect: ['over-capacity'],
      scenario: {
        ...hangingDependency,
        settings: { capacity, errorPercentage: 100 },
        checkers: [...hangingDependency.checkers, withinCapacity(capacity)],
      },
      documentation: {
        isBroken: true,
        quote:
          'Once `capacity` function calls are executing, further calls should be rejected until one of them has finished',
        source: `${fileOf(version, 'lib/circuit.js')}, options.capacity; also in 10.0.0`,
      },
    }),
  ],
});

export const opossum = defineTarget({
  ...callers,
  name: 'opossum',
  install: installOf(library),
  reference,
  node: guarded(opossumGuard),
  facts: (variant) => circuitFacts(readSettings(reference, variant)),
  patterns: [breaking, limiting],
});
