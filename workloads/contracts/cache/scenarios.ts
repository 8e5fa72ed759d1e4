/** Situations in which a cache may load too often, or serve a value for too long. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { type Given, needsOperation, type ScenarioDefinition } from '../parts/definition.ts';
import { degrade, promisesOf } from '../parts/dependency.ts';
import { limit, type Measurement, notesOf } from '../parts/limits.ts';
import { expires, invalidates, ownValues, sharesLoads, valueRead } from './checkers.ts';
import type { Promises } from './options.ts';
import { longestTtl, openReader, type Reader } from './reader.ts';

interface CacheScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  checkers(promises: Promises): readonly Checker[];
  steps(reader: Reader, given: Given<Promises>): Promise<string>;
}

const scenario = ({ checkers, steps, ...texts }: CacheScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: (given) => ({
    duration: seconds(3) + 2 * Math.min(longestTtl, given.promises.ttl ?? 0) + (given.promises.invalidatesWithin ?? 0),
    nemeses: ['dependency'],
    checkers: [ownValues, ...checkers(given.promises)],
    steps: async (controls) => steps(await openReader(controls, given), given),
  }),
});

export const concurrentMisses = scenario({
  name: 'concurrent-misses',
  about: 'Many clients read a key while its load is held: first a new key, and then one that has expired.',
  checkers: (promises) => [sharesLoads(promises)],
  async steps({ newKey, storedKey, read, readAll, holdLoad, sleep, giveUp, lifetime, clientNodes }, { promises }) {
    const count = (promises.loadsPerMiss ?? 1) + 4 * clientNodes.length;
    const crowd = async (key: string): Promise<void> => {
      const release =
        (await holdLoad(key, count, { failure: 'hang' })) ??
        giveUp(`${key} was not loaded when it was new or due to expire`);
      // A load must be shared with those who come late, but not with the reader of another key.
      const others = Promise.all([readAll(key, count), storedKey().then(read)]);
      await sleep(milliseconds(600));
      await Promise.all([release(), others]);
    };
    await crowd(newKey());
    const proof = `${2 * count} reads asked for a new key before its load was answered`;
    if (lifetime === 0) return proof;
    const key = await storedKey();
    await readAll(key);
    await sleep(lifetime);
    await crowd(key);
    return `${proof}, and as many for an expired one`;
  },
});

export const valueAges = scenario({
  name: 'value-ages',
  about:
    'Keys are read again and again for longer than the TTL: one with a value, one never written, and one whose load has failed.',
  needs: [
    {
      text: 'the promise `ttl`, of at most 30 s',
      isMet: ({ promises: { ttl } }) => ttl !== undefined && ttl <= longestTtl,
    },
  ],
  checkers: (promises) => [expires(promises)],
  async steps(reader, { promises, service }) {
    const { newKey, storedKey, read, loads, now, sleep, giveUp, lifetime, pause } = reader;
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
    while (now() < since + (areReloaded() ? 1.5 * lifetime : 2 * lifetime + seconds(3))) await sleep(pause).then(round);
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
  checkers: (promises) => [...invalidates(promises), expires(promises)],
  async steps({ newKey, storedKey, readAll, write, holdLoad, sleep, within, giveUp, lifetime, pause }, { promises }) {
    const watch = async ({ key = '', input }: Operation): Promise<void> => {
      let values: unknown[] = [];
      let freshRounds = 0;
      // A fill may land just after its read has returned, so one fresh round is not enough.
      await within(Math.max(lifetime, promises.invalidatesWithin ?? 0) + seconds(2), async () => {
        values = (await readAll(key)).map(valueRead);
        await sleep(pause);
        return values.every((value) => value === input) && ++freshRounds === 2;
      });
      if (values.includes(undefined)) giveUp(`reads of ${key} failed after it was written`);
    };
    const key = newKey();
    await readAll(key);
    await sleep(pause);
    await watch(await write(key));
    await watch(await write(key));

    // A write-through cache without a TTL loads only keys that it has not written.
    for (const raced of [await storedKey(), newKey()]) {
      const release = await holdLoad(raced, 1, { failure: 'hang-reply', times: 1 });
      if (release === undefined) continue;
      const writing = write(raced);
      const overtook = await Promise.race([writing, sleep(seconds(2))]);
      await release();
      await watch(await writing);
      return `every node was read after 3 writes, of which the last ${overtook ? 'overtook' : 'did not return during'} a held load`;
    }
    return giveUp('no load could be held');
  },
});

const popularKeys = ({ capacity = 0 }: Promises): number => Math.min(10, Math.ceil(capacity / 4));

export const scan = scenario({
  name: 'scan',
  about: 'A few keys are read often. Then twice as many keys as fit are read once each.',
  needs: [
    {
      text: 'the promise `capacity`, of at most 200',
      isMet: ({ promises: { capacity } }) => capacity !== undefined && capacity <= 200,
    },
  ],
  checkers: (promises) => [
    limit({
      promise: 'resistsScans',
      atMost: promises.resistsScans ? Math.floor(popularKeys(promises) / 2) : undefined,
      unit: 'keys',
      anomaly: 'low-hit-rate',
      measure: (history) => notesOf<Measurement>(history, 'scan'),
    }),
  ],
  async steps({ storedKey, read, isHit, now, sleep, note, giveUp }, { promises }) {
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
    for (let round = 0; round < 8; round++) await misses(popular);
    await misses(rare);
    const value = await misses(popular);
    const to = now();
    // What is also gone after the same time without a scan may have expired.
    if (value > 0) await sleep(to - from);
    const noise = await misses(popular);
    if (noise > 0 && value > popular.length / 2 && value - noise <= popular.length / 2)
      giveUp('values expire in the time of a scan: lower the capacity or raise the TTL for the test');
    note('scan', {
      from,
      to,
      value,
      noise,
      seen: `${value} of ${popular.length} popular keys were loaded again after a scan`,
    });
    return `${rare.length} keys were read once each, after ${popular.length} others had been read 8 times`;
  },
});
