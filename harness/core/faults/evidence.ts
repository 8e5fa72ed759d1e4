/** Combines the evidence of several faults. All must have taken effect, except those that had nothing to do. */
import { sum } from 'es-toolkit';
import type { Evidence, NodeId } from '../model/types.ts';

export function allOf(parts: readonly Evidence[], separator: string): Evidence {
  const how = parts.length === 0 ? 'no nodes selected' : parts.map((part) => part.how).join(separator);
  const acted = parts.filter(({ nothingToDo }) => nothingToDo !== true);
  if (acted.length === 0) return { took: false, how, nothingToDo: true };
  const counts = acted.flatMap(({ affected }) => affected ?? []);
  const affected = counts.length > 0 && { affected: sum(counts) };
  const partlyLostAt = acted.flatMap((part) => part.partlyLostAt ?? []);
  return {
    took: acted.every(({ took }) => took),
    how,
    ...affected,
    ...(acted.some(({ torn }) => torn) && { torn: true }),
    ...(partlyLostAt.length > 0 && { partlyLostAt }),
  };
}

/** The evidence of a `stall`. Without a connection it has nothing to do. */
export const stalledConnections = (nodes: readonly NodeId[], count: number): Evidence =>
  count === 0
    ? { took: false, nothingToDo: true, how: `${nodes.join(' ')} had no TCP connection to another node` }
    : { took: true, how: `the packets to ${nodes.join(' ')} are held on ${count} connections` };
