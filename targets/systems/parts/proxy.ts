/** Shared by all proxies: three backends that count how often each request is executed. */

import type { System } from '#harness/core/model/target';
import type { FailurePattern } from '../../catalogue/flaws.ts';
import { callerAndBackends, degrade, effectsAt, withBackends } from './backend.ts';
import { realSystem, weakness } from './define.ts';
import { httpClient, request } from './http.ts';
import { lightLoad, underMixedFaults } from './scenarios.ts';

export const proxy = {
  ...realSystem,
  ...callerAndBackends,
  defaultNodes: 4,
  clients: {
    deliveries: httpClient({
      add: ({ address }, { input, variant: { method = 'POST' } }) =>
        request(address, `/work/${input}`, { method: String(method), timeoutMs: 6000 }),
      read: (_, { cluster }) => effectsAt(cluster),
    }),
  },
} as const;

export const proxySystem = (...parts: Parameters<typeof withBackends>): System => ({
  ...withBackends(...parts),
  async assemble(addresses) {
    const [front = '', ...backends] = Object.values(addresses);
    const names = new Set(await Promise.all([...backends, ...backends].map(() => request(front, '/name'))));
    return names.size === backends.length ? `all ${names.size} backends responded through the proxy` : undefined;
  },
});

type PatternDetails = Pick<Parameters<typeof weakness>[1], 'section' | 'flaws'>;

/** The patterns shared by all proxies. */
export const proxyPatterns = (name: string, retries: PatternDetails): readonly FailurePattern[] => [
  weakness(`${name}/repeated-request`, {
    title: 'A request that was already executed is retried on another backend',
    symptoms: `A request that the client sent once through ${name} takes effect on two backends.`,
    causes:
      'A backend executes the request and drops the connection before it responds. The proxy cannot know that, and its retry policy allows another attempt.',
    detection: 'Log a request ID at the backends, and look for IDs that were executed twice around connection errors.',
    prevention:
      'Retry requests with side effects only if they were never sent, or deduplicate them with idempotency keys.',
    scenario: { ...lightLoad, workload: 'deliveries', faults: [degrade(0.5, 4.5, 'random', { dropRate: 0.7 })] },
    expect: ['duplicated-write'],
    ...retries,
  }),
  underMixedFaults(name, {
    invariant: 'every acknowledged request is executed, and no request is executed twice',
    detection: 'Compare the request IDs that the backends executed with the responses that clients received.',
    prevention: 'Do not retry a request with side effects once it may have reached a backend.',
    workload: 'deliveries',
    target: 'n2',
    faultSeconds: 2,
  }),
];
