/** A cache node holds no more values than fit, none counts as fresh beyond its time, and an expired one is served just as long as is set. */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import type { Observation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';
import { notesOf, settingsHoldUntil } from '../../parts/notes.ts';
import { type Settings, settingsOf } from '../settings.ts';

type Expired = { readonly key: string; readonly sinceMs: number; readonly isServed: boolean };

export const bounds = (): Checker =>
  breaches({
    ...{ name: 'bounds', anomaly: 'out-of-bounds', what: 'looks at a cache node and reads of expired values' },
    cases(history) {
      const settings = settingsOf(history.header.variant);
      const { staleMs } = settings;
      const until = settingsHoldUntil(history);
      const looks = history.observations
        .filter(({ state }) => field(state, 'role') === 'cache')
        .map((look) => ({ at: look.at, breach: breachOf(look, settings) }));
      const expired = notesOf<Expired>(history, 'expired').map(({ at, node, key, sinceMs, isServed }) => ({
        at,
        breach: (isServed ? sinceMs <= staleMs : sinceMs >= staleMs)
          ? undefined
          : `${node} ${isServed ? 'served' : 'withheld'} ${key} ${Math.round(sinceMs)} ms after its end, and is to serve it for ${staleMs} ms.`,
      }));
      return [...looks, ...expired].filter(({ at }) => at < until);
    },
  });

function breachOf({ node, state, metrics }: Observation, { capacity, ttlMs, expires }: Settings): string | undefined {
  const [entries, ageMs] = [numberField(state, 'entries', 0), metrics.cache_served_age_milliseconds ?? 0];
  if (entries > capacity) return `${node} held ${entries} values, and ${capacity} fit.`;
  return expires && ageMs > ttlMs
    ? `${node} took a value for fresh after ${Math.round(ageMs)} ms, and none lives longer than ${ttlMs} ms.`
    : undefined;
}
