/** Checks that no ID was generated twice, for the `unique-ids` workload. IDs are compared as JSON. */

import { type Json, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { append } from '../models/collections.ts';

const name = 'unique-ids';
const maxListed = 10;

export const uniqueIds = (): Checker => ({
  name,
  check({ operations }) {
    const byId = new Map<string, Operation[]>();
    for (const operation of operations) {
      if (operation.action !== 'generate' || operation.completion.type !== 'ok') continue;
      append(byId, JSON.stringify(operation.completion.output), operation);
    }
    const anomalies = [...byId].flatMap(([id, all]): Anomaly[] => {
      const [first, second] = all;
      if (first === undefined || second === undefined) return [];
      return [
        {
          name: 'duplicate-id',
          because: `Duplicate ID: ${id} was generated ${all.length} times, first ${origin(first)} and then ${origin(second)}.`,
          operations: all.slice(0, maxListed).map(({ index }) => index),
          values: [JSON.parse(id) as Json],
          ...defined({ at: second.returnedAt }),
        },
      ];
    });
    const text = `${byId.size} distinct IDs, ${anomalies.length} duplicated`;
    if (anomalies.length > 0) return invalid(name, anomalies.slice(0, maxListed), `${text}. ${anomalies[0]?.because}`);
    return byId.size === 0 ? unknown(name, 'no ID was generated') : valid(name, text);
  },
});

const origin = ({ node, process, index }: Operation): string =>
  `${node === unknownNode ? `for client ${process}` : `by ${node}`} (operation ${index})`;
