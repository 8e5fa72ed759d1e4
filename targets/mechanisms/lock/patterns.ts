/**
 * The `lock` target and its patterns: two holders at once, writes by a former holder, starvation and deadlock.
 *
 * The specification has no failure pattern for locks, and only mentions deadlock and starvation. The first pattern
 * follows Kleppmann (2016): a lease depends on timing, and both the lock service and the holder can get the time wrong.
 */

import { crashes } from '../../../checkers/availability/crashes.ts';
import { served } from '../../../checkers/availability/served.ts';
import { overtaking } from '../../../checkers/coordination/overtaking.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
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
  id: 'lock/double-grant',
  title: 'Two holders at once',
  card: {
    section: 'Mechanism Specifications, M13: Lock (P13)',
    symptoms:
      "Two clients work in the same critical section, and a former holder overwrites the current holder's data.",
    causes:
      "A lease expires while its holder still relies on it, because the lock service's wall clock jumped forward or the holder was paused.",
    detection:
      'Log the fencing token of every write at the resource, and alert when a token is lower than an earlier one.',
    prevention:
      'Time leases with a monotonic clock, and make the resource reject writes whose fencing token is below the highest that it has seen.',
  },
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
  id: 'lock/starvation',
  title: 'Starvation',
  card: {
    section: 'Mechanism Specifications, M13: Lock (P13)',
    symptoms: 'Under contention, a few clients wait until they time out, while clients that asked later get the lock.',
    causes:
      'The lock is granted to the most recent request, so an old request is passed over as long as new ones arrive.',
    detection: 'Track the age of the oldest waiting request and the maximum waiting time. The median looks healthy.',
    prevention: 'Grant the lock in the order of arrival.',
  },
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
  id: 'lock/deadlock',
  title: 'Deadlock',
  card: {
    section: 'Mechanism Specifications, M13: Lock (P13)',
    symptoms: 'Clients that need several locks stall until a lease expires, then continue and soon stall again.',
    causes:
      'Two clients each hold a lock that the other is waiting for, and the lock service does not detect the cycle.',
    detection: 'Look for cycles in the wait-for graph, and for waiting times that cluster around the lease duration.',
    prevention: 'Acquire locks in one global order, or detect cycles and reject one of the requests.',
    resolution: 'Release one of the locks in the cycle, or wait for its lease to expire.',
  },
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
