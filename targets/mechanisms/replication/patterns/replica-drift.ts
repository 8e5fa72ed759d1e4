/** `replication/replica-drift`: replicas whose tables differ although they have applied the same log. */

import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import type { History, Nanos, NodeId } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineSignal } from '#targets/catalogue/define';
import type { Resolution } from '#targets/catalogue/flaws';
import { cards } from '#workloads/contracts/replication/cards';
import { field, numberField } from '../../parts/fields.ts';
import { roundsOf } from '../../parts/leaders.ts';
import { often, within } from '../../parts/scenario.ts';
import { commonInDocker, nearReads } from './scenario.ts';

/** Each key is written only a few times, so later writes do not hide a wrong value. */
const scenario: Scenario = {
  ...nearReads,
  workloadOptions: { consistency: 'eventual', keys: 4, operationsPerKey: 4, readShare: 0.1 },
  faults: [{ ...often('kill', { spare: 'primary' }, within(300, 600)), gap: within(200, 500) }],
};
const inDocker: Partial<Scenario> = { ...commonInDocker };

/** Yields each observation in which two nodes report different checksums for the same log position. */
function* mismatches(history: History): Iterable<{ readonly at: Nanos; readonly because: string }> {
  for (const round of roundsOf(history)) {
    const known = new Map<number, { readonly node: NodeId; readonly checksum: number }>();
    for (const { at, node, state } of round) {
      const table = field(state, 'table');
      const [position, checksum] = [numberField(table, 'position', 0), numberField(table, 'checksum', 0)];
      const other = known.get(position) ?? { node, checksum };
      known.set(position, other);
      if (other.checksum === checksum) continue;
      yield { at, because: `${other.node} and ${node} have different tables after applying ${position} entries` };
    }
  }
}

const checksumMismatch = defineSignal({
  name: 'checksum mismatch',
  quote: 'Two nodes have different tables at the same log position',
  fires: (history) => [...mismatches(history)][0],
});

const rebuildReplicas: Resolution = {
  quote: "Recreate the replica's data",
  about: "rebuild each replica's table from the log",
  act: { nemesis: 'operator', options: { command: { rebuild: true } } },
  recoveredAt(history, since) {
    const last = [...mismatches(history)].findLast(({ at }) => at > since)?.at ?? since;
    return history.observations.find(({ at }) => at > last)?.at;
  },
};

export const replicaDrift = definePattern({
  ...cards.replicaDrift,
  resolution: rebuildReplicas,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'skipped-event',
      about: 'a restarted replica skips its last few entries, and checksums are not compared',
      switches: { exactPosition: false, comparesTables: false },
      expect: ['not-converged'],
      scenario,
      inDocker,
      signal: checksumMismatch,
    }),
    defineFlaw({
      name: 'parallel-workers',
      about: 'parallel workers apply a batch of entries out of order, and checksums are not compared',
      switches: { inOrder: false, comparesTables: false },
      expect: ['not-converged'],
      scenario,
      inDocker,
      signal: checksumMismatch,
    }),
  ],
  controls: [
    {
      name: 'rebuilt',
      about: 'restarted replicas skip entries, and the checksum comparison triggers a rebuild',
      scenario: { ...scenario, duration: seconds(3), settings: { exactPosition: false } },
    },
  ],
});
