/**
 * Checks exactly-once, ordered event handling, for the `publish` workload. Each acknowledged event must have exactly one effect,
 * and the events of a key must be handled in the order in which they were published. Concurrent events may be handled in either
 * order, and an unacknowledged event may have no effect.
 */

import { precedes } from '../../harness/core/history/precedes.ts';
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { withLossCount } from '../lib/losses.ts';
import { withProofs } from '../lib/with-proofs.ts';
import { append } from '../models/collections.ts';

const name = 'effects';

type Effect = readonly [key: string, id: number];

export const effects = (): Checker =>
  withProofs({
    name,
    check({ operations }: History): Verdict {
      const published = operations.filter(({ action }) => action === 'publish');
      const lists = effectsByNode(operations);
      if (lists === undefined) return unknown(name, 'the effects were not read at the end');
      const positions = new Map<number, number[]>();
      for (const [position, [, id]] of lists.flat().entries()) append(positions, id, position);
      const miscounted = published.flatMap(({ index, key, input, completion }): Anomaly[] => {
        const times = positions.get(input as number)?.length ?? 0;
        if (times === 1 || (times === 0 && completion.type !== 'ok')) return [];
        const event = `event ${input} of ${key} (operation ${index})`;
        const [kind, because] =
          times > 1
            ? ['duplicate-effect', `Duplicate effect: ${event} was handled ${times} times.`]
            : ['lost-event', `Lost event: ${event} was published but never handled.`];
        return [{ name: kind, because, operations: [index], values: [input] }];
      });
      const anomalies = [...miscounted, ...reordered(published, positions)];
      const text = `${published.length} events, ${positions.size} handled, ${anomalies.length} anomalies`;
      const loss = { anomaly: 'lost-event', of: published.length, noun: 'event' };
      return anomalies.length > 0
        ? invalid(name, withLossCount(anomalies, loss), `${text}. ${anomalies[0]?.because}`)
        : valid(name, text);
    },
  });

/** The effects in each node's last successful final read. Undefined if a node has none. */
function effectsByNode(operations: readonly Operation[]): readonly (readonly Effect[])[] | undefined {
  const reads = new Map<string, readonly Effect[] | undefined>();
  for (const { action, input, node, completion } of operations) {
    if (action !== 'effects' || input === 'partial') continue;
    reads.set(
      node,
      completion.type === 'ok' ? ((completion.output ?? []) as unknown as readonly Effect[]) : reads.get(node),
    );
  }
  const lists = [...reads.values()];
  return lists.length === 0 || lists.includes(undefined) ? undefined : (lists as readonly (readonly Effect[])[]);
}

const nameOf = ({ input }: Operation): string => (typeof input === 'string' ? input : `event ${input}`);

/** Finds events that were handled before an event of the same key that was acknowledged before they were published. */
export function reordered(published: readonly Operation[], positions: ReadonlyMap<Json, readonly number[]>): Anomaly[] {
  const byKey = new Map<string, { operation: Operation; position: number }[]>();
  for (const operation of published) {
    const position = positions.get(operation.input)?.[0];
    if (position !== undefined) append(byKey, operation.key ?? '', { operation, position });
  }
  return [...byKey.values()].flatMap((events) => {
    const handled = events.toSorted((a, b) => a.position - b.position).map(({ operation }) => operation);
    return overtakings(handled).map(([later, earlier]): Anomaly => {
      const because = `Reordered events: ${nameOf(later)} of ${later.key} was handled before ${nameOf(earlier)}, which was published first.`;
      const operations = [earlier.index, later.index];
      return { name: 'reordered-events', because, operations, values: [earlier.input, later.input] };
    });
  });
}

/** Pairs each event with the next one in the list that was acknowledged before it was published. */
function overtakings(handled: readonly Operation[]): (readonly [later: Operation, earlier: Operation])[] {
  const pairs: (readonly [Operation, Operation])[] = [];
  // The events further on that were acknowledged before all nearer ones. The first is the oldest, and the last the nearest.
  const candidates: Operation[] = [];
  for (const event of handled.toReversed()) {
    const isOvertaken = (other: Operation | undefined): boolean => other !== undefined && precedes(other, event);
    if (isOvertaken(candidates[0])) pairs.push([event, candidates.findLast(isOvertaken) as Operation]);
    const { completion, returnedAt = Infinity } = event;
    if (completion.type !== 'ok') continue;
    while ((candidates.at(-1)?.returnedAt ?? -Infinity) > returnedAt) candidates.pop();
    candidates.push(event);
  }
  return pairs.reverse();
}
