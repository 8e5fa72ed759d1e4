/**
 * A query is as slow as the slowest shard that it touches (Dean and Barroso, "The Tail at Scale", 2013). Once its keys lie together, a shard
 * that is slow elsewhere does not hold it up.
 */
import { rates } from '../../../../checkers/traffic/rates.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { answeredWithin } from '../../parts/recovery.ts';

export interface PromptQueriesOptions {
  readonly withinMs: number;
  readonly fromMs: number;
}

export const promptQueries = ({ withinMs, fromMs }: PromptQueriesOptions): Checker =>
  rates({
    name: 'prompt-queries',
    anomaly: 'slowed-by-one-shard',
    events: `queries answered within ${withinMs} ms`,
    because: 'though only one shard was slow',
    claim: { atLeast: 0.8 },
    alpha: 1e-6,
    samples({ operations }) {
      const at = fromMs * 1e6;
      const asked = operations.filter(
        ({ action, calledAt, phase }) => action === 'read' && calledAt >= at && phase !== 'final',
      );
      if (asked.length === 0) return [];
      const slow = asked.filter((query) => !answeredWithin(withinMs)(query));
      return [
        {
          what: `From ${fromMs} ms on`,
          ...{ events: asked.length - slow.length, trials: asked.length, at },
          operations: slow.slice(0, 5).map(({ index }) => index),
        },
      ];
    },
  });
