/** `replication/split-brain`: two nodes take writes, and those of one of them are lost when they meet again. */
import { defineFlaw, definePattern } from '../../../../harness/core/model/define.ts';
import type { Claim, Resolution, Scenario } from '../../../../harness/core/model/target.ts';
import { numberField } from '../../parts/fields.ts';
import { leadersAtOnce } from '../../parts/leaders.ts';
import { often, within } from '../../parts/scenario.ts';
import { reference } from '../settings.ts';
import { appends, commonInDocker, recoveryTimes } from './scenario.ts';
import { stepByStep } from './step-by-step.ts';

const isolated = { shape: 'isolate-primary' };
const scenario: Scenario = {
  ...appends,
  faults: [{ ...often('partition', isolated), lasts: within(1300, 1800) }],
};
const inDocker: Partial<Scenario> = {
  ...commonInDocker,
  faults: [{ ...often('partition', isolated), lasts: within(3000, 3500) }],
};

const designation: Resolution = {
  quote: 'Manual intervention to designate single primary',
  about: 'all but the newest primary are told to follow',
  act: { nemesis: 'operator', options: { target: 'others', command: { follow: true } } },
  /** From then on nobody else says that it leads. */
  recoveredAt({ observations }, since) {
    const signs = observations.filter(({ at, leads }) => leads !== undefined && at >= since);
    const last = signs.at(-1);
    return signs[signs.findLastIndex(({ node }) => node !== last?.node) + 1]?.at;
  },
};

/** What Patroni's leader key lives for where nothing is said (`ttl`). */
const patroniLease = 30;

const failoverTime: Claim = {
  id: 'replication/failover-time',
  quote: 'Automated with Patroni in 30-60 seconds',
  measure({ fixed }) {
    const cut = fixed?.faults.find(({ skipped }) => skipped === undefined);
    const leader = fixed?.events.find(({ name, at }) => name === 'leader' && cut !== undefined && at > cut.from);
    if (fixed === undefined || cut === undefined || leader === undefined) return undefined;
    const took = (leader.at - cut.from) / 1e6;
    const leases = took / numberField(fixed.header.facts ?? null, 'electionTimeoutMs', reference.leaseMs);
    const seconds = leases * patroniLease;
    const measured = `another primary led after ${Math.round(took)} ms, ${leases.toFixed(1)} leases; with Patroni's lease of ${patroniLease} s that is ${Math.round(seconds)} s`;
    return { measured, holds: seconds >= 30 && seconds <= 60 };
  },
};

export const splitBrain = definePattern({
  id: 'replication/split-brain',
  title: 'Split-Brain Scenarios',
  card: {
    section: 'M2: Replication (P2), Common Failure Patterns, 2',
    symptoms: "Multiple nodes thinking they're primary",
    causes: 'Network partitions, failed failover logic',
    detection: 'Multiple writable instances, conflicting data',
    prevention: 'Proper consensus for leader election, network monitoring',
    resolution: 'Manual intervention to designate single primary',
    ...recoveryTimes,
  },
  resolution: designation,
  claims: [failoverTime],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'not-fenced',
      about: 'a primary that is cut off goes on alone, as one that falls back from semi-synchronous to asynchronous',
      switches: { fenced: false },
      expect: ['two-primaries', 'lost-write'],
      scenario,
      inDocker,
      signal: leadersAtOnce('Multiple writable instances, conflicting data'),
    }),
    defineFlaw({
      name: 'failover-by-timeout',
      about: 'whoever misses the primary takes its place, without a majority that agrees',
      switches: { elected: false, fenced: false },
      expect: ['split-brain', 'two-primaries', 'lost-write'],
      scenario,
      inDocker,
      signal: leadersAtOnce('Multiple writable instances, conflicting data'),
    }),
  ],
  controls: [3, 5].map(stepByStep),
});
