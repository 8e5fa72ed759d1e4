/** Registers, and lists that a lock guards, on any store that writes a key only where it still has the version that was read. */
import { seconds } from '../../../harness/core/model/define.ts';
import type { FailurePattern } from '../../../harness/core/model/target.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { type Actions, comparing, Refusal, standStill } from './actions.ts';
import { weakness } from './define.ts';
import { lightLoad } from './scenarios.ts';

export interface Versioned {
  readonly value: Json;
  readonly version: number;
}

export interface Store {
  get(key: string): Promise<Versioned | undefined>;
  /** False where the key is no longer as it was found. */
  replace(key: string, found: Versioned | undefined, value: Json): Promise<boolean>;
}

export const registerActions: Actions<Store & { put(key: string, value: Json): Promise<unknown> }> = {
  read: async ({ get }, { key }) => (await get(key))?.value,
  write: ({ put }, { key, input }) => put(key, input),
  cas: comparing(async ({ get, replace }, key, expected, replacement) => {
    const found = await get(key);
    return (found?.value ?? null) === expected && replace(key, found, replacement);
  }),
};

export interface Grant {
  /** Higher than that of each grant before. */
  readonly token: number;
  release(): Promise<unknown>;
}

export interface Locks extends Store {
  /** Undefined where it is taken. The lease begins no earlier than this call. */
  lock(key: string, ttlMs: number): Promise<Grant | undefined>;
}

/** For one client. It stands still between the first and the second write of a critical section: where it hurts. */
export function lockActions(): Actions<Locks> {
  let grant: Grant | undefined;
  let writes = 0;
  return {
    async acquire({ lock }, { key, input }) {
      grant = await lock(`lock-${key}`, Number(input));
      writes = 0;
      if (grant === undefined) throw new Refusal('taken');
      return { token: grant.token, ttlMs: input, waitedMs: 0 };
    },
    async write({ get, replace }, { key, input, variant, cluster }) {
      if (grant === undefined) throw new Refusal('the lock is not held');
      const { token } = grant;
      if (++writes === 2) await standStill(cluster, Number(variant.clientPauseMs));
      const found = await get(key);
      const list = (found?.value ?? []) as readonly (readonly [token: number, value: Json])[];
      if (variant.fencing === true && list.some(([other]) => other > token))
        throw new Refusal('a later holder has written');
      if (!(await replace(key, found, [...list, [token, input]]))) throw new Refusal('another client wrote meanwhile');
    },
    release: async () => grant?.release(),
    read: async ({ get }, { key }) => (await get(key))?.value ?? [],
  };
}

export const lockReference = { fencing: true, clientPauseMs: 0 };

export const expiredLock = (name: string, section: string, token: string): FailurePattern =>
  weakness(`${name}/expired-lock`, {
    title: 'A holder that stood still writes after its successor',
    section,
    symptoms: 'What a lock guards takes writes of two holders in turn',
    causes: 'A holder stands still for 3.5 s, and its lease ends after 2 s',
    prevention: `Fencing by ${token}`,
    scenario: {
      ...lightLoad,
      workload: 'lock',
      workloadOptions: { ttlMs: 2000 },
      concurrency: 3,
      rate: 20,
      duration: seconds(9),
      leastSuccess: 0.01,
      settings: { clientPauseMs: 3500 },
    },
    expect: ['stale-token-write'],
    flaws: { 'no-fencing': { about: 'what the lock guards takes every write', switches: { fencing: false } } },
  });
