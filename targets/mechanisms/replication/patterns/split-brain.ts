/** `replication/split-brain`: two nodes accept writes, and one node's writes are lost when the partition heals. */

import type { Scenario } from '#harness/core/model/target';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import type { Claim, Resolution } from '#targets/catalogue/flaws';
import { cards } from '#workloads/contracts/replication/cards';
import { numberField } from '../../parts/fields.ts';
import { multipleLeaders } from '../../parts/leaders.ts';
import { often, within } from '../../parts/scenario.ts';
import { reference } from '../settings.ts';
import { protocolControl } from './protocol-controls.ts';
import { appends, commonInDocker } from './scenario.ts';
import { stagedFailoverControls } from './staged-failovers.ts';

const isolated = { shape: 'isolate-primary' };
const scenario: Scenario = {
  ...appends,
  faults: [{ ...often('partition', isolated), lasts: within(1300, 1800) }],
};
const inDocker: Partial<Scenario> = {
  ...commonInDocker,
  faults: [{ ...often('partition', isolated), lasts: within(3000, 3500) }],
};

const demoteOldPrimaries: Resolution = {
  quote: 'Have an operator choose one primary',
  about: 'demote all primaries except the newest',
  act: { nemesis: 'operator', options: { target: 'others', command: { follow: true } } },
  /** Recovery is the time from which only one node claims to be primary. */
  recoveredAt({ observations }, since) {
    const claims = observations.filter(({ at, leads }) => leads !== undefined && at >= since);
    const last = claims.at(-1);
    return claims[claims.findLastIndex(({ node }) => node !== last?.node) + 1]?.at;
  },
};

/** Patroni's default lease (`ttl`), in seconds. */
const patroniLease = 30;

const failoverTime: Claim = {
  id: 'replication/failover-time',
  quote: 'Patroni fails over within 30 to 60 s',
  measure({ fixed }) {
    // A simulated time cannot confirm a figure for a real system.
    if (fixed?.header.world === 'sim') return undefined;
    const partition = fixed?.faults.find(({ skipped }) => skipped === undefined);
    const leader = fixed?.events.find(
      ({ name, at }) => name === 'leader' && partition !== undefined && at > partition.from,
    );
    if (fixed === undefined || partition === undefined || leader === undefined) return undefined;
    const took = (leader.at - partition.from) / 1e6;
    const leases = took / numberField(fixed.header.facts ?? null, 'electionTimeoutMs', reference.leaseMs);
    const seconds = leases * patroniLease;
    const measured = `failover took ${Math.round(took)} ms, or ${leases.toFixed(1)} leases, which is ${Math.round(seconds)} s with Patroni's ${patroniLease} s lease`;
    return { measured, holds: seconds >= 30 && seconds <= 60 };
  },
};

export const splitBrain = definePattern({
  ...cards.splitBrain,
  resolution: demoteOldPrimaries,
  claims: [failoverTime],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'not-fenced',
      about:
        'a partitioned primary keeps accepting writes, as if it fell back from semi-synchronous to asynchronous replication',
      switches: { fenced: false },
      expect: ['two-primaries', 'lost-write'],
      scenario,
      inDocker,
      signal: multipleLeaders('More than one node accepts writes'),
    }),
    defineFlaw({
      name: 'failover-by-timeout',
      about: 'a replica promotes itself when the primary times out, without a majority vote',
      switches: { elected: false, fenced: false },
      expect: ['split-brain', 'two-primaries', 'lost-write'],
      scenario,
      inDocker,
      signal: multipleLeaders('More than one node accepts writes'),
    }),
  ],
  controls: [protocolControl(3), protocolControl(5), ...stagedFailoverControls],
});
