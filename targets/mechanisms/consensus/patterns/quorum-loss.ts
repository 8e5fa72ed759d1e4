import { seconds } from '#harness/core/model/define';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/consensus/cards';
import { availabilityControls } from './availability.ts';
import { common, commonInDocker, dockerTimeouts, lost, within } from './scenario.ts';
import { commitsWithoutQuorum } from './signals.ts';

export const quorumLossPattern = definePattern({
  ...cards.quorumLoss,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'quorum-of-the-reachable',
      about: 'the leader needs only a majority of the reachable nodes, so it keeps committing alone',
      switches: { quorum: 'reachable' },
      expect: lost,
      scenario: {
        ...common,
        workload: 'append',
        duration: seconds(7),
        faults: [
          { nemesis: 'kill', options: { target: 'others' }, first: within(1200, 1400), lasts: within(1700, 1800) },
          { nemesis: 'kill', options: { target: 'primary' }, first: within(2700, 2800), lasts: within(2000, 2100) },
        ],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(8),
        settings: dockerTimeouts,
        faults: [
          { nemesis: 'kill', options: { target: 'others' }, first: within(1200, 1300), lasts: within(3200, 3300) },
          { nemesis: 'kill', options: { target: 'primary' }, first: within(4000, 4100), lasts: within(2200, 2300) },
        ],
      },
      signal: commitsWithoutQuorum,
    }),
  ],
  controls: availabilityControls,
});
