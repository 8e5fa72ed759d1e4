/**
 * A shard that is down takes its own keys with it, and no others. While one is, most requests are still answered: all those whose keys are
 * elsewhere. How many that are nobody outside can tell, so the share has to leave room for an uneven spread.
 */

import { rates, type Sample } from '../../../../checkers/traffic/rates.ts';
import { isDisturbed } from '../../../../harness/core/measure/series.ts';
import type { History } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';

export const isolatedFailure = ({ atLeast }: { readonly atLeast: number }): Checker =>
  rates({
    name: 'isolated-failure',
    anomaly: 'spread-failure',
    events: 'requests answered',
    because: 'though only one shard was down',
    claim: { atLeast },
    alpha: 1e-6,
    optional: true,
    samples: samplesOf,
  });

/** Until the router's pools are full, or too little to tell. */
const begins = 300_000_000;
const fewest = 20;

const samplesOf = (history: History): readonly Sample[] =>
  history.faults
    .filter(({ nemesis, nodes, skipped }) => nemesis === 'kill' && nodes.length === 1 && skipped === undefined)
    .flatMap(({ nodes, from, until = history.endedAt }): Sample[] => {
      const asked = history.operations.filter(
        ({ calledAt, phase }) =>
          calledAt >= from + begins &&
          calledAt < until &&
          phase !== 'final' &&
          !isDisturbed(history, { from: calledAt, to: calledAt }, { after: 0, besides: ['kill'] }),
      );
      if (asked.length < fewest) return [];
      const lost = asked.filter(({ completion }) => completion.type !== 'ok' && completion.error !== 'precondition');
      return [
        {
          what: `While ${nodes.join(' ')} was down from ${Math.round(from / 1e6)} ms on`,
          ...{ events: asked.length - lost.length, trials: asked.length, at: from },
          operations: lost.slice(0, 5).map(({ index }) => index),
        },
      ];
    });
