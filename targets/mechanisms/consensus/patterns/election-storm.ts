/** `consensus/election-storm`: elections without a winner, and unnecessary elections. */

import { electionStorm } from '#checkers/coordination/election-storm';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/consensus/cards';
import { longerTimeouts, templateTimeouts } from './claims.ts';
import { common, commonInDocker, dockerTimeouts, within } from './scenario.ts';
import { electionFrequency } from './signals.ts';

/** Several times what a healthy cluster needs for one failover. An election storm causes dozens. */
const whenLeaderDies = { elections: 10, windowMs: 5000 } as const;
/** The majority does not depend on any single follower, so no election is needed. */
const whenFollowerIsIsolated = { elections: 6, windowMs: 5000 } as const;

/** All nodes are healthy and the links are merely slow. One election is enough; a few more are tolerated. */
const whenAllAreHealthy = { elections: 4, windowMs: 5000 } as const;

/** Delays heartbeats by up to 300 ms. */
const jitter = { nemesis: 'slow', options: { target: 'all', meanMs: 150, jitterMs: 150 } } as const;

/** Delays vote requests, so that nodes whose timeouts expire close together split the vote. */
const slowNetwork = { nemesis: 'slow', options: { target: 'all', meanMs: 20, jitterMs: 5 } } as const;

export const electionStormPattern = definePattern({
  ...cards.electionStorm,
  resolution: longerTimeouts,
  claims: [templateTimeouts],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'fixed-timeouts',
      about: 'all nodes use the same election timeout, so they split the vote repeatedly',
      switches: { randomizedTimeouts: false },
      expect: ['election-storm'],
      scenario: {
        ...common,
        checkers: [...common.checkers, onlyAsPlanned(electionStorm(whenLeaderDies))],
        workload: 'register',
        duration: seconds(6),
        faults: [
          { ...slowNetwork, first: within(900, 900), lasts: within(5000, 5000) },
          { nemesis: 'kill', options: { target: 'primary' }, first: within(1000, 1200), lasts: within(3500, 3700) },
        ],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(7),
        settings: dockerTimeouts,
        faults: [
          { ...slowNetwork, first: within(1000, 1000), lasts: within(6000, 6000) },
          { nemesis: 'kill', options: { target: 'primary' }, first: within(1200, 1300), lasts: within(5000, 5000) },
        ],
      },
      signal: electionFrequency(whenLeaderDies.elections, whenLeaderDies.windowMs),
    }),
    defineFlaw({
      name: 'no-pre-vote',
      about: 'an isolated node returns with a higher term and deposes the leader every time',
      switches: { preVote: false },
      expect: ['election-storm'],
      scenario: {
        ...common,
        checkers: [...common.checkers, onlyAsPlanned(electionStorm(whenFollowerIsIsolated))],
        workload: 'register',
        duration: seconds(6),
        faults: [
          {
            nemesis: 'partition',
            options: { shape: 'isolate-random', spare: 'primary' },
            first: within(1000, 1200),
            lasts: within(700, 800),
            gap: within(200, 250),
          },
        ],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(8),
        settings: { heartbeatMs: 80, electionTimeoutMs: 400 },
        faults: [
          {
            nemesis: 'partition',
            options: { shape: 'isolate-random', spare: 'primary' },
            first: within(1200, 1300),
            lasts: within(1400, 1500),
            gap: within(300, 350),
          },
        ],
      },
      signal: electionFrequency(whenFollowerIsIsolated.elections, whenFollowerIsIsolated.windowMs),
    }),
    defineFlaw({
      name: 'template-1',
      about: "the specification's first template (150 ms election timeout, 50 ms heartbeat) on links with jitter",
      switches: { electionTimeoutMs: 150 },
      expect: ['election-storm'],
      scenario: {
        ...common,
        checkers: [...common.checkers, onlyAsPlanned(electionStorm(whenAllAreHealthy))],
        workload: 'register',
        // Writes also reset the election timer. Keep them rare so that the outcome depends on heartbeats.
        rate: 10,
        duration: seconds(12),
        // Matches the slowest round trip. With a shorter timeout, the leader occasionally loses its quorum.
        settings: { electionTimeoutMs: 600 },
        faults: [{ ...jitter, first: within(1500, 1500), lasts: seconds(60) }],
      },
      inDocker: {
        ...commonInDocker,
        rate: 10,
        duration: seconds(12),
        settings: { electionTimeoutMs: 1500 },
        faults: [{ ...jitter, first: within(1000, 1000), lasts: seconds(60) }],
      },
      signal: electionFrequency(whenAllAreHealthy.elections, whenAllAreHealthy.windowMs),
    }),
  ],
});
