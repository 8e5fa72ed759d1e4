/** Situations around the end of a value's life: its expiry, its refresh, and its removal. */

import { formatCount, formatDuration } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { JsonObject, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import type { ScenarioDefinition } from '../../parts/definition.ts';
import { needsOperation, needsPromise } from '../../parts/definition.ts';
import { degrade } from '../../parts/dependency/dependency.ts';
import { endOf } from '../../parts/history.ts';
import { never } from '../../parts/intervals.ts';
import { transitMargin } from '../../parts/limits.ts';
import { tryOut } from '../../parts/try-out.ts';
import type { Promises } from '../options.ts';
import { mayBeFullAt } from '../rules/entries.ts';
import { keepsValues, servesAfterFailure, servesDuringRefresh } from '../rules/keeping.ts';
import { reloads } from '../rules/staleness.ts';
import type { removals } from '../rules/timeline.ts';
import { longestTtl, type Reader } from './reader.ts';
import { needsShort, scenario } from './scripts.ts';

/** Longer times are not waited for in real time. */
const longestWait = seconds(10);

const readPause = milliseconds(100);
/** Both stay within the time for which `loadsPerMiss` holds. */
const slowRefreshMs = 900;
const slowLoadMs = 500;

/** A long time gets this many reads, and the usual pace at its end, when a value may expire. */
const longWatch = { reads: 50, end: seconds(5) };

/** Does not wait for one read before it sends the next. */
async function readFor({ read, sleep, now, skipsIdleTime }: Reader, key: string, time: Nanos): Promise<void> {
  const reads: Promise<Operation>[] = [];
  const end = now() + time;
  while (now() < end) {
    reads.push(read(key));
    const longPause = Math.min(time / longWatch.reads, end - longWatch.end - now());
    await sleep(skipsIdleTime ? Math.max(readPause, longPause) : readPause);
  }
  await Promise.all(reads);
}

/** A key whose first load does not overlap its write. */
async function settledKey({ storedKey, sleep }: Reader, { invalidatesWithin = 0 }: Promises): Promise<string> {
  const key = await storedKey();
  await sleep(transitMargin + invalidatesWithin);
  return key;
}

/** Gives up unless the history has put the rule to the test. */
function requireCases({ soFar, giveUp }: Reader, rule: Checker, otherwise: string): void {
  if (rule.check(soFar()).abstained) giveUp(otherwise);
}

export const valueKept = scenario({
  name: 'value-kept',
  about:
    'Keys are read for three lifetimes: one steadily, one after a pause, one that is written in the middle of a lifetime, and one without a value.',
  needs: needsShort('keepsFor', longestWait),
  shows: ['keepsFor', 'refreshesAfter'],
  async steps(reader, given) {
    const { sleep, write, vary } = reader;
    const { keepsFor = 0 } = given.promises;
    async function play(interrupt: (key: string) => Promise<unknown>): Promise<void> {
      const key = await settledKey(reader, given.promises);
      await readFor(reader, key, vary(0.4, 0.3, 0.6) * keepsFor);
      await interrupt(key);
      await sleep(transitMargin);
      await readFor(reader, key, 2.5 * keepsFor);
    }
    const interruptions = [() => sleep(0), () => sleep(keepsFor), ...(given.has('write') ? [write] : [])];
    await Promise.all([...interruptions.map(play), readFor(reader, reader.newKey(), 3 * keepsFor)]);
    requireCases(
      reader,
      keepsValues(given),
      'no value was certain to be kept: raise `keepsFor` or `capacity` for the test',
    );
    return `${interruptions.length + 1} keys were read for three times \`keepsFor\``;
  },
});

/** As shares of the time for which the key is watched. */
const growingPauses = [0, 0.1, 0.2, 0.6];

export const valueReread = scenario({
  name: 'value-reread',
  about: 'A key is read after growing pauses, for most of `keepsFor`, or on containers of its first 30 s.',
  needs: [needsPromise('keepsFor')],
  shows: ['keepsFor'],
  async steps(reader, { promises }) {
    const { sleep, now, soFar, giveUp } = reader;
    const key = await settledKey(reader, promises);
    if (mayBeFullAt(soFar(), promises) < never) giveUp('the cache may be full: raise `capacity` for the test');
    const since = now();
    const { keepsFor = 0 } = promises;
    const watchTime = reader.skipsIdleTime ? keepsFor : Math.min(keepsFor, longestTtl);
    for (const share of growingPauses) {
      await sleep(share * watchTime);
      await tryOut(reader, () => ({ action: 'read', key, input: null }));
    }
    return `a key was read ${growingPauses.length} times in the first ${formatDuration(now() - since)} of its life`;
  },
});

/** Reads a key from its first load until a while after the fault on its refreshes has ended. */
async function refreshUnder(reader: Reader, promises: Promises, fault: JsonObject, staleFor: Nanos = 0): Promise<void> {
  const { dependency, keepsFor = 0 } = promises;
  const key = await settledKey(reader, promises);
  // A cache that keeps what was written loads the key only when that has expired.
  const since = reader.now();
  await reader.within(2 * keepsFor, async () => {
    await readFor(reader, key, readPause);
    return reader.loads(key, since).length > 0;
  });
  const injected = await degrade(reader, dependency, { ...fault, contains: key });
  await readFor(reader, key, keepsFor + Math.min(staleFor, seconds(2)));
  await injected.heal();
  await readFor(reader, key, keepsFor + seconds(1));
}

export const slowRefresh = scenario({
  name: 'slow-refresh',
  about: 'A key is read steadily while its refresh is slow.',
  needs: [...needsShort('keepsFor', longestWait), needsPromise('staleWhileRevalidate')],
  shows: ['staleWhileRevalidate'],
  async steps(reader, given) {
    await refreshUnder(reader, given.promises, { latencyMs: slowRefreshMs }, given.promises.staleWhileRevalidate);
    requireCases(
      reader,
      servesDuringRefresh(given),
      'no read met a refresh in time: raise `staleWhileRevalidate` for the test',
    );
    return 'a key was read before, during and after a slow refresh';
  },
});

export const failedRefresh = scenario({
  name: 'failed-refresh',
  about: 'A key is read steadily while its refreshes fail, and afterwards.',
  needs: [...needsShort('keepsFor', longestWait), needsPromise('staleIfError')],
  shows: ['staleIfError'],
  async steps(reader, given) {
    await refreshUnder(reader, given.promises, {}, given.promises.staleIfError);
    requireCases(reader, servesAfterFailure(given), 'no refresh failed in time: raise `staleIfError` for the test');
    return 'a key was read before, during and after failed refreshes';
  },
});

const edges = { keys: 100, time: seconds(20), lead: milliseconds(3), reads: 12 };

export const readsAtExpiry = scenario({
  name: 'reads-at-expiry',
  about:
    'For 20 s or two lifetimes, up to 100 keys are each read without a pause in the milliseconds in which their values expire.',
  needs: [...needsShort('ttl', longestWait), needsPromise('readsThrough')],
  shows: ['readsThrough'],
  extraTime: edges.time,
  async steps({ storedKey, read, isHit, sleep, now, lifetime, giveUp }, { promises: { capacity = never } }) {
    const length = Math.min(edges.keys, Math.ceil(capacity / 2));
    const end = now() + lifetime + Math.max(edges.time, 2 * lifetime);
    let expiries = 0;
    async function follow(position: number): Promise<void> {
      await sleep((position / length) * lifetime);
      const key = await storedKey();
      let last = await read(key);
      while (now() + lifetime < end) {
        await sleep(endOf(last) + lifetime - edges.lead - now());
        last = await read(key);
        for (let count = 1; count < edges.reads && isHit(last); count++) last = await read(key);
        expiries++;
      }
    }
    await Promise.all(Array.from({ length }, (_, position) => follow(position)));
    if (expiries === 0) giveUp('the reads were too slow to meet an expiry');
    return `keys were read at the end of ${formatCount(expiries)} lifetimes`;
  },
});

const removal = (name: string, action: (typeof removals)[number]): ScenarioDefinition<Promises> =>
  scenario({
    name,
    about: `\`${action}\` is called for a cached key, and again during a load. The key is read steadily after each.`,
    needs: [needsOperation(action)],
    shows: ['removals'],
    async steps(reader, { promises }) {
      const { dependency, invalidatesWithin = 0, keepsFor = 0 } = promises;
      const key = await settledKey(reader, promises);
      const remove = (): Promise<Operation> =>
        tryOut(reader, () => ({ action, input: null, ...(action !== 'clear' && { key }) }));
      const watch = (): Promise<void> =>
        readFor(reader, key, invalidatesWithin + Math.min(keepsFor, seconds(2)) + transitMargin);
      await readFor(reader, key, 2 * transitMargin);
      await remove();
      await reader.sleep(transitMargin);
      await watch();
      await degrade(reader, dependency, { contains: key, answers: [{ latencyMs: slowLoadMs }] });
      await Promise.all([remove().then(watch), reader.sleep(transitMargin).then(remove)]);
      await watch();
      requireCases(reader, reloads(promises), `no read succeeded after \`${action}\``);
      return `${key} was read after each of 3 calls of \`${action}\``;
    },
  });

export const valueRemoved = [
  removal('key-invalidated', 'invalidate'),
  removal('key-refreshed', 'refresh'),
  removal('all-cleared', 'clear'),
];
