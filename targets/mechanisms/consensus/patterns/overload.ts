/** `consensus/overload`: a leader that has so much to do that it comes late with its heartbeats. */
import { electionStorm } from '../../../../checkers/coordination/election-storm.ts';
import { onlyAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, seconds } from '../../../../harness/core/model/define.ts';
import { above } from '../../parts/signals.ts';
import { common, commonInDocker, recoveryTimes, slowTimes, within } from './scenario.ts';

/** Nobody dies: the first election is the only one that is needed. */
const tolerated = { elections: 4, windowMs: 5000, leaderlessMs: 1500 } as const;

export const overloadPattern = definePattern({
  id: 'consensus/overload',
  title: 'Overload',
  card: {
    section: 'M5: Consensus (P5), Common Failure Patterns, 2',
    symptoms: 'Frequent leader changes, high latency',
    causes: 'Network instability, resource contention, clock skew',
    detection: 'High election frequency, latency spikes',
    ...recoveryTimes,
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-admission-control',
      about:
        'every request is taken, however many wait: heartbeats wait behind them, and whoever misses them stands for election',
      switches: { admission: false },
      expect: ['election-storm'],
      scenario: {
        ...common,
        checkers: [...common.checkers, onlyAsPlanned(electionStorm(tolerated))],
        workload: 'register',
        duration: seconds(8),
        // A processor that does a hundred requests a second.
        settings: { requestMs: 10, mostWaiting: 10 },
        faults: [{ nemesis: 'overload', options: { factor: 7 }, first: within(1500, 1600), lasts: within(4000, 4200) }],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(12),
        // The timeouts are longer here: so is the line that outlasts them.
        rate: 15,
        settings: { requestMs: 30, mostWaiting: 4, ...slowTimes },
        faults: [{ nemesis: 'overload', options: { factor: 10 }, first: seconds(2), lasts: seconds(7) }],
      },
      signal: above('requests wait', 'High election frequency, latency spikes', {
        ...{ metric: 'consensus_waiting', limit: 50, what: 'requests and messages waited' },
      }),
    }),
  ],
});
