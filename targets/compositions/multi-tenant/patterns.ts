/** The `multi-tenant` target. Its pattern: one tenant uses up a resource that all tenants share. */

import { crashes } from '#checkers/availability/crashes';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/pattern';
import type { History, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import type { Claim } from '../../catalogue/flaws.ts';
import { callClient } from '../../mechanisms/parts/clients.ts';
import { numberField } from '../../mechanisms/parts/fields.ts';
import { usual, within } from '../../mechanisms/parts/scenario.ts';
import { callsBetween, medianMs } from '../checkers/figures.ts';
import { latencyTarget } from '../checkers/timing.ts';
import { allAs, numbered } from '../parts/host.ts';
import { multiTenantNode, reference } from './multi-tenant.ts';
import { tenants } from './workloads.ts';

const noisy = 'd1';
const withinMs = 110;
const callsOfOthers = (history: History): readonly Operation[] =>
  callsBetween(history, seconds(1.5)).filter(({ key }) => key !== noisy);

const othersWithin = (limitMs: number, atLeast = 0.8): readonly Checker[] => [
  crashes(),
  latencyTarget({
    anomaly: 'noisy-neighbour',
    when: 'Among the tenants that stayed within their limits',
    withinMs: limitMs,
    atLeast,
    calls: callsOfOthers,
  }),
];

const flood: Scenario = {
  ...usual,
  workload: 'tenants',
  rate: 77,
  duration: seconds(6),
  faults: [],
  checkers: othersWithin(withinMs),
};

const isolation: Claim = {
  id: 'compositions/valid-rate-limit-bulkhead',
  quote: 'Rate limits with bulkheads fully isolate tenants',
  measure({ fixed }) {
    const calls = fixed === undefined ? [] : callsOfOthers(fixed);
    // In containers, a busy host would slow all tenants down too.
    if (fixed?.header.world !== 'sim' || calls.length === 0) return undefined;
    const queries = numberField(fixed.header.variant, 'firstTenantQueries', 1);
    const cheap = fixed.faults.length > 0 ? 'whose service hangs' : 'that sends four times its rate limit';
    const description =
      queries > 1 ? `that stays within its rate limit and pool, but makes ${queries} database queries per call` : cheap;
    return {
      measured: `next to a tenant ${description}, the other tenants' median latency was ${Math.round(medianMs(calls))} ms (one query takes ${fixed.header.variant.queryMs} ms)`,
      holds: medianMs(calls) <= withinMs,
    };
  },
};

const noisyNeighbour = definePattern({
  id: 'multi-tenant/noisy-neighbour',
  title: 'One tenant starves the others',
  card: {
    section: 'Mechanism Specifications, Valid Compositions, P15 + P10',
    symptoms:
      'Tenants that stay within their limits see high latency or rejections while one other tenant is busy or its service hangs.',
    causes:
      'Without rate limits, one tenant can saturate the shared database. Without separate pools, its hanging calls fill the shared pool even at a low rate.',
    detection:
      'Break down request rate, pool usage and latency by tenant, and look for one tenant whose usage rises as the others slow down.',
    prevention:
      'Give each tenant both a rate limit and its own pool. Neither limits the cost of a call, so expensive queries can still slow down a shared database.',
  },
  claims: [isolation],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-rate-limit',
      about: 'pools without rate limits: a tenant that keeps its own pool full saturates the shared database',
      switches: { limitsRate: false },
      expect: ['noisy-neighbour'],
      scenario: flood,
      // A call passes through four processes, so the database queue must be much longer than any CPU scheduling delay.
      inDocker: {
        rate: 28,
        duration: seconds(12),
        settings: { queryMs: 70, rate: 3, poolSize: 20 },
        checkers: othersWithin(800),
      },
    }),
    defineFlaw({
      name: 'no-bulkhead',
      about:
        'rate limits without separate pools: a tenant whose service hangs fills the shared pool within its rate limit',
      switches: { isPartitioned: false },
      inDocker: { rate: 42, settings: { poolSize: 4, rate: 30 }, checkers: othersWithin(800) },
      expect: ['noisy-neighbour'],
      scenario: {
        ...flood,
        settings: { poolSize: 4 },
        faults: [
          {
            nemesis: 'dependency',
            options: { target: noisy, latencyMs: 6000 },
            first: within(300, 500),
            lasts: seconds(6),
          },
        ],
      },
    }),
  ],
  controls: [
    {
      name: 'costly-calls',
      about: 'one tenant makes expensive calls: the others slow down but still succeed',
      scenario: {
        ...flood,
        duration: seconds(4),
        settings: { firstTenantQueries: 4 },
        checkers: othersWithin(1200, 0.6),
      },
      inDocker: { rate: 35, settings: { firstTenantQueries: 3 }, checkers: othersWithin(1900, 0.6) },
    },
  ],
});

export const multiTenant = defineTarget({
  name: 'multi-tenant',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P15 + P10',
  worlds: ['sim', 'docker'],
  roles: () => ({ g1: 'caller', ...allAs('dependency', numbered('d', 3)), s1: 'database' }),
  defaultNodes: 5,
  clientRole: 'caller',
  reference,
  node: multiTenantNode,
  clients: { tenants: callClient },
  workloads: [tenants],
  patterns: [noisyNeighbour],
});
