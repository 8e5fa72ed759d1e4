/** Plain names for Elle's anomalies. They only start the explanation: results and `knownFailures` use Elle's names. */
import type { Anomaly } from 'pitchpole/elle-ts';

const names: Readonly<Record<string, string>> = {
  G0: 'Dirty write',
  G1a: 'Read of an aborted write',
  G1b: 'Read of an intermediate write',
  G1c: 'Circular information flow',
  internal: 'Inconsistent read within a transaction',
  'incompatible-order': 'Lost or reordered write',
  'duplicate-elements': 'Duplicate write',
  'dirty-update': 'Update of an aborted write',
  'cyclic-versions': 'Contradictory order of writes',
};

/** Names an anomaly, such as `Stale read (G-single-item-realtime)`. If Elle's name is plain already, it stands alone. */
export function titleOf(anomaly: Anomaly): string {
  const { type } = anomaly;
  const plain = names[type] ?? cycleNameOf(anomaly);
  return plain === undefined ? type.charAt(0).toUpperCase() + type.slice(1).replaceAll('-', ' ') : `${plain} (${type})`;
}

/** Names a cycle after its edges, because one of Elle's names covers several textbook anomalies. */
function cycleNameOf({ type, cycle = [], pattern }: Anomaly): string | undefined {
  if (type.endsWith('-cycle-exists')) return 'No valid order';
  if (!type.startsWith('G')) return undefined;
  const count = (edge: string): number => cycle.filter((step) => step.type === edge).length;
  if (count('realtime') + count('process') > 0) {
    const name = count('rw') === 1 ? 'Stale read' : 'Transactions out of order';
    return count('realtime') > 0 ? name : `${name} in a session`;
  }
  if (pattern === 'long-fork') return 'Long fork';
  if (type.startsWith('G-nonadjacent')) return 'Contradictory snapshots';
  const isOnOneKey = new Set(cycle.map(({ key }) => key)).size === 1;
  if (isOnOneKey) return count('wr') === 0 ? 'Lost update' : 'Non-repeatable read';
  return type.startsWith('G2') ? 'Write skew' : 'Read skew';
}
