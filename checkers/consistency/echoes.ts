/** Checks that each reply repeats its request, for the `echo` workload. */

import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';

const name = 'echoes';

export const echoes = (): Checker => ({
  name,
  check({ operations }) {
    const answered = operations.filter(({ action, completion }) => action === 'echo' && completion.type === 'ok');
    const anomalies = answered.flatMap(({ index, node, input, completion, returnedAt }): Anomaly[] => {
      const output = completion.type === 'ok' ? completion.output : null;
      const [request, reply] = [JSON.stringify(input), JSON.stringify(output)];
      if (request === reply) return [];
      return [
        {
          name: 'wrong-echo',
          because: `Wrong echo: ${node} replied to ${request} with ${reply}.`,
          operations: [index],
          values: [input, output],
          ...defined({ at: returnedAt }),
        },
      ];
    });
    const text = `${answered.length} echoes, ${anomalies.length} wrong`;
    if (anomalies.length > 0) return invalid(name, anomalies.slice(0, 10), `${text}. ${anomalies[0]?.because}`);
    return answered.length === 0 ? unknown(name, 'no echo succeeded') : valid(name, text);
  },
});
