/** Situations in which a cache may load too often, or serve a value for too long. */

import { formatCount, formatDuration } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos, Operation } from '#harness/core/model/types';
import type { Need } from '../../parts/definition.ts';
import { type Given, needsOperation, needsPromise, type ScenarioDefinition } from '../../parts/definition.ts';
import { degrade, promisesOf } from '../../parts/dependency/dependency.ts';
import { isOk } from '../../parts/history.ts';
import { never } from '../../parts/intervals.ts';
import { transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { valueRead } from '../rules/reads.ts';
import { popularKeys, popularReads } from '../rules/scans.ts';
import { invalidates } from '../rules/staleness.ts';
import { longestTtl, openReader, type Reader } from './reader.ts';

interface CacheScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  readonly shows: readonly string[];
  /** Beside two lifetimes. Default: 3 s. */
  readonly extraTime?: Nanos;
  steps(reader: Reader, given: Given<Promises>): Promise<string>;
}

export const scenario = ({
  shows,
  extraTime = seconds(3),
  steps,
  ...texts
}: CacheScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: (given) => ({
    duration: extraTime + 2 * Math.min(longestTtl, given.promises.ttl ?? 0) + (given.promises.invalidatesWithin ?? 0),
    nemeses: ['dependency'],
    shows,
    // A held load is released in time, but a failed one may be retried for longer than a client waits.
    needsAnswer: (_, { options }) => options.failure === 'hang' || options.failure === 'hang-reply',
    steps: async (controls) => steps(await openReader(controls, given), given),
  }),
});

/** The promise, and in real time one that is no longer than `longest`. */
export const needsShort = (name: 'ttl' | 'keepsFor', longest: Nanos): Need<Promises>[] => [
  needsPromise(name),
  {
    text: `a \`${name}\` of at most ${formatDuration(longest)}`,
    isForRealTime: true,
    isMet: ({ promises }) => (promises[name] ?? never) <= longest,
  },
];

export const concurrentMisses = scenario({
  name: 'concurrent-misses',
  about: 'Many clients read a key while its load is held: first a new key, and then one that has expired.',
  shows: ['loadsPerMiss'],
  async steps(
    { newKey, storedKey, read, readAll, holdLoad, sleep, giveUp, lifetime, clientNodes, vary },
    { promises },
  ) {
    const count = (promises.loadsPerMiss ?? 1) + vary(4, 5, 7) * clientNodes.length;
    const crowd = async (key: string): Promise<void> => {
      const release =
        (await holdLoad(key, count, { failure: 'hang' })) ??
        giveUp(`${key} was not loaded when it was new or due to expire`);
      // A load must be shared with those who come late, but not with the reader of another key.
      const others = Promise.all([readAll(key, count), storedKey().then(read)]);
      await sleep(milliseconds(vary(600, 650, 700)));
      await Promise.all([release(), others]);
    };
    await crowd(newKey());
    const proof = `${2 * count} reads asked for a new key before its load was answered`;
    if (lifetime === 0) return proof;
    const key = await storedKey();
    await readAll(key);
    await sleep(promises.extendsOnRead ? lifetime + transitMargin : lifetime);
    await crowd(key);
    return `${proof}, and as many for an expired one`;
  },
});

export const valueAges = scenario({
  name: 'value-ages',
  about:
    'Keys are read again and again for longer than the TTL: one with a value, one never written, and one whose load has failed.',
  needs: needsShort('ttl', longestTtl),
  shows: ['ttl'],
  async steps(reader, { promises, service }) {
    const { newKey, storedKey, read, loads, now, sleep, giveUp, lifetime, agingPause } = reader;
    const keys = [await storedKey(), newKey()];
    // An open breaker would look like a cached error.
    if (promisesOf(service, 'circuit-breaker') === undefined) {
      const key = newKey();
      const fault = await degrade(reader, promises.dependency, { contains: key });
      await read(key);
      await fault.heal();
      keys.push(key);
    }
    const round = () => Promise.all(keys.map((key) => read(key)));
    await round();
    const since = now();
    const areReloaded = (): boolean => keys.every((key) => loads(key, since).length > 0);
    const readingTime = (): Nanos => (areReloaded() ? 1.5 * lifetime : 2 * lifetime + seconds(3));
    while (now() < since + readingTime()) await sleep(reader.vary(1, 0.5, 0.8) * agingPause).then(round);
    if (promises.extendsOnRead) await sleep(lifetime + seconds(1)).then(round);
    return areReloaded()
      ? `${keys.length} keys were read for longer than the TTL, and each was loaded again`
      : giveUp('a key was never loaded again');
  },
});

export const keyRewritten = scenario({
  name: 'key-rewritten',
  about:
    'A key is created and replaced after every node has read it. Then a write overtakes a load whose answer is held.',
  needs: [needsOperation('write')],
  shows: ['invalidatesWithin', 'refusesLateFills', 'ttl'],
  async steps(
    { newKey, storedKey, readAll, write, holdLoad, sleep, within, giveUp, lifetime, pause, vary, soFar },
    { promises },
  ) {
    const watch = async ({ key = '', input }: Operation): Promise<void> => {
      let values: unknown[] = [];
      let freshRounds = 0;
      // A fill may land just after its read has returned, so one fresh round is not enough.
      await within(Math.max(lifetime, promises.invalidatesWithin ?? 0) + seconds(2), async () => {
        values = (await readAll(key)).map(valueRead);
        await sleep(pause);
        if (values.every((value) => value === input)) freshRounds++;
        return freshRounds === 2;
      });
      if (values.includes(undefined)) giveUp(`reads of ${key} failed after it was written`);
    };
    const key = newKey();
    await readAll(key);
    await sleep(pause);
    const writes = vary(2, 3, 4);
    for (let written = 0; written < writes; written++) {
      // On a busy host, a write soon after a load counts as overtaking it.
      await sleep(Math.min(transitMargin, (promises.ttl ?? never) / 8));
      await watch(await write(key));
    }
    const [afterPlainWrites] = invalidates(promises);
    if (promises.invalidatesWithin !== undefined && afterPlainWrites?.check(soFar()).abstained)
      giveUp('each write may have overtaken a load: use a quieter host, or a longer TTL');

    // A write-through cache without a TTL loads only keys that it has not written.
    for (const raced of [await storedKey(), newKey()]) {
      const release = await holdLoad(raced, 1, { failure: 'hang-reply', times: 1 });
      if (release === undefined) continue;
      const writing = write(raced);
      const overtook = await Promise.race([writing, sleep(seconds(2))]);
      await release();
      await watch(await writing);
      return `every node was read after ${writes + 1} writes, of which the last ${overtook ? 'overtook' : 'did not return during'} a held load`;
    }
    return giveUp('no load could be held');
  },
});

const needsCapacity: Need<Promises> = {
  text: 'a `capacity` of at most 200',
  isMet: ({ promises: { capacity } }) => capacity !== undefined && capacity <= 200,
};

export const scan = scenario({
  name: 'scan',
  about: 'A few keys are read often. Then twice as many keys as fit are read once each.',
  needs: [needsCapacity],
  shows: ['resistsScans'],
  async steps({ storedKey, read, isHit, now, sleep, vary, giveUp }, { promises }) {
    const misses = async (keys: readonly string[]): Promise<number> => {
      const reads: Operation[] = [];
      for (const key of keys) reads.push(await read(key));
      if (reads.some((one) => valueRead(one) === undefined)) giveUp('a read failed without any fault');
      return reads.filter((one) => !isHit(one)).length;
    };
    const stored = async (count: number): Promise<string[]> =>
      count === 0 ? [] : [await storedKey(), ...(await stored(count - 1))];
    const rare = await stored(2 * (promises.capacity ?? 0));
    const from = now();
    const popular = await stored(popularKeys(promises));
    const rounds = popularReads + vary(0, 2, 4);
    for (let round = 0; round < rounds; round++) await misses(popular);
    await misses(rare);
    const value = await misses(popular);
    const to = now();
    // What is also gone after the same time without a scan may have expired.
    if (value > 0) await sleep(to - from);
    const noise = await misses(popular);
    const allowedMisses = popular.length / 2;
    const mayFailByExpiry = value > allowedMisses && value - noise <= allowedMisses;
    if (promises.resistsScans && mayFailByExpiry)
      giveUp('values expire in the time of a scan: lower the capacity or raise the TTL for the test');
    return `${rare.length} keys were read once each, after ${popular.length} others had been read ${rounds} times`;
  },
});

const churn = { leastUses: 150, usesPerKey: 2, changeShare: 0.15 };

export const keysChurn = scenario({
  name: 'keys-churn',
  about:
    'Half again as many keys as fit are read, written and invalidated at random, before and after their values expire.',
  needs: [needsCapacity],
  shows: ['staysWithinCapacity', 'evictsLeastRecent'],
  async steps({ storedKey, newValue, send, read, sleep, random, lifetime, giveUp }, { promises, has }) {
    const keys: string[] = [];
    while (keys.length < 1.5 * (promises.capacity ?? 0)) keys.push(await storedKey());
    const changes = ['write', 'invalidate'].filter(has);
    const uses = Math.max(churn.leastUses, churn.usesPerKey * keys.length);
    for (const pause of [0, lifetime]) {
      await sleep(pause);
      for (let left = uses; left > 0; left--) {
        const action = changes.length > 0 && random.chance(churn.changeShare) ? random.pick(changes) : 'read';
        await send({ action, key: random.pick(keys), input: action === 'write' ? newValue() : null });
      }
      for (const key of keys) await read(key);
      await sleep(2 * transitMargin);
      // With the newest first, no miss evicts a value before it has been counted.
      const counted: Operation[] = [];
      for (const key of keys.toReversed()) counted.push(await read(key));
      if (!counted.some(isOk)) giveUp('the reads failed without any fault');
    }
    return `${keys.length} keys were used ${formatCount(2 * uses)} times at random, and the cached ones were counted twice`;
  },
});
