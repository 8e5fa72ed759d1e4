/** Every item has exactly one outcome: stored once where that was said, not stored where it was refused, and refused for its own fault alone. */
import type { History, Operation } from '../../../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';

const name = 'outcomes';

export const outcomes = (): Checker => ({
  name,
  check({ operations }: History) {
    const read = operations.findLast(({ action, completion }) => action === 'stored' && completion.type === 'ok');
    if (read?.completion.type !== 'ok') return unknown(name, 'what is stored was not read at the end');
    const counts = new Map<number, number>();
    for (const id of read.completion.output as readonly number[]) counts.set(id, (counts.get(id) ?? 0) + 1);
    const submitted = operations.filter(({ action }) => action === 'submit');
    const anomalies = submitted.flatMap((operation): Anomaly[] => {
      const { id } = operation.input as { readonly id: number };
      const wrong = faultOf(operation, counts.get(id) ?? 0);
      return wrong === undefined
        ? []
        : [
            {
              name: wrong[0],
              because: `Item ${id} (operation ${operation.index}) ${wrong[1]}.`,
              operations: [operation.index],
            },
          ];
    });
    const text = `${submitted.length} items, ${counts.size} of them stored, ${anomalies.length} with a wrong outcome`;
    return anomalies.length > 0 ? invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`) : valid(name, text);
  },
});

function faultOf({ input, completion }: Operation, times: number): readonly [name: string, what: string] | undefined {
  const { isPoison } = input as { readonly isPoison: boolean };
  if (times > 1) return ['stored-twice', `is stored ${times} times`];
  if (isPoison && times > 0) return ['poison-stored', 'had to be refused and is stored'];
  if (completion.type === 'ok' && times === 0) return ['lost-item', 'was acknowledged and is not stored'];
  if (completion.type !== 'fail') return undefined;
  if (times > 0) return ['stored-and-refused', 'was refused and is stored'];
  const isBlamed = completion.error === 'refused by the store' && !isPoison;
  return isBlamed ? ['innocent-refused', 'was refused because of another one in its batch'] : undefined;
}
