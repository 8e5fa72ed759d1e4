/**
 * Effects of events: each published event has had exactly one, and those of one key came in the order in which they were published. Of two that
 * were published at the same time either may be first; one that nobody acknowledged may have had an effect or not.
 *
 * It reads the actions of the workload `publish`.
 */
import type { History, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';

const name = 'effects';

type Effect = readonly [key: string, id: number];

export const effects = (): Checker => ({
  name,
  check({ operations }: History): Verdict {
    const published = operations.filter(({ action }) => action === 'publish');
    const lists = lastReads(operations);
    if (lists === undefined) return unknown(name, 'what was done was not read at the end');
    const places = new Map<number, number[]>();
    for (const [place, [, id]] of lists.flat().entries()) places.set(id, [...(places.get(id) ?? []), place]);
    const counted = published.flatMap((operation): Anomaly[] => {
      const times = places.get(operation.input as number)?.length ?? 0;
      const what = `Event ${operation.input} of ${operation.key} (operation ${operation.index})`;
      const { index, completion } = operation;
      if (times > 1)
        return [{ name: 'duplicate-effect', because: `${what} was handled ${times} times.`, operations: [index] }];
      if (times > 0 || completion.type !== 'ok') return [];
      return [
        { name: 'lost-event', because: `${what} was published, and nothing was done about it.`, operations: [index] },
      ];
    });
    const anomalies = [...counted, ...reordered(published, places)];
    const text = `${published.length} events, ${places.size} of them handled, ${anomalies.length} wrongly`;
    return anomalies.length > 0 ? invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`) : valid(name, text);
  },
});

/** What each node has done, by its last answered read; undefined where one of them never answered. */
function lastReads(operations: readonly Operation[]): readonly (readonly Effect[])[] | undefined {
  const reads = new Map<string, readonly Effect[] | undefined>();
  for (const { action, node, completion } of operations) {
    if (action !== 'effects') continue;
    reads.set(node, completion.type === 'ok' ? (completion.output as unknown as readonly Effect[]) : reads.get(node));
  }
  const lists = [...reads.values()];
  return lists.length === 0 || lists.includes(undefined) ? undefined : (lists as readonly (readonly Effect[])[]);
}

/** Pairs of one key of which the later was published after the earlier was acknowledged, and handled before it. */
function reordered(published: readonly Operation[], places: ReadonlyMap<number, readonly number[]>): Anomaly[] {
  const byKey = new Map<string, { operation: Operation; place: number }[]>();
  for (const operation of published) {
    const place = places.get(operation.input as number)?.[0];
    if (place === undefined) continue;
    const { key = '' } = operation;
    byKey.set(key, [...(byKey.get(key) ?? []), { operation, place }]);
  }
  return [...byKey.values()].flatMap((events) => {
    const handled = events.toSorted((a, b) => a.place - b.place);
    // Whoever comes before somebody who had already been acknowledged when it was published has overtaken it.
    return handled.flatMap(({ operation }, index): Anomaly[] => {
      const overtaken = handled
        .slice(index + 1)
        .find(
          ({ operation: { completion, returnedAt = Number.POSITIVE_INFINITY } }) =>
            completion.type === 'ok' && returnedAt < operation.calledAt,
        );
      if (overtaken === undefined) return [];
      const [late, early] = [operation, overtaken.operation];
      const because = `Event ${late.input} of ${late.key} was handled before event ${early.input}, which was published before it.`;
      return [{ name: 'reordered-events', because, operations: [early.index, late.index] }];
    });
  });
}
