/** The sum of all results that an answer claims to hold, no more and no less. */
import type { History } from '../../../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';
import { resultOf } from '../tasks.ts';

const name = 'aggregate';

interface Answer {
  readonly total: number;
  readonly complete: boolean;
  readonly missing: readonly number[];
}

export const aggregate = ({ tasks = 8 }: { readonly tasks?: number } = {}): Checker => ({
  name,
  check({ operations }: History) {
    const answered = operations.filter(({ completion }) => completion.type === 'ok');
    if (answered.length === 0) return unknown(name, 'no query was answered');
    let partial = 0;
    const anomalies = answered.flatMap(({ index, input, node, completion, returnedAt }): Anomaly[] => {
      const { total, complete, missing } = (completion.type === 'ok' ? completion.output : null) as unknown as Answer;
      const { query } = input as { readonly query: number };
      const there = Array.from({ length: tasks }, (_, task) => task).filter((task) => !missing.includes(task));
      const expected = there.reduce((sum, task) => sum + resultOf(query, task), 0);
      if (!complete) partial++;
      if (total === expected && complete === (missing.length === 0)) return [];
      const called = complete ? 'called whole' : `said to lack ${missing.length} parts`;
      const because = `The answer of ${node} to query ${query} is ${called} and has the total ${total}, not ${expected}.`;
      return [
        {
          name: 'wrong-aggregate',
          because,
          operations: [index],
          ...(returnedAt === undefined ? {} : { at: returnedAt }),
        },
      ];
    });
    const text = `${answered.length} answers, ${partial} of them in part, ${anomalies.length} wrong`;
    if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
    return partial === answered.length ? unknown(name, `no answer was whole: ${text}`) : valid(name, text);
  },
});
