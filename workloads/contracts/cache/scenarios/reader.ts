/** The steps that the scenarios of a cache share. */
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { JsonObject, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Given } from '../../parts/definition.ts';
import { degrade } from '../../parts/dependency/dependency.ts';
import { createNames, requireKey, withKey } from '../../parts/dependency/keys.ts';
import { tryOut } from '../../parts/try-out.ts';
import type { Promises } from '../options.ts';
import { loadsOf, valueRead } from '../rules/reads.ts';

export type Reader = Awaited<ReturnType<typeof openReader>>;

/** A longer TTL is not waited for in real time. */
export const longestTtl = seconds(30);

/** Resolves once it has seen a miss and a hit. */
export async function openReader(
  controls: StepControls,
  { promises, has }: Given<Promises>,
  newKey = createNames('key'),
) {
  const { clientNodes, send, within, until, now, soFar } = controls;
  const { dependency, ttl = Number.POSITIVE_INFINITY } = promises;
  const newValue = createNames('value');
  const shortLifetime = ttl <= longestTtl ? ttl : 0;
  const lifetime = controls.skipsIdleTime ? (promises.ttl ?? 0) : shortLifetime;
  const pause = Math.max(milliseconds(100), shortLifetime / 10);
  /** Between the reads that wait for an expiry. */
  const agingPause = Math.max(pause, lifetime / 10);
  const loads = (key: string, since: Nanos) => withKey(loadsOf(soFar(), promises, since), key);
  const read = (key: string, turn = 0) =>
    send({ action: 'read', key, input: null, node: clientNodes[turn % clientNodes.length] as NodeId });
  const readAll = (key: string, count = clientNodes.length) =>
    Promise.all(Array.from({ length: count }, (_, turn) => read(key, turn)));
  const write = (key: string) => tryOut(controls, () => ({ action: 'write', key, input: newValue() }));
  const isHit = (one: Operation): boolean =>
    valueRead(one) !== undefined && loads(one.key ?? '', one.calledAt).length === 0;

  /** A key with a value: "not found" is often not cached. */
  async function storedKey(): Promise<string> {
    const key = newKey();
    if (has('write')) await write(key);
    return key;
  }

  /** Sends `count` reads at a time until the fault holds a load. Resolves to a function that releases it, or to undefined if the key stays cached. */
  async function holdLoad(key: string, count: number, options: JsonObject) {
    const fault = await degrade(controls, dependency, { ...options, contains: key });
    const isHeld = (): boolean => loads(key, fault.since).some(({ endedAt }) => endedAt === undefined);
    const grace = lifetime > longestTtl ? 2 * agingPause : seconds(1);
    do {
      let isAnswered = false;
      const reads = readAll(key, count).then(() => {
        isAnswered = true;
      });
      await within(seconds(5), () => isAnswered || isHeld());
      const wasHeld = await within(agingPause, isHeld);
      if (wasHeld) return () => fault.heal().then(() => reads);
    } while (now() < fault.since + lifetime + grace);
    await fault.heal();
    return undefined;
  }

  await requireKey(
    controls,
    dependency,
    await tryOut(controls, () => ({ action: 'read', key: newKey(), input: null })),
  );
  const first = await storedKey();
  if (has('write'))
    await until(
      seconds(5) + lifetime,
      '`read` did not return what `write` had written',
      async () => valueRead(await read(first)) ?? undefined,
    );
  await until(seconds(5), 'no repeated read was answered without a load', async () => isHit(await read(first)));
  return {
    ...controls,
    lifetime,
    pause,
    agingPause,
    newKey,
    newValue,
    storedKey,
    loads,
    read,
    readAll,
    write,
    isHit,
    holdLoad,
  };
}
