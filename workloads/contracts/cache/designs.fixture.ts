/** Plays random calls on one key of a small cache, for the property tests. Times are in milliseconds. */
import { type Draft, fail, ok } from '#checkers/lib/history.fixture';
import type { NodeEvent } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import { delayOf, keyAt, type Parts, request } from '../parts/guarded/model.fixture.ts';

export interface Design {
  /** How long a value is served after its second of freshness. */
  readonly staleFor: number;
  readonly writesThrough?: boolean;
  readonly agesFromMiss?: boolean;
  readonly slides?: boolean;
  readonly bug?:
    | 'expires-early'
    | 'blocks'
    | 'drops-on-error'
    | 'keeps-error'
    | 'returns-null'
    | 'ignores-removal'
    | 'refreshes-late'
    | 'keeps-age';
}

interface Fill {
  /** Undefined for an error. */
  readonly value: string | undefined;
  readonly bornAt: number;
  readonly readyAt: number;
}

const on = { key: keyAt(0) };

export function play(random: Random, design: Design, calls = 300): Parts {
  const { staleFor, writesThrough, agesFromMiss, slides, bug } = design;
  const freshFor = bug === 'expires-early' ? 700 : 1000;
  const operations: Draft[] = [ok('write', 'value0', null, 0, 1, on)];
  const events: NodeEvent[] = [];
  let stored = 'value0';
  let cached: Fill | undefined;
  let loading: Fill | undefined;

  function load(now: number): Fill {
    const readyAt = now + random.pick([5, 5, 600]);
    const fails = random.chance(0.3);
    events.push(...request(on.key, now + 1, readyAt - 1, { from: 'n1', outcome: fails ? 503 : 200 }));
    return { value: fails ? undefined : stored, bornAt: agesFromMiss ? now : readyAt, readyAt };
  }
  function settle(now: number): void {
    if (loading === undefined || loading.readyAt > now) return;
    if (loading.value !== undefined || bug === 'keeps-error') cached = loading;
    else if (bug === 'drops-on-error') cached = undefined;
    loading = undefined;
  }
  function read(now: number): Fill {
    if (slides && bug !== 'keeps-age' && cached !== undefined && now < cached.bornAt + freshFor)
      cached = { ...cached, bornAt: now };
    if (cached !== undefined && now < cached.bornAt + freshFor + (bug === 'refreshes-late' ? staleFor : 0))
      return cached;
    const mayWait = bug === 'blocks' && loading !== undefined;
    loading ??= load(now);
    return cached !== undefined && now < cached.bornAt + freshFor + staleFor && !mayWait ? cached : loading;
  }
  function change(action: string, now: number): void {
    if (action === 'invalidate' && bug === 'ignores-removal') return;
    if (action === 'write') stored = `value${now}`;
    const bornAt = bug === 'keeps-age' ? (cached?.bornAt ?? now) : now;
    cached = action === 'write' && writesThrough ? { value: stored, bornAt, readyAt: now } : undefined;
    loading = undefined;
  }

  change('write', 0);
  for (let now = 1000; operations.length < calls; now += 20 + delayOf(random, 1000)) {
    settle(now);
    const calledAt = now - delayOf(random, 200);
    const transit = 1 + delayOf(random, 40);
    if (random.chance(0.08)) {
      const action = random.pick(['write', 'invalidate']);
      change(action, now);
      operations.push(ok(action, action === 'write' ? stored : null, null, calledAt, now + transit, on));
      continue;
    }
    const { value, readyAt } = read(now);
    const end = Math.max(now, readyAt) + transit;
    const output = bug === 'returns-null' && readyAt > now ? null : value;
    const error = {
      ...fail('read', null, calledAt, end, on),
      completion: { type: 'fail', error: 'HTTP 502', notes: { status: 502 } },
    } as const;
    operations.push(output === undefined ? error : ok('read', null, output, calledAt, end, on));
  }
  return { operations, events, endedAt: Math.ceil(Number(operations.at(-1)?.returnedAt) / 1e6) + 1000 };
}
