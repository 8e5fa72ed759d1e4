/**
 * The store is the witness of stampedes, and a quick or miscounting one would acquit any cache: its counts agree with the queries that
 * began and ended, and each takes as long as is set, an illness included. For runs in which it is not restarted and no clock drifts.
 */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { numberField } from '../../parts/fields.ts';
import { notesOf } from '../../parts/notes.ts';
import { settingsOf } from '../settings.ts';
import type { Load } from '../traces.ts';

/** Older histories have no `id`, and no note of a query's end. */
type Query = Load & { readonly id?: number };

/** For a command on its way to the store. */
const slack = milliseconds(300);

export const queries = (): Checker =>
  breaches({
    ...{ name: 'queries', anomaly: 'wrong-store', what: 'beginnings and ends of queries' },
    cases(history) {
      const { loadMs } = settingsOf(history.header.variant);
      const open = new Map<number, Load>();
      const began = (id: number, query: Load): string | undefined => {
        open.set(id, query);
        const same = [...open.values()].filter(({ key }) => key === query.key).length;
        if (query.same === same && query.all === open.size) return undefined;
        return `The store counted ${query.all} queries and ${query.same} for ${query.key}; there were ${open.size} and ${same}.`;
      };
      const ended = (id: number, { at, key }: Load): string | undefined => {
        const since = open.get(id)?.at ?? 0;
        open.delete(id);
        const [tookMs, leastMs] = [Math.ceil((at - since) / 1e6), loadMs + illnessAt(history, since)];
        return tookMs >= leastMs ? undefined : `A query for ${key} took ${tookMs} ms, and is to take ${leastMs} ms.`;
      };
      return notesOf<Query>(history, 'load', 'loaded').flatMap((query) =>
        query.id === undefined
          ? []
          : [{ at: query.at, breach: (query.name === 'load' ? began : ended)(query.id, query) }],
      );
    },
  });

function illnessAt({ faults, endedAt }: History, at: Nanos): number {
  const illness = faults.find(
    ({ nemesis, skipped, from, until = endedAt }) =>
      nemesis === 'dependency' && skipped === undefined && at > from + slack && at < until - slack,
  );
  return numberField(illness?.options ?? null, 'latencyMs', 0);
}
