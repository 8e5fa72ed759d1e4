import { defineFlaw, definePattern, seconds } from '../../../../harness/core/model/define.ts';
import { availabilityControls } from './availability.ts';
import { common, commonInDocker, dockerTimeouts, lost, recoveryTimes, within } from './scenario.ts';
import { commitsWithoutQuorum } from './signals.ts';

export const quorumLossPattern = definePattern({
  id: 'consensus/quorum-loss',
  title: 'Loss of quorum',
  card: {
    section: 'Mechanism Specifications, M5: Consensus (P5), Core Specification and Daily Operations',
    symptoms:
      'The cluster keeps accepting writes while most nodes are down, and those writes are gone once the other nodes return.',
    causes:
      'The leader counts a majority of the nodes that it can reach instead of all members, so it commits entries that only it has.',
    detection: 'Alert if the commit index advances while fewer than a majority of members respond.',
    prevention: 'Always compute the quorum from the configured membership. Without a majority, writes must fail.',
    resolution:
      'Bring a majority of the members back. Forcing a smaller membership restores service but can discard committed writes.',
    ...recoveryTimes,
  },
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
