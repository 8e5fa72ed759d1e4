/** `consensus/overload`: an overloaded leader sends its heartbeats late. */

import { electionStorm } from '#checkers/coordination/election-storm';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/consensus/cards';
import { above } from '../../parts/signals.ts';
import { common, commonInDocker, dockerTimeouts, within } from './scenario.ts';

/** No node fails, so only the first election is needed. */
const tolerated = { elections: 4, windowMs: 5000, leaderlessMs: 1500 } as const;

export const overloadPattern = definePattern({
  ...cards.overload,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-admission-control',
      about: 'the request queue is unbounded, so heartbeats are delayed behind it and followers start elections',
      switches: { admission: false },
      expect: ['election-storm'],
      scenario: {
        ...common,
        checkers: [...common.checkers, onlyAsPlanned(electionStorm(tolerated))],
        workload: 'register',
        duration: seconds(6),
        // The replica processes 100 requests per second.
        settings: { requestMs: 10, mostWaiting: 10 },
        faults: [{ nemesis: 'overload', options: { factor: 7 }, first: within(1500, 1600), lasts: within(3000, 3200) }],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(12),
        // Timeouts are longer in containers, so the queueing delay must be longer too.
        rate: 15,
        settings: { requestMs: 30, mostWaiting: 4, ...dockerTimeouts },
        faults: [{ nemesis: 'overload', options: { factor: 10 }, first: seconds(2), lasts: seconds(7) }],
      },
      signal: above('requests wait', 'Requests queue up at the leader', {
        metric: 'consensus_waiting',
        limit: 50,
        what: 'requests and messages waited',
      }),
    }),
  ],
});
