/**
 * Checks that values expire, without trusting the cache's clock: the store must have been asked for a key within the TTL
 * before each successful read of it. Simulator only.
 *
 * Anomaly: `outlived-ttl`.
 */
import { breaches, type Case } from '../../../../checkers/lib/breaches.ts';
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { formatDuration } from '../../../../harness/core/measure/format.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { loadsOf } from '../history.ts';
import { settingsOf } from '../settings.ts';

/** Any other fault may delay a value on its way into the cache, or load it without a query of its own. */
const harmless = ['clock', 'duplicate', 'dependency', 'lull'];

export const expiry = (): Checker =>
  breaches({ name: 'expiry', anomaly: 'outlived-ttl', what: 'simulated reads without message delays', cases: casesOf });

function casesOf(history: History): Case[] {
  const { header, faults, operations, endedAt } = history;
  const { expires, ttlMs, staleMs, edgeMs, browserMs, timeoutMs } = settingsOf(header.variant);
  if (header.world !== 'sim' || !expires) return [];
  // One timeout is for the query, and one for the fill.
  const limit = milliseconds(ttlMs + staleMs + edgeMs + browserMs + 2 * timeoutMs) + 2 * longestStall(history);
  const until = faults.find(({ nemesis }) => !harmless.includes(nemesis))?.from ?? Number.POSITIVE_INFINITY;
  const loads = loadsOf(history);
  return operations.flatMap(({ index, action, key, calledAt, returnedAt = endedAt, completion }) => {
    if (action !== 'read' || completion.type !== 'ok' || returnedAt >= until) return [];
    const loadedAt = loads.findLast((load) => load.key === key && load.at <= returnedAt)?.at ?? calledAt;
    const breach =
      calledAt - loadedAt > limit
        ? `Outlived TTL: ${key} was served ${formatDuration(calledAt - loadedAt)} after it was loaded (TTL: ${ttlMs} ms).`
        : undefined;
    return { at: calledAt, operations: [index], breach };
  });
}
