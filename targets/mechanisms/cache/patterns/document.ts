/** What the document recommends and claims of caches, for runs to show. */
import { quantile } from '../../../../harness/core/measure/series.ts';
import type { Claim, Resolution } from '../../../../harness/core/model/target.ts';
import type { History, JsonObject, Nanos } from '../../../../harness/core/model/types.ts';
import { field, numberField } from '../../parts/fields.ts';
import { answeredWithin, changeSettings, wellAgain } from '../../parts/recovery.ts';
import { reference } from '../settings.ts';
import { loadsOf, readersOf, tierOf } from '../traces.ts';

const command = (role: string, said: JsonObject): Resolution['act'] => ({
  nemesis: 'operator',
  options: { role, command: said },
});

export const lockBasedRefresh: Resolution = {
  quote: 'Lock-based cache refresh',
  about: "fronts and caches change to the document's `get_with_lock`",
  act: changeSettings({ refresh: 'document' }),
  recoveredAt: wellAgain(answeredWithin(reference.timeoutMs)),
};

export const warming: Resolution = {
  quote: 'Recovery: Cache warming, Jittered expiry',
  about: 'fronts load anew all that they were asked for',
  act: command('front', { warm: true }),
  recoveredAt: freshAgain,
};

export const moreMemory: Resolution = {
  quote: 'Increase memory allocation',
  about: 'each cache node gets ten times the room',
  act: command('cache', { change: { capacity: 300 } }),
  recoveredAt: wellAgain((operation) => {
    const tier = tierOf(operation);
    return tier === undefined ? undefined : tier !== 'store';
  }, 0.8),
};

export const nearCache: Resolution = {
  quote: 'Implement client-side caching for hot data',
  about: 'fronts keep for a second what they were answered',
  act: command('front', { change: { edgeMs: 1000 } }),
  recoveredAt: wellAgain(answeredWithin(100)),
};

/** When the last value was read that a write had replaced a second before. */
function freshAgain({ operations }: History, since: Nanos): Nanos {
  const writes = operations.filter(({ action, completion }) => action === 'write' && completion.type === 'ok');
  const stale = operations.findLast(({ action, key, calledAt, completion }) => {
    if (action !== 'read' || completion.type !== 'ok') return false;
    const replaced = writes.filter((write) => write.key === key && (write.returnedAt ?? calledAt) < calledAt - 1e9);
    // Each write of a key has a higher number than the one before.
    return Number(completion.output) < Math.max(0, ...replaced.map(({ input }) => Number(input)));
  });
  return Math.max(since, stale?.returnedAt ?? since);
}

/** In the document's order: L1, L2, L3. */
const tiers = [
  { tier: 'browser', withinMs: 1 },
  { tier: 'edge', withinMs: 10 },
  { tier: 'cache', withinMs: 50 },
] as const;

export const typicalHitRate: Claim = {
  id: 'cache/hit-rate-typical',
  quote: 'Hit Rate: 80-95% typical',
  measure({ fixed }) {
    const all = fixed === undefined ? [] : readersOf(fixed, 2e9);
    if (all.length === 0) return undefined;
    const shareOf = (tier: string): number => all.filter((one) => tierOf(one) === tier).length / all.length;
    const parts = tiers.map(({ tier }, level) => `${percent(shareOf(tier))} in L${level + 1}, the ${tier}`);
    const hits = 1 - shareOf('store');
    const measured = `${percent(hits)} of ${all.length} requests were answered from a cache: ${parts.join(', ')}`;
    return { measured, holds: hits >= 0.8 };
  },
};

export const tierLatency: Claim = {
  id: 'cache/latency-by-tier',
  quote: 'Latency: <1ms L1, <10ms L2, <50ms L3',
  measure({ fixed }) {
    // In the simulator every delay is drawn, and proves nothing.
    if (fixed === undefined || fixed.header.world === 'sim') return undefined;
    const found = tiers.flatMap(({ tier, withinMs }, level) => {
      const times = readersOf(fixed)
        .filter((one) => tierOf(one) === tier)
        .map(({ calledAt, returnedAt = calledAt }) => (returnedAt - calledAt) / 1e6);
      const [median, p90] = [quantile(times, 0.5), quantile(times, 0.9)];
      if (median === undefined || p90 === undefined) return [];
      const text = `L${level + 1}, the ${tier}, answers in ${median.toFixed(1)} ms at the median and ${p90.toFixed(1)} ms at the 90th percentile`;
      return [{ text, holds: p90 < withinMs }];
    });
    if (found.length < tiers.length) return undefined;
    return { measured: found.map(({ text }) => text).join('; '), holds: found.every(({ holds }) => holds) };
  },
};

/** Judged wherever the document's code is at work, as a flaw or as what is tried. */
export const getWithLock: Claim = {
  id: 'cache/stampede-lock-code',
  quote: 'Another process is refreshing, wait briefly',
  measure({ flawed, fixed }) {
    const run = [flawed, fixed].find((history) => field(history?.header.variant ?? null, 'refresh') === 'document');
    if (run === undefined) return undefined;
    const most = loadsOf(run).reduce((highest, { same }) => Math.max(highest, same), 0);
    const ill = run.faults.map(({ options }) => numberField(options, 'latencyMs', 0));
    const slowest = numberField(run.header.variant, 'loadMs', reference.loadMs) + Math.max(0, ...ill);
    const measured = `where a query takes up to ${slowest} ms and the others wait for 100 ms, up to ${most} queries for one key were at the store at the same time`;
    return { measured, holds: most <= 2 };
  },
};

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;
