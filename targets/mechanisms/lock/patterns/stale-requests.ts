/** Requests that outlive their lease or their client. The faults are timed to the millisecond, so it needs the simulator. */
import { fault } from '#harness/core/faults/fault-plan';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { FaultRule } from '#harness/core/model/target';
import { definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/lock/cards';
import { within } from '../../parts/scenario.ts';
import { redeliveries, scenario } from './scenarios.ts';

/** The lock service gets every request, but some of its replies are lost. */
const lostReplies = fault('partition', within(300, 700), { between: ['holder', 'lock'], direction: 'replies' });

/** Clients pause around the power failure, so that no newer token reaches the resource before the copies of old writes do. */
const powerCutAt = (ms: number, pauseMs: number): FaultRule[] => [
  { nemesis: 'lull', first: milliseconds(ms - 50), lasts: milliseconds(pauseMs) },
  { nemesis: 'power', options: { role: 'resource' }, first: milliseconds(ms), lasts: within(2, 5) },
];

/** Ends with the second power failure. */
const slowSync = {
  ...fault('disk-slow', milliseconds(220), { role: 'resource', byMs: 200 }),
  first: milliseconds(800),
};

export const staleRequests = definePattern({
  ...cards.staleRequests,
  worlds: ['sim'],
  controls: [
    {
      name: 'lost-grants',
      about: 'grants are lost and leases outlast the request timeout, so only a cancellation frees the lock in time',
      scenario: {
        ...scenario,
        concurrency: 6,
        rate: 6,
        duration: seconds(30),
        observeEvery: seconds(2),
        workloadOptions: { keys: 3, ttlMs: 4000, writes: 1 },
        settings: { maximumTtlMs: 4000 },
        faults: [
          { ...lostReplies, first: within(1000, 2000), gap: within(2000, 4000) },
          redeliveries(6000, seconds(30)),
        ],
      },
    },
    {
      name: 'careless-clients',
      about: 'clients act without a lease, ask for a lock that they hold, and work for longer than their lease lasts',
      scenario: {
        ...scenario,
        concurrency: 8,
        rate: 100,
        duration: seconds(3),
        workloadOptions: { keys: 2, ttlMs: 30, boundaryShare: 0.4, strayShare: 0.4 },
        settings: { maximumTtlMs: 300, workMs: 0, workJitterMs: 100 },
        faults: [
          // Some stale writes then arrive while a newer one is being synced.
          { nemesis: 'disk-slow', options: { role: 'resource', byMs: 10 }, lasts: seconds(3) },
          { ...fault('clock', seconds(1), { role: 'holder', target: 'all', mode: 'strobe' }), first: seconds(1) },
        ],
      },
    },
    {
      name: 'replayed-writes',
      about: 'the resource loses power, and must not accept a copy of a write that it has already accepted or rejected',
      scenario: {
        ...scenario,
        concurrency: 30,
        rate: 600,
        // Long enough for the lost writes to time out.
        duration: seconds(4),
        workloadOptions: { keys: 6, ttlMs: 20, boundaryShare: 0.15, writes: 1 },
        settings: { maximumTtlMs: 300, workMs: 0, workJitterMs: 100 },
        faults: [...powerCutAt(400, 450), slowSync, ...powerCutAt(1019, 2950), redeliveries(900, seconds(2))],
      },
    },
  ],
});
