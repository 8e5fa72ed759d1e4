/**
 * Checks each item's outcome: an acknowledged item is stored once, a rejected item is not stored, and only bad items
 * are rejected by the store.
 */
import type { History, Operation } from '../../../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';

const name = 'outcomes';

const titles = {
  'stored-twice': 'Duplicate item',
  'poison-stored': 'Poison item stored',
  'lost-item': 'Lost item',
  'stored-and-refused': 'Rejected item stored',
  'innocent-refused': 'Valid item rejected',
};

export const outcomes = (): Checker => ({
  name,
  check({ operations }: History) {
    const read = operations.findLast(({ action, completion }) => action === 'stored' && completion.type === 'ok');
    if (read?.completion.type !== 'ok') return unknown(name, 'the final read of the store did not succeed');
    const counts = new Map<number, number>();
    for (const id of read.completion.output as readonly number[]) counts.set(id, (counts.get(id) ?? 0) + 1);
    const submitted = operations.filter(({ action }) => action === 'submit');
    const anomalies = submitted.flatMap((operation): Anomaly[] => {
      const { id } = operation.input as { readonly id: number };
      const anomaly = anomalyOf(operation, counts.get(id) ?? 0);
      return anomaly === undefined
        ? []
        : [
            {
              name: anomaly[0],
              because: `${titles[anomaly[0]]}: item ${id} (operation ${operation.index}) ${anomaly[1]}.`,
              operations: [operation.index],
            },
          ];
    });
    const text = `${submitted.length} items, ${counts.size} stored, ${anomalies.length} with a wrong outcome`;
    return anomalies.length > 0 ? invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`) : valid(name, text);
  },
});

function anomalyOf(
  { input, completion }: Operation,
  times: number,
): readonly [name: keyof typeof titles, what: string] | undefined {
  const { isPoison } = input as { readonly isPoison: boolean };
  if (times > 1) return ['stored-twice', `was stored ${times} times`];
  if (isPoison && times > 0) return ['poison-stored', 'was stored although it is invalid'];
  if (completion.type === 'ok' && times === 0) return ['lost-item', 'was acknowledged but not stored'];
  if (completion.type !== 'fail') return undefined;
  if (times > 0) return ['stored-and-refused', 'was rejected but stored'];
  const isWronglyRejected = completion.error === 'refused by the store' && !isPoison;
  return isWronglyRejected ? ['innocent-refused', 'was rejected because of another item in its batch'] : undefined;
}
