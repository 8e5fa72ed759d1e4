/**
 * Checks that warming takes one query, and that warmed keys are not reloaded before their TTL. Only for runs with no
 * writes after the warming.
 */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import { formatDuration } from '../../../../harness/core/measure/format.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { field } from '../../parts/fields.ts';
import { notesOf } from '../../parts/notes.ts';
import { loadsOf } from '../history.ts';
import { settingsOf } from '../settings.ts';

export const warmth = (): Checker =>
  breaches({
    name: 'warmth',
    anomaly: 'cold-cache',
    what: 'cache warmings and later queries',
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
          breach: `${key} was loaded ${formatDuration(at - from)} after it was warmed.`,
        }));
      return [
        {
          at: from,
          breach:
            length === nodes.length
              ? undefined
              : `Warming at ${nodes.join(' ')} took ${length} queries (expected: one per node).`,
        },
        ...loads,
      ];
    },
  });
