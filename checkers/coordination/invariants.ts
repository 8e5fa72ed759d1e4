import type { Fault, NodeEvent } from '../../harness/core/model/types.ts';
import { invariantNote } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, valid } from '../../harness/core/model/verdict.ts';

const name = 'invariants';

/**
 * Reports the violations of `Target.invariants` that the simulator recorded, each under the invariant's name.
 *
 * The simulator evaluates the invariants after every event, so this checker shows the moment of the cause, whereas other
 * checkers see only its effects. Other worlds do not evaluate invariants, and the checker passes there.
 */
export const invariants = (): Checker => ({
  name,
  check({ events, header, faults }) {
    const broken = events.filter(
      (event) => event.kind === 'note' && event.name === invariantNote && !followsDataLoss(event, faults),
    );
    if (broken.length > 0) {
      const anomalies = broken.map(anomalyOf);
      return invalid(name, anomalies, `${anomalies[0]?.because}`);
    }
    return valid(
      name,
      header.world === 'sim' ? 'no invariant was violated' : 'invariants are evaluated only in the simulator',
    );
  },
});

/** Faults that destroy synced data. Invariants about the disk cannot hold after them. */
const dataLossFaults = ['wipe', 'bit-flip', 'cut-short', 'disk-ignores-sync'];

const followsDataLoss = ({ at, node, data }: NodeEvent, faults: readonly Fault[]): boolean =>
  (data as { readonly onDisk?: boolean }).onDisk === true &&
  faults.some(({ nemesis, nodes, from }) => dataLossFaults.includes(nemesis) && nodes.includes(node) && from <= at);

function anomalyOf({ at, data }: NodeEvent): Anomaly {
  const { invariant, because } = data as { readonly invariant: string; readonly because: string };
  return { name: invariant, because: `${because}.`, operations: [], at };
}
