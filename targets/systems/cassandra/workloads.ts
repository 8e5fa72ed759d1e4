/** What only Cassandra's patterns ask for. */

import { linearizable } from '../../../checkers/consistency/linearizable.ts';
import { breaches } from '../../../checkers/lib/breaches.ts';
import {
  concat,
  delay,
  fromList,
  phases,
  repeat,
  sleep,
  stagger,
} from '../../../harness/core/generators/generators.ts';
import { eachNode, untilOk } from '../../../harness/core/generators/generators-by-thread.ts';
import { defineWorkload, seconds } from '../../../harness/core/model/define.ts';
import { finalReads, keyName } from '../../../workloads/lib/keys.ts';

export const wholePairs = breaches({
  name: 'whole-pairs',
  anomaly: 'fractured-read',
  what: 'reads of both rows',
  cases: ({ operations }) =>
    operations.flatMap(({ action, completion, index, calledAt }) => {
      if (action !== 'read' || completion.type !== 'ok') return [];
      const [first = null, second = null] = completion.output as readonly number[];
      const breach =
        first === second
          ? undefined
          : `Operation ${index} read ${first} and ${second} of two rows that are only written together.`;
      return [{ at: calledAt, operations: [index], breach }];
    }),
});

export const pairs = defineWorkload({
  name: 'row-pairs',
  about: 'writes one value to two rows at once, and reads both: they must be equal',
  generator: ({ rate }) =>
    stagger(
      rate,
      repeat(({ random, nodes }) => ({
        ...(random.chance(0.4) ? { action: 'write', input: random.int(1, 1e9) } : { action: 'read', input: null }),
        node: random.pick(nodes),
      })),
    ),
  checkers: () => [wholePairs],
});

const rows = 50;

export const deletions = defineWorkload({
  name: 'deletions',
  about:
    'writes rows in the first third of the load and deletes them in the last, at the first node: none may come back',
  model: 'cas-register',
  generator({ duration, nodes: [node = ''] }) {
    const third = Math.round(duration / 3);
    const writes = (input: number | null) =>
      delay(
        Math.round(third / rows),
        fromList(Array.from({ length: rows }, (_, row) => ({ action: 'write', input, key: keyName(row), node }))),
      );
    return concat(writes(1), sleep(third), writes(null));
  },
  final: (plan) =>
    phases(
      // A node that was down takes its time, and without it nothing would be tested.
      eachNode(() => untilOk({ action: 'read', input: null, key: 'unused' }, { attempts: 100, pause: seconds(1) })),
      finalReads(plan, { live: rows, operationsPerKey: 2, total: rows }),
    ),
  checkers: () => [linearizable({ model: 'cas-register' })],
});
