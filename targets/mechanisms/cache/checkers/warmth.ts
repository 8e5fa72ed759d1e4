/** To warm a cache takes one query, and what it held is then not loaded again for a whole lifetime: for runs in which nothing is written by then. */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { field } from '../../parts/fields.ts';
import { notesOf } from '../../parts/notes.ts';
import { settingsOf } from '../settings.ts';
import { loadsOf } from '../traces.ts';

export const warmth = (): Checker =>
  breaches({
    ...{ name: 'warmth', anomaly: 'cold-cache', what: 'warmings and queries after them' },
    cases(history) {
      const warming = history.faults.find(({ options }) => field(options.command ?? null, 'warm') === true);
      if (warming === undefined) return [];
      const { from, nodes } = warming;
      const { ttlMs, jitter } = settingsOf(history.header.variant);
      const { length } = notesOf(history, 'load-all');
      const asked = history.operations.filter(
        ({ action, node, returnedAt = from }) => action === 'get' && nodes.includes(node) && returnedAt < from,
      );
      const warm = new Set(asked.map(({ key }) => key));
      const loads = loadsOf(history)
        .filter(({ at, key }) => warm.has(key) && at > from && at < from + milliseconds(ttlMs * (1 - jitter)))
        .map(({ at, key }) => ({
          at,
          breach: `${key} was loaded ${Math.round((at - from) / 1e6)} ms after it had been warmed.`,
        }));
      return [
        {
          at: from,
          breach:
            length === nodes.length
              ? undefined
              : `Warming at ${nodes.join(' ')} took ${length} queries, and is to take one each.`,
        },
        ...loads,
      ];
    },
  });
