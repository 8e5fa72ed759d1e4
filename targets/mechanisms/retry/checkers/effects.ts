/**
 * No call is performed twice, however often it was tried. The dependency's answers say how often it was; and where it was taken for
 * two calls, the dependency has performed more than there were.
 */
import type { History, Json, NodeId } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { numberField } from '../../parts/fields.ts';

const name = 'effects';

export const effects = (): Checker => ({
  name,
  check(history) {
    const { operations } = history;
    const answered = operations.flatMap(({ index, completion, returnedAt = 0 }) =>
      completion.type === 'ok' ? [{ index, at: returnedAt, ...performed(completion.output) }] : [],
    );
    if (answered.length === 0) return abstained(name, 'not judged: no call was answered');
    const retried = answered.filter(({ attempts }) => attempts > 1).length;
    const doubled = answered
      .filter(({ times }) => times > 1)
      .map(({ index, at, times, attempts }) => ({
        name: 'double-effect',
        because: `A call that was tried ${attempts} times had its effect ${times} times.`,
        operations: [index],
        at,
      }));
    const anomalies = [...doubled, ...surplus(history)];
    const text = `${answered.length} calls, ${retried} of them tried more than once, ${doubled.length} performed more than once`;
    if (anomalies.length === 0) return valid(name, text);
    return invalid(name, anomalies.slice(0, 20), `${text}. ${anomalies[0]?.because}`);
  },
});

const performed = (output: Json) => ({
  attempts: numberField(output, 'attempts', 1),
  times: numberField(output, 'effects', 1),
});

/** More effects than calls until then: the first time that it shows. */
function surplus({ operations, observations }: History): readonly Anomaly[] {
  const performedBy = new Map<NodeId, number>();
  let calls = 0;
  for (const { at, node, state } of observations) {
    const performedThere = numberField(state, 'performed', -1);
    if (performedThere < 0) continue;
    const keys = numberField(state, 'keys', performedThere);
    if (keys < performedThere)
      return [
        {
          name: 'double-effect',
          because: `${node} performed ${keys} calls ${performedThere} times.`,
          operations: [],
          at,
        },
      ];
    performedBy.set(node, performedThere);
    while ((operations[calls]?.calledAt ?? Number.POSITIVE_INFINITY) <= at) calls++;
    const all = [...performedBy.values()].reduce((sum, count) => sum + count, 0);
    if (all <= calls) continue;
    return [{ name: 'double-effect', because: `Only ${calls} calls had ${all} effects.`, operations: [], at }];
  }
  return [];
}
