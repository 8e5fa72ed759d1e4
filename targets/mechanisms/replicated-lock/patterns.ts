/** The lock on top of consensus (P13 on P5): three lock servers, which stay available while two of them are up. */

import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { splitBrain } from '#checkers/coordination/split-brain';
import { seconds } from '#harness/core/model/define';
import type { FaultPlan, FaultRule, Scenario } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { needsServers } from '../lock/checkers/needs.ts';
import { numberField } from '../parts/fields.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { lockClient, reference, replicatedLockNode } from './replicated-lock.ts';

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'lock',
  rate: 60,
  duration: seconds(6),
  settle: seconds(2),
  faults,
  checkers: [crashes(), needsServers],
});

/** Faults that replace the active server, sometimes without its knowledge. */
const replaced: FaultPlan = {
  keep: 0.5,
  swarm: [
    often('kill', { role: 'lock', target: 'primary' }),
    often('power'),
    often('pause', { target: 'primary' }, within(900, 1500)),
    often('partition', { shape: 'isolate-primary', companions: 2 }, within(900, 1500)),
    often('slow', { meanMs: 150, target: 'all' }),
    often('duplicate', { target: 'all' }),
  ],
};

const serverLoss = definePattern({
  id: 'replicated-lock/server-loss',
  title: 'Loss of a lock server',
  card: {
    section: 'Mechanism Specifications, M13: Lock (P13), on M5: Consensus (P5)',
    symptoms: 'After a lock server fails over, two clients hold the same lock, or fencing tokens go backwards.',
    causes:
      'The replaced server does not know that it was replaced, and keeps granting leases from tokens that it reserved in advance.',
    detection: 'Alert when two servers grant leases at the same time, or when the resource sees a token decrease.',
    prevention: 'Commit every grant through consensus, so that a server without a majority cannot issue a token.',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'tokens-in-advance',
      about: 'servers reserve tokens in advance, so a replaced server keeps granting leases',
      switches: { asksForEachToken: false },
      expect: ['double-grant', 'token-regression', 'stale-token-write'],
      scenario: {
        ...scenario({
          nemesis: 'partition',
          options: { shape: 'isolate-primary', companions: 2 },
          first: within(800, 1200),
          lasts: within(2200, 2600),
          gap: within(500, 700),
        }),
        // An isolated server considers itself active until it hears from a new leader.
        settings: { checkQuorum: false },
      },
    }),
  ],
  controls: [
    {
      name: 'one-server-down',
      about: 'the active server is killed permanently; exactly one other takes over and grants released locks promptly',
      scenario: {
        ...scenario({
          nemesis: 'kill',
          options: { role: 'lock', target: 'primary' },
          first: within(900, 1000),
          lasts: seconds(5),
        }),
        concurrency: 3,
        checkers: [crashes(), splitBrain(), served({ medianMs: 150, recoveryMs: 3500, despite: ['kill'] })],
      },
    },
    {
      name: 'all-faults',
      about: 'kills, power failures, partitions and pauses on the servers, the holders and the resource',
      scenario: {
        ...scenario(),
        workloadOptions: { keys: 2 },
        concurrency: 8,
        faults: [replaced],
        duration: seconds(10),
      },
    },
  ],
});

export const replicatedLock = defineTarget({
  name: 'replicated-lock',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P13',
  worlds: ['sim', 'docker'],
  /** Three lock servers, one resource, and holders: `l1 l2 l3 r1 h1 h2 ...`. */
  roles(count) {
    const roles: Record<NodeId, string> = { l1: 'lock', l2: 'lock', l3: 'lock', r1: 'resource' };
    for (let index = 1; index <= Math.max(2, count - 4); index++) roles[`h${index}`] = 'holder';
    return roles;
  },
  defaultNodes: 7,
  reference,
  node: replicatedLockNode,
  clients: { lock: lockClient, 'lock-pairs': lockClient },
  /** The active server is the primary. */
  leads(state) {
    const term = (state as { readonly role?: unknown }).role === 'lock' ? numberField(state, 'term', 0) : 0;
    return term > 0 ? { term } : undefined;
  },
  patterns: [serverLoss],
});
