/**
 * The `config-store` target. Its pattern: a version becomes current before its content reaches the replica that is
 * read.
 */

import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { linearizable } from '#checkers/consistency/linearizable';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/pattern';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';
import { often, usual, within } from '../../mechanisms/parts/scenario.ts';
import { holdsUnderFaults } from '../checkers/figures.ts';
import { allAs, numbered } from '../parts/host.ts';
import { configClient, configStoreNode, reference } from './config-store.ts';

const scenario: Scenario = {
  ...usual,
  workload: 'register',
  workloadOptions: { keys: 2 },
  rate: 40,
  settle: seconds(1),
  faults: [
    { nemesis: 'partition', options: { shape: 'isolate-primary' }, first: within(1200, 1500), lasts: seconds(1) },
  ],
  checkers: [crashes(), served({ medianMs: 60 })],
};

const inDocker: Partial<Scenario> = {
  duration: seconds(8),
  settle: seconds(2),
  settings: { heartbeatMs: 100, leaseMs: 800, electionTimeoutMs: 600 },
  faults: [{ nemesis: 'partition', options: { shape: 'isolate-primary' }, first: seconds(3.5), lasts: seconds(2.5) }],
};

const missingContent = definePattern({
  id: 'config-store/missing-content',
  title: 'The content of the current version is missing',
  card: {
    section: 'Mechanism Specifications, Valid Compositions, P5 + P2',
    symptoms: 'A client is told that a configuration version is current, but gets the previous content or none.',
    causes:
      'Consensus decides the current version, while the content is replicated separately. The replica that serves the read has not received it yet.',
    detection:
      'Compare the version that consensus reports with the version that each replica can serve, especially after a failover.',
    prevention:
      "Store the content's replication position with the version, and read only from a replica that has reached that position.",
  },
  claims: [
    holdsUnderFaults(
      'compositions/valid-consensus-replication',
      'Consensus on top of replication keeps the state consistent',
      linearizable({ model: 'cas-register' }),
    ),
  ],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'any-replica',
      about: 'content is read from a replica that may not have received it yet',
      switches: { namesPosition: false },
      expect: ['nonlinearizable', 'stale-read'],
      scenario,
      inDocker,
    }),
  ],
  controls: [
    {
      name: 'all-faults',
      about: 'kills, power failures and partitions, while the two mechanisms elect their leaders independently',
      scenario: {
        ...scenario,
        rate: 80,
        faults: [often('kill'), often('power'), often('partition', { shape: 'random' })],
        checkers: [crashes()],
      },
      inDocker: { ...inDocker, rate: 30, faults: [{ ...often('kill'), first: seconds(3) }] },
    },
  ],
});

export const configStore = defineTarget({
  name: 'config-store',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P5 + P2',
  worlds: ['sim', 'docker'],
  roles: (count) => allAs('replica', numbered('n', count)),
  defaultNodes: 3,
  reference,
  node: configStoreNode,
  clients: { register: configClient },
  /** Reports the primary that replicates the contents. */
  leads(state) {
    const member = field(state, 'contents');
    return field(member, 'role') === 'primary' ? { term: numberField(member, 'epoch', 0) } : undefined;
  },
  patterns: [missingContent],
});
