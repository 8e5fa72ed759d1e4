/**
 * The lock as a target, and its patterns: two holders at once or a former one that still writes, and one that waits for ever.
 *
 * The document has no failure pattern for locks and names deadlock and starvation in passing. The first one is Kleppmann's
 * (2016): a lease is a promise about time, and both its ends can be wrong about that.
 */
import { crashes } from '../../../checkers/availability/crashes.ts';
import { served } from '../../../checkers/availability/served.ts';
import { overtaking } from '../../../checkers/coordination/overtaking.ts';
import { defineFlaw, definePattern, defineTarget, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { FaultPlan, FaultRule, Range, Scenario } from '../../../harness/core/model/target.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { abandoned, underLease } from './checkers/holders.ts';
import { honoured } from './checkers/honoured.ts';
import { leases } from './checkers/leases.ts';
import { waiting } from './checkers/waiting.ts';
import { lockClient } from './client.ts';
import { lockNode } from './lock.ts';
import { reference, settingsOf } from './settings.ts';

const within = (min: number, max: number): Range => [milliseconds(min), milliseconds(max)];

const scenario: Scenario = {
  workload: 'lock',
  concurrency: 3,
  rate: 40,
  duration: seconds(4),
  settle: milliseconds(300),
  observeEvery: milliseconds(250),
  faults: [],
  checkers: [leases, honoured, waiting, crashes()],
};

const faultless: Scenario = { ...scenario, checkers: [...scenario.checkers, abandoned, underLease] };

/** Longer than a lease, so that another holder comes and goes meanwhile. */
const pauses: FaultRule = {
  nemesis: 'pause',
  options: { target: 'primary' },
  first: within(400, 800),
  lasts: within(1000, 1300),
  gap: within(300, 500),
};

/** The lock's wall clock is set ahead by far more than a lease, and back again. */
const jumps: FaultRule = {
  nemesis: 'clock',
  options: { role: 'lock', direction: 'forwards' },
  first: within(500, 900),
  lasts: within(300, 600),
  gap: within(300, 600),
};

/** Everybody's turn, and now and then two at once. */
const often = (context: FaultRule): FaultRule => ({ ...context, first: within(300, 2500), gap: within(800, 2500) });

const once: readonly FaultRule[] = [
  { nemesis: 'kill', lasts: within(200, 900) },
  { nemesis: 'power', lasts: within(200, 900) },
  { nemesis: 'pause', lasts: within(200, 900) },
  { nemesis: 'partition', options: { shape: 'random' }, lasts: within(200, 900) },
  { nemesis: 'clock', options: { mode: 'strobe' }, lasts: within(200, 900) },
  { nemesis: 'slow', options: { meanMs: 50 }, lasts: within(200, 900) },
];

/** What was promised before a restart has to hold after it: how far the tokens had come, and whom the resource has seen. */
const forgetsNothing: FaultPlan = {
  keep: 0.7,
  swarm: [
    pauses,
    often({ nemesis: 'crash-loop', options: { role: 'resource', everyMs: 150 }, lasts: within(300, 1500) }),
    // Hit again when it has just opened: after the longest lease, which is short in some runs.
    often({ nemesis: 'crash-loop', options: { role: 'lock', everyMs: 330 }, lasts: within(1500, 3500) }),
    often({ nemesis: 'crash-loop', options: { role: 'lock', everyMs: 100, file: 'tokens' }, lasts: within(900, 2500) }),
    often({ nemesis: 'slow', options: { meanMs: 150, target: 'all' }, lasts: within(300, 1200) }),
    often({ nemesis: 'duplicate', options: { target: 'all' }, lasts: within(300, 1200) }),
    often({ nemesis: 'lull', lasts: within(200, 900) }),
  ],
};

/** Each needs two locks of three at once. */
const pairs: Scenario = { ...scenario, workload: 'lock-pairs', concurrency: 6, rate: 80 };

const doubleGrant = definePattern({
  id: 'lock/double-grant',
  title: 'Two holders at once',
  card: {
    section: 'M13: Lock (P13), Specification; the document has no failure pattern of this name',
    symptoms: 'Failure Mode: Deadlock, starvation',
    prevention: 'Provides: MutualExclusion, Ordering; Requires: TimeoutHandling, DeadlockDetection',
    resolution: 'Recovery: TTL expiry',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'wall-clock-leases',
      about: 'leases run out by the wall clock: when it is set forward, the lock is granted again while it is held',
      switches: { monotonicLeases: false },
      expect: ['double-grant'],
      scenario: { ...scenario, faults: [jumps] },
      inDocker: { duration: seconds(6) },
    }),
    defineFlaw({
      name: 'no-fencing',
      about: 'the resource does not look at tokens: a holder that was paused past its lease still writes',
      switches: { fencing: false },
      expect: ['stale-token-write'],
      scenario: { ...scenario, duration: seconds(6), faults: [pauses] },
      inDocker: { duration: seconds(8) },
    }),
  ],
  controls: [
    {
      name: 'quiet',
      about: 'few clients, whose leases run out: the lock has to wake by itself',
      scenario: {
        ...faultless,
        concurrency: 4,
        rate: 5,
        duration: seconds(20),
        workloadOptions: { ttlMs: 150 },
        settings: { tokensAtATime: 3 },
      },
    },
    {
      name: 'crowd',
      about: 'more clients than can be served: those who have given up are not granted the lock any more',
      scenario: { ...faultless, concurrency: 16, rate: 80, duration: seconds(6) },
    },
    {
      name: 'opens-again',
      about: 'a lock that was restarted grants again as soon as its former leases have run out',
      scenario: {
        ...scenario,
        duration: seconds(6),
        faults: [{ nemesis: 'power', options: { role: 'lock' }, first: within(800, 1200), lasts: within(5, 20) }],
      },
    },
    {
      name: 'said-twice',
      about: 'every message comes twice, and no request is granted twice',
      scenario: {
        ...faultless,
        faults: [
          { nemesis: 'duplicate', options: { target: 'all', share: 1 }, first: within(100, 200), lasts: seconds(4) },
        ],
      },
    },
    {
      name: 'forgets-nothing',
      about:
        'the lock and the resource restarted within milliseconds, while holders stand still and messages come late',
      scenario: {
        ...scenario,
        concurrency: 6,
        rate: 80,
        duration: seconds(8),
        settle: seconds(1),
        faults: [forgetsNothing],
        varied: {
          settings: { maximumTtlMs: [600, 150] },
          workloadOptions: { keys: [1, 4], ttlMs: [600, 150, 1000], writes: [1, 3] },
          concurrency: [6, 16],
        },
      },
      inDocker: {
        duration: seconds(12),
        faults: [{ every: within(600, 1200), of: { mix: once.map((context) => [1, context] as const) } }],
      },
    },
    {
      name: 'all-faults',
      about: 'the lock, its holders and the resource killed, without power, paused, cut off, their clocks bent',
      scenario: {
        ...scenario,
        concurrency: 6,
        workloadOptions: { keys: 2 },
        duration: seconds(7),
        settle: seconds(1),
        faults: once.map(often),
      },
      // To hit and to heal takes a second there: one at a time, or they pile up.
      inDocker: {
        duration: seconds(12),
        faults: [{ every: within(600, 1200), of: { mix: once.map((context) => [1, context] as const) } }],
      },
    },
  ],
});

const starvation = definePattern({
  id: 'lock/starvation',
  title: 'Starvation',
  card: {
    section: 'M13: Lock (P13), Specification',
    symptoms: 'Failure Mode: Deadlock, starvation',
    prevention: 'Provides: MutualExclusion, Ordering',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'latest-first',
      about: 'the lease goes to whoever asked last: under contention, those who wait longest wait for ever',
      switches: { fifo: false },
      expect: ['starvation'],
      // No fault is needed: more who want the lock than can have it are enough.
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
    section: 'M13: Lock (P13), Specification',
    symptoms: 'Failure Mode: Deadlock, starvation',
    prevention: 'Requires: TimeoutHandling, DeadlockDetection',
    resolution: 'Recovery: TTL expiry',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-detection',
      about: 'nobody looks for those who wait for each other: they do until a lease runs out',
      switches: { detectsDeadlocks: false },
      expect: ['deadlock'],
      scenario: pairs,
      inDocker: { duration: seconds(6) },
    }),
  ],
  controls: [
    {
      name: 'no-false-deadlock',
      about: 'everybody takes the locks in the same order, and nobody is told of a deadlock',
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
      name: 'ordered',
      about:
        'everybody takes the locks in the same order: then nobody waits in a circle, and none has to be looked for',
      scenario: { ...pairs, workloadOptions: { ordered: true }, settings: { detectsDeadlocks: false } },
    },
  ],
});

export const lock = defineTarget({
  name: 'lock',
  kind: 'mechanism',
  label: 'P13',
  worlds: ['sim', 'docker'],
  /** One lock, one resource, and the rest hold: `l1 r1 h1 h2 h3`. */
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
  /** Whoever holds a lock is its primary, and the token the term: so a nemesis can hit the holder. */
  leads(state) {
    const { role, holds } = state as { readonly role?: unknown; readonly holds?: Readonly<Record<string, number>> };
    const tokens = role === 'holder' ? Object.values(holds ?? {}) : [];
    return tokens.length > 0 ? { term: Math.max(...tokens) } : undefined;
  },
  patterns: [doubleGrant, starvation, deadlock],
});
