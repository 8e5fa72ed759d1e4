/** `replication/replica-drift`: replicas that have performed all of the log, and whose tables differ. */
import { defineFlaw, definePattern, defineSignal } from '../../../../harness/core/model/define.ts';
import type { Resolution, Scenario } from '../../../../harness/core/model/target.ts';
import type { History, Nanos, NodeId } from '../../../../harness/core/model/types.ts';
import { field, numberField } from '../../parts/fields.ts';
import { roundsOf } from '../../parts/leaders.ts';
import { often, within } from '../../parts/scenario.ts';
import { commonInDocker, nearReads, recoveryTimes } from './scenario.ts';

/** Keys that are written a few times and then left alone: what is wrong with them stays wrong. */
const scenario: Scenario = {
  ...nearReads,
  workloadOptions: { consistency: 'eventual', keys: 4, operationsPerKey: 4, readShare: 0.1 },
  faults: [{ ...often('kill', { spare: 'primary' }, within(300, 600)), gap: within(200, 500) }],
};
const inDocker: Partial<Scenario> = { ...commonInDocker };

/** Every time that two nodes had performed equally much, and told different checksums. */
function* mismatches(history: History): Iterable<{ readonly at: Nanos; readonly because: string }> {
  for (const round of roundsOf(history)) {
    const known = new Map<number, { readonly node: NodeId; readonly checksum: number }>();
    for (const { at, node, state } of round) {
      const table = field(state, 'table');
      const [position, checksum] = [numberField(table, 'position', 0), numberField(table, 'checksum', 0)];
      const other = known.get(position) ?? { node, checksum };
      known.set(position, other);
      if (other.checksum === checksum) continue;
      yield { at, because: `${other.node} and ${node} have performed ${position} entries, and their tables differ` };
    }
  }
}

const differentTables = defineSignal({
  name: 'checksums that differ',
  quote: 'Checksum mismatches, query result differences',
  fires: (history) => [...mismatches(history)][0],
});

const rebuilding: Resolution = {
  quote: '`pg_rewind` or rebuild replica',
  about: 'replicas make their tables anew from the log',
  act: { nemesis: 'operator', options: { command: { rebuild: true } } },
  recoveredAt(history, since) {
    const last = [...mismatches(history)].findLast(({ at }) => at > since)?.at ?? since;
    return history.observations.find(({ at }) => at > last)?.at;
  },
};

export const replicaDrift = definePattern({
  id: 'replication/replica-drift',
  title: 'Replica Drift',
  card: {
    section: 'M2: Replication (P2), Common Failure Patterns, 3',
    symptoms: 'Data inconsistency between primary and replicas',
    causes: 'Replication errors, network corruption, storage issues',
    detection: 'Checksum mismatches, query result differences',
    resolution: 'MySQL: `RESET SLAVE; START SLAVE;`; PostgreSQL: `pg_rewind` or rebuild replica',
    ...recoveryTimes,
  },
  resolution: rebuilding,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'skipped-event',
      about: 'a restarted replica leaves out the last events that it had, and nobody compares checksums',
      switches: { exactPosition: false, comparesTables: false },
      expect: ['not-converged'],
      scenario,
      inDocker,
      signal: differentTables,
    }),
    defineFlaw({
      name: 'parallel-workers',
      about: 'several workers perform what has come together, in no order, and nobody compares checksums',
      switches: { inOrder: false, comparesTables: false },
      expect: ['not-converged'],
      scenario,
      inDocker,
      signal: differentTables,
    }),
  ],
  controls: [
    {
      name: 'rebuilt',
      about: 'restarted replicas leave events out, and checksums have their tables made anew',
      scenario: { ...scenario, settings: { exactPosition: false } },
    },
  ],
});
