/**
 * The `lock` target and its patterns: two holders at once, writes by a former holder, starvation and deadlock.
 *
 * The specification has no failure pattern for locks, and only mentions deadlock and starvation. The first pattern
 * follows Kleppmann (2016): a lease depends on timing, and both the lock service and the holder can get the time wrong.
 */

import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { overtaking } from '#checkers/coordination/overtaking';
import { seconds } from '#harness/core/model/define';
import type { NodeId } from '#harness/core/model/types';
import { cards } from '#workloads/contracts/lock/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { honoured } from './checkers/honoured.ts';
import { leases } from './checkers/leases.ts';
import { waiting } from './checkers/waiting.ts';
import { lockClient } from './client.ts';
import { lockNode } from './lock.ts';
import { leaseControls } from './patterns/controls.ts';
import { jumps, pairs, pauses, redeliveries, scenario } from './patterns/scenarios.ts';
import { staleRequests } from './patterns/stale-requests.ts';
import { reference, settingsOf } from './settings.ts';

const doubleGrant = definePattern({
  ...cards.doubleGrant,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'wall-clock-leases',
      about: 'leases expire by the wall clock, so a forward jump grants the lock again while it is still held',
      switches: { monotonicLeases: false },
      expect: ['double-grant'],
      scenario: { ...scenario, faults: [jumps] },
      inDocker: { duration: seconds(6) },
    }),
    defineFlaw({
      name: 'no-fencing',
      about: 'the resource ignores fencing tokens, so a holder that was paused past its lease can still write',
      switches: { fencing: false },
      expect: ['stale-token-write'],
      scenario: { ...scenario, duration: seconds(6), faults: [pauses] },
      inDocker: { duration: seconds(8) },
    }),
  ],
  controls: leaseControls,
});

const starvation = definePattern({
  ...cards.starvation,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'latest-first',
      about: 'the most recent request is granted first, so the oldest ones starve under contention',
      switches: { fifo: false },
      expect: ['starvation'],
      // Contention alone triggers this bug, so no fault is needed.
      scenario: {
        ...scenario,
        concurrency: 6,
        rate: 60,
        workloadOptions: { writes: 1 },
        checkers: [leases, honoured, waiting, crashes(), overtaking()],
      },
    }),
  ],
});

const deadlock = definePattern({
  ...cards.deadlock,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-detection',
      about: 'deadlocks are not detected, so clients wait for each other until a lease expires',
      switches: { detectsDeadlocks: false },
      expect: ['deadlock'],
      scenario: pairs,
      inDocker: { duration: seconds(6) },
    }),
  ],
  controls: [
    {
      name: 'no-false-deadlock',
      about: 'all clients acquire locks in the same order, so no deadlock may be reported',
      scenario: {
        ...pairs,
        workloadOptions: { ordered: true },
        checkers: [
          ...pairs.checkers,
          served({ isWell: ({ completion }) => completion.type === 'ok' || !completion.error.includes('deadlock') }),
        ],
      },
    },
    {
      name: 'refused-twice',
      about: 'requests arrive again after they were refused, and must not be granted then',
      scenario: { ...pairs, duration: seconds(3), faults: [redeliveries(3000, seconds(6))] },
      inDocker: { faults: [{ nemesis: 'duplicate', options: { target: 'all' }, first: 0, lasts: seconds(3) }] },
    },
    {
      name: 'long-cycles',
      about: 'three or more clients wait for each other in a cycle, which must be detected too',
      scenario: {
        ...pairs,
        concurrency: 10,
        workloadOptions: { keys: 6 },
        settings: { workMs: 0, workJitterMs: 5 },
      },
    },
    {
      name: 'ordered',
      about: 'all clients acquire locks in the same order, which prevents deadlock even without detection',
      scenario: { ...pairs, workloadOptions: { ordered: true }, settings: { detectsDeadlocks: false } },
    },
  ],
});

export const lock = defineTarget({
  name: 'lock',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P13',
  worlds: ['sim', 'docker'],
  /** One lock service, one resource, and holders: `l1 r1 h1 h2 h3`. */
  roles(count) {
    const roles: Record<NodeId, string> = { l1: 'lock', r1: 'resource' };
    for (let i = 1; i <= Math.max(1, count - 2); i++) roles[`h${i}`] = 'holder';
    return roles;
  },
  defaultNodes: 5,
  reference,
  node: lockNode,
  clients: { lock: lockClient, 'lock-pairs': lockClient },
  facts: (variant) => ({ maximumTtlMs: settingsOf(variant).maximumTtlMs }),
  /** The current holder counts as the primary, with its token as the term, so that a nemesis can target it. */
  leads(state) {
    const { role, holds } = state as { readonly role?: unknown; readonly holds?: Readonly<Record<string, number>> };
    const tokens = role === 'holder' ? Object.values(holds ?? {}) : [];
    return tokens.length > 0 ? { term: Math.max(...tokens) } : undefined;
  },
  patterns: [doubleGrant, starvation, deadlock, staleRequests],
});
