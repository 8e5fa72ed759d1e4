/** What all proxies have in common: three back-ends, at which the effects of requests are counted. */
import type { FailurePattern, System } from '../../../harness/core/model/target.ts';
import { beforeBackends, callerAndBackends, effectsAt, illness } from './backend.ts';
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

export const proxySystem = (...parts: Parameters<typeof beforeBackends>): System => ({
  ...beforeBackends(...parts),
  async assemble(addresses) {
    const [front = '', ...backends] = Object.values(addresses);
    const names = new Set(await Promise.all([...backends, ...backends].map(() => request(front, '/name'))));
    return names.size === backends.length ? `each of ${names.size} back-ends answered through the proxy` : undefined;
  },
});

type Particulars = Pick<Parameters<typeof weakness>[1], 'section' | 'flaws'>;

/** The patterns that every proxy has. */
export const proxyPatterns = (name: string, retries: Particulars): readonly FailurePattern[] => [
  weakness(`${name}/repeated-request`, {
    title: 'A request that was performed is sent to another back-end',
    symptoms: 'One request has its effect twice',
    causes: 'The proxy cannot tell whether a back-end that dropped the connection did the work before',
    prevention: 'A request with an effect is retried only where it was never sent',
    scenario: { ...lightLoad, workload: 'deliveries', faults: [illness(0.5, 4.5, 'random', { dropRate: 0.7 })] },
    expect: ['duplicated-write'],
    ...retries,
  }),
  underMixedFaults(name, {
    promise: 'a request that was acknowledged had its effect, and none had it twice',
    workload: 'deliveries',
    target: 'n2',
    lasts: 2,
  }),
];
