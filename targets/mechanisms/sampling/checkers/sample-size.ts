/** An estimate is made of one sample of each node, and each is as large as it is set to be: who keeps all is accurate, and saves nothing. */

import { atLeastProbability, atMostProbability } from '../../../../checkers/lib/binomial.ts';
import { breaches } from '../../../../checkers/lib/breaches.ts';
import { readSettings } from '../../../../harness/core/model/settings.ts';
import type { HistoryHeader } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { field } from '../../parts/fields.ts';
import { settingsHoldUntil } from '../../parts/notes.ts';
import { methods } from '../samples.ts';
import { type Part, reference } from '../sampling.ts';

/** Of each tail of each sample: with five hundred samples a sound run is convicted less than once in a million. */
const level = 1e-9;

export const sampleSize = (): Checker =>
  breaches({
    ...{ name: 'sample-size', anomaly: 'wrong-sample', what: 'estimates' },
    cases({ header, operations, faults }) {
      const until = settingsHoldUntil({ faults });
      return operations.flatMap(({ index, action, completion, returnedAt: at = until }) => {
        if (action !== 'estimate' || completion.type !== 'ok' || at >= until) return [];
        const parts = field(completion.output, 'parts') as unknown as readonly Part[];
        return [{ at, operations: [index], breach: breachOf(parts, header) }];
      });
    },
  });

function breachOf(parts: readonly Part[], { nodes, variant }: HistoryHeader): string | undefined {
  const counted = parts
    .map(({ node }) => node)
    .sort()
    .join(' ');
  if (counted !== nodes.toSorted().join(' '))
    return `An estimate for ${nodes.join(' ')} was made of the samples of ${counted}.`;
  const { method, size, oneOf } = readSettings(reference, variant, { method: methods });
  const isById = method === 'hash' || method === 'modulo';
  const wrong = parts.find(({ seen, sampled }) =>
    isById
      ? Math.min(atMostProbability(sampled, seen, 1 / oneOf), atLeastProbability(sampled, seen, 1 / oneOf)) < level
      : sampled !== Math.min(seen, size),
  );
  return (
    wrong &&
    `${wrong.node} kept ${wrong.sampled} of ${wrong.seen} events, and is to keep ${isById ? `one of ${oneOf}` : `up to ${size}`}.`
  );
}
