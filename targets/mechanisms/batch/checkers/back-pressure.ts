/** A front keeps no more items than its buffer holds: who comes when it is full is turned away. */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import type { Nanos } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';

/** Longer than the way between a client and a front: an item that is unanswered for so long before and after a moment was there then. */
const way: Nanos = 100_000_000;

export const backPressure = (bufferItems: number): Checker =>
  breaches({
    ...{ name: 'back-pressure', anomaly: 'buffer-overflow', what: 'items that waited' },
    cases(history) {
      if (history.header.world !== 'sim') return [];
      const margin = way + longestStall(history);
      const waits = history.operations
        .filter(({ completion }) => completion.type !== 'fail')
        .map(({ index, node, calledAt, returnedAt = calledAt }) => ({
          index,
          node,
          from: calledAt + margin,
          to: returnedAt - margin,
        }))
        .filter(({ from, to }) => from < to);
      return waits.map(({ index, node, from: at }) => {
        const { length } = waits.filter((other) => other.node === node && other.from <= at && at < other.to);
        const breach =
          length > bufferItems ? `${length} items waited at ${node}, whose buffer holds ${bufferItems}.` : undefined;
        return { at, operations: [index], breach };
      });
    },
  });
