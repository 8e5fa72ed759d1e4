/** The `cascade` target: one scenario, run with no safeguards, with each safeguard alone, and with all of them. */

import { crashes } from '#checkers/availability/crashes';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Control, FaultRule, Scenario } from '#harness/core/model/pattern';
import type { JsonObject, VariantSettings } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { askOnce, callCompletion } from '../../mechanisms/parts/clients.ts';
import { field } from '../../mechanisms/parts/fields.ts';
import { freshWithoutFaults } from '../checkers/timing.ts';
import { allAs, numbered } from '../parts/host.ts';
import { cascadeNode } from './cascade.ts';
import { stopsAt } from './checkers/chain.ts';
import type { FailureState } from './checkers/states.ts';
import { split } from './nemeses/split.ts';
import { claims } from './patterns/claims.ts';
import { reference } from './settings.ts';

const none = { voters: 2, lagsByPosition: false, keepsCache: false, spreadsHotKeys: false, sheds: false } as const;

/**
 * Splits the network at `from` seconds, then follows the diagram's recovery: shift traffic, refill the cache, and heal
 * the network last.
 */
function timeline(from: number, recovery: number): Pick<Scenario, 'faults' | 'duration'> {
  const operator = (after: number, change: JsonObject): FaultRule => ({
    nemesis: 'operator',
    options: { role: 'gateway', command: { change } },
    first: seconds(from + after),
    lasts: seconds(60),
  });
  return {
    duration: seconds(from + 10.5 + recovery),
    faults: [
      { nemesis: 'split', first: seconds(from), lasts: seconds(10.5) },
      operator(7, { spreadsHotKeys: true }),
      operator(8.5, { spreadsHotKeys: true, keepsCache: true }),
    ],
  };
}

const stoppingAt = (state: FailureState, settings: VariantSettings): Pick<Control, 'scenario' | 'inDocker'> => ({
  scenario: {
    workload: 'register',
    // One replica cannot serve the hot key alone, but two can serve the whole load. During a fault, any value that was
    // ever written is acceptable.
    workloadOptions: {
      keys: 6,
      operationsPerKey: 100_000,
      readShare: 0.96,
      distribution: 'hot',
      hotShare: 0.92,
      staleWithinMs: 3_600_000,
    },
    concurrency: 50,
    rate: 62,
    settle: seconds(1),
    observeEvery: milliseconds(200),
    settings: { heartbeatMs: 100, leaseMs: 400, ...settings },
    ...timeline(2, 2.5),
    checkers: [stopsAt(state), freshWithoutFaults(1500, 0), crashes()],
  },
  inDocker: timeline(3, 7),
});

const only = (prevention: keyof typeof none, name: string, state: FailureState, about: string): Control => ({
  name,
  about,
  ...stoppingAt(state, { ...none, [prevention]: reference[prevention] }),
});

const networkSplit = definePattern({
  id: 'cascade/network-split',
  title: 'Cascading Failure',
  card: {
    section: 'Mechanism Specifications, Mechanism Failure Cascade Analysis',
    symptoms:
      'After a network partition, writes stop, the cache hit rate collapses, one replica is overloaded and finally reads are rejected too.',
    causes:
      'Each reaction triggers the next: two voters lose their majority, idle replicas look as if they lagged, the gateway drops its cache, a hot key overloads one replica, and its breaker opens.',
    detection:
      'Put leader presence, replica lag, hit rate, load per replica and breaker state on one timeline. The first of them to change is the cause.',
    prevention:
      'Break any link of the chain: use an odd number of voters, measure lag by log position, keep the cache while replicas lag, serve hot keys from every replica, or shed excess reads.',
    resolution:
      'Spread the hot keys and refill the cache to restore reads. Writes return only after the network has healed and a leader has been elected.',
    recoveryTime: '5-30 min',
  },
  claims,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-prevention',
      about: 'all five safeguards are disabled',
      switches: none,
      expect: ['cascade'],
      ...stoppingAt('PartitionFailure', {}),
    }),
  ],
  controls: [
    only(
      'voters',
      'odd-quorum',
      'PartitionFailure',
      'three voters instead of two, so one side of the split has a majority',
    ),
    only(
      'lagsByPosition',
      'lag-by-position',
      'ConsensusLoss',
      'lag is measured by missing versions instead of by the age of the newest one',
    ),
    only('keepsCache', 'keep-the-cache', 'ReplicationLag', 'the cache is kept while replicas lag'),
    only('spreadsHotKeys', 'spread-hot-keys', 'CacheInvalidation', 'every replica serves the hot key'),
    only('sheds', 'shed-load', 'LoadImbalance', 'no replica is sent more reads than it can serve in time'),
  ],
});

export const cascade = defineTarget({
  name: 'cascade',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P5 + P2 + P11 + P12 + P9',
  worlds: ['sim', 'docker'],
  roles: () => ({ ...allAs('backend', numbered('n', 3)), g1: 'gateway' }),
  defaultNodes: 4,
  clientRole: 'gateway',
  reference,
  node: cascadeNode,
  clients: {
    register: askOnce({
      completion: (body) =>
        field(body, 'outcome') === 'ok' ? { type: 'ok', output: field(body, 'value') } : callCompletion(body),
    }),
  },
  nemeses: [split],
  patterns: [networkSplit],
});
