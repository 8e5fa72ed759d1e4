/** The specification's recommended resolutions and claims for caches. */
import { percent } from '#harness/core/measure/format';
import { percentile } from '#harness/core/measure/latency';
import type { History, JsonObject, Nanos } from '#harness/core/model/types';
import type { Claim, Resolution } from '#targets/catalogue/flaws';
import { field, numberField } from '../../parts/fields.ts';
import { answeredWithin, changeSettings, healthyAgain } from '../../parts/recovery.ts';
import { loadsOf, readersOf, tierOf } from '../history.ts';
import { reference } from '../settings.ts';

const command = (role: string, body: JsonObject): Resolution['act'] => ({
  nemesis: 'operator',
  options: { role, command: body },
});

export const lockBasedRefresh: Resolution = {
  quote: 'Let only the holder of a lock reload a key',
  about: "frontends and caches switch to the specification's `get_with_lock`",
  act: changeSettings({ refresh: 'document' }),
  recoveredAt: healthyAgain(answeredWithin(reference.timeoutMs)),
};

export const warming: Resolution = {
  quote: 'Reload the cached keys from the store',
  about: 'frontends reload every key once (no lasting help, because the bug makes values stale again)',
  act: command('front', { warm: true }),
  recoveredAt: freshAgain,
};

export const moreMemory: Resolution = {
  quote: 'Give the cache more memory',
  about: 'each cache node gets ten times the capacity',
  act: command('cache', { change: { capacity: 300 } }),
  recoveredAt: healthyAgain((operation) => {
    const tier = tierOf(operation);
    return tier === undefined ? undefined : tier !== 'store';
  }, 0.8),
};

export const nearCache: Resolution = {
  quote: 'Keep copies of hot values close to the readers',
  about: 'frontends cache responses for one second',
  act: command('front', { change: { edgeMs: 1000 } }),
  recoveredAt: healthyAgain(answeredWithin(100)),
};

/** The time of the last read that returned a value overwritten more than a second earlier. */
function freshAgain({ operations }: History, since: Nanos): Nanos {
  const writes = operations.filter(({ action, completion }) => action === 'write' && completion.type === 'ok');
  const stale = operations.findLast(({ action, key, calledAt, completion }) => {
    if (action !== 'read' || completion.type !== 'ok') return false;
    const replaced = writes.filter((write) => write.key === key && (write.returnedAt ?? calledAt) < calledAt - 1e9);
    // The values written to a key are increasing.
    return Number(completion.output) < Math.max(0, ...replaced.map(({ input }) => Number(input)));
  });
  return Math.max(since, stale?.returnedAt ?? since);
}

/** The specification's L1, L2 and L3. */
const tiers = [
  { tier: 'browser', withinMs: 1 },
  { tier: 'edge', withinMs: 10 },
  { tier: 'cache', withinMs: 50 },
] as const;

export const typicalHitRate: Claim = {
  id: 'cache/hit-rate-typical',
  quote: 'A cache usually serves 80% to 95% of reads',
  measure({ fixed }) {
    const all = fixed === undefined ? [] : readersOf(fixed, 2e9);
    if (all.length === 0) return undefined;
    const shareOf = (tier: string): number => all.filter((operation) => tierOf(operation) === tier).length / all.length;
    const parts = tiers.map(({ tier }, level) => `${percent(shareOf(tier))} in L${level + 1} (${tier})`);
    const hits = 1 - shareOf('store');
    const measured = `${percent(hits)} of ${all.length} requests were served from a cache: ${parts.join(', ')}`;
    return { measured, holds: hits >= 0.8 };
  },
};

export const tierLatency: Claim = {
  id: 'cache/latency-by-tier',
  quote: 'The three cache tiers answer within 1 ms, 10 ms and 50 ms',
  measure({ fixed }) {
    // Simulated delays are random draws, so they cannot confirm a latency claim.
    if (fixed === undefined || fixed.header.world === 'sim') return undefined;
    const found = tiers.flatMap(({ tier, withinMs }, level) => {
      const times = readersOf(fixed)
        .filter((operation) => tierOf(operation) === tier)
        .map(({ calledAt, returnedAt = calledAt }) => (returnedAt - calledAt) / 1e6);
      const [median, p90] = [percentile(times, 0.5), percentile(times, 0.9)];
      if (median === undefined || p90 === undefined) return [];
      const text = `L${level + 1} (${tier}) latency was ${median.toFixed(1)} ms at p50 and ${p90.toFixed(1)} ms at p90`;
      return [{ text, holds: p90 < withinMs }];
    });
    if (found.length < tiers.length) return undefined;
    return { measured: found.map(({ text }) => text).join('; '), holds: found.every(({ holds }) => holds) };
  },
};

/** Measured in any run that uses the specification's code, whether as a flaw or as a control. */
export const getWithLock: Claim = {
  id: 'cache/stampede-lock-code',
  quote: 'The `get_with_lock` example prevents a stampede',
  measure({ flawed, fixed }) {
    const run = [flawed, fixed].find((history) => field(history?.header.variant ?? null, 'refresh') === 'document');
    if (run === undefined) return undefined;
    const most = loadsOf(run).reduce((highest, { same }) => Math.max(highest, same), 0);
    const addedLatencies = run.faults.map(({ options }) => numberField(options, 'latencyMs', 0));
    const slowest = numberField(run.header.variant, 'loadMs', reference.loadMs) + Math.max(0, ...addedLatencies);
    const measured = `with queries of up to ${slowest} ms and a wait of 100 ms, the store saw up to ${most} concurrent queries for one key`;
    return { measured, holds: most <= 2 };
  },
};
