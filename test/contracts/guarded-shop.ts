/** Runs the contracts of `guarded-shop.mjs` in the simulator. */
import { bulkhead, type ContractCall, circuitBreaker, retry } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { problemsIn } from './simulated.ts';

export const thresholds = {
  'in-a-row': { failures: 4, closesAfter: 1 },
  'in-time': { failures: 4, window: '5s' },
  'rate-of-calls': { failureRate: 0.5, minimumCalls: 8, window: 10 },
  'rate-in-time': { failureRate: 0.5, minimumCalls: 8, window: '5s' },
} as const;

export interface Design {
  /** Outermost first. */
  readonly order: readonly ('retry' | 'breaker' | 'bulkhead')[];
  readonly counting?: keyof typeof thresholds;
  readonly bug?: string;
  /** The request to the dependency has the call's key in its path. */
  readonly passesKey?: boolean;
  /** The bulkhead has `callAndCancel`, which fails unless it gets a second. */
  readonly cancels?: boolean;
  /** Default: all. */
  readonly scenario?: string;
}

const common = {
  dependency: 'pay.example',
  client: { call: ({ key, post }: ContractCall) => post(`/checkout/${key}`) },
};
const callAndCancel = ({ key, input, post }: ContractCall<number>) =>
  post(`/checkout/${key}`).then(() => input >= 1000);
const kinds = ['5xx', 'disconnect', 'timeout'] as const;

/** The anomalies of each scenario, or why it was inconclusive. */
export const problemsOf = (design: Design, seed = 1): Promise<string[]> =>
  problemsIn(guardedShop(design), design.scenario, seed);

export function guardedShop({ order, counting = 'in-a-row', bug, passesKey, cancels }: Design): Target {
  const contracts = {
    retry: retry({
      ...common,
      attempts: 3,
      retriesOn: kinds,
      backoff: '50ms',
      deadline: '2s',
      skipsClientErrors: true,
      idempotent: true,
    }),
    breaker: circuitBreaker({
      ...common,
      ...thresholds[counting],
      opensOn: kinds,
      resetTimeout: '1s',
      trials: 1,
      // With retries, opening the circuit takes longer than the timeout of the slow call.
      ignoresLateSuccess: !order.includes('retry'),
      ignoresClientErrors: true,
    }),
    bulkhead: bulkhead({
      ...common,
      concurrency: 3,
      queue: 0,
      ...(cancels && { client: { ...common.client, callAndCancel } }),
    }),
  };
  const environment = { DESIGN: JSON.stringify({ order, counting, bug, passesKey }) };
  return defineService({
    name: 'shop',
    programs: { api: { entry: new URL('./guarded-shop.mjs', import.meta.url), ports: [8080], environment } },
    stubs: { 'pay.example': { as: 'sink', idempotencyKey: 'Idempotency-Key' } },
    implements: order.map((name) => contracts[name]),
  });
}
