/** Registers and lock-protected lists, for any store that can make a write conditional on the version it read. */
import { seconds } from '#harness/core/model/define';
import type { Json } from '#harness/core/model/types';
import type { FailurePattern } from '../../catalogue/flaws.ts';
import { type Actions, casAction, pauseClient, Refusal } from './actions.ts';
import { weakness } from './define.ts';
import { lightLoad } from './scenarios.ts';

export interface Versioned {
  readonly value: Json;
  readonly version: number;
}

export interface Store {
  get(key: string): Promise<Versioned | undefined>;
  /** Returns false if the key has changed since `found` was read. */
  replace(key: string, found: Versioned | undefined, value: Json): Promise<boolean>;
}

export const registerActions: Actions<Store & { put(key: string, value: Json): Promise<unknown> }> = {
  read: async ({ get }, { key }) => (await get(key))?.value,
  write: ({ put }, { key, input }) => put(key, input),
  cas: casAction(async ({ get, replace }, key, expected, replacement) => {
    const found = await get(key);
    return (found?.value ?? null) === expected && replace(key, found, replacement);
  }),
};

export interface Grant {
  /** The fencing token, which increases with every grant. */
  readonly token: number;
  release(): Promise<unknown>;
}

export interface Locks extends Store {
  /** Returns undefined if the lock is held. The lease starts no earlier than this call. */
  lock(key: string, ttlMs: number): Promise<Grant | undefined>;
}

/**
 * The lock actions of one client. It pauses between the first and second write of a critical section, so that its lease
 * can expire in the middle.
 */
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
      if (++writes === 2) await pauseClient(cluster, Number(variant.clientPauseMs));
      const found = await get(key);
      const list = (found?.value ?? []) as readonly (readonly [token: number, value: Json])[];
      if (variant.fencing === true && list.some(([other]) => other > token))
        throw new Refusal('a later holder has written');
      if (!(await replace(key, found, [...list, [token, input]])))
        throw new Refusal('another client wrote concurrently');
    },
    release: async () => grant?.release(),
    read: async ({ get }, { key }) => (await get(key))?.value ?? [],
  };
}

export const lockReference = { fencing: true, clientPauseMs: 0 };

export const expiredLock = (name: string, section: string, token: string): FailurePattern =>
  weakness(`${name}/expired-lock`, {
    title: 'A paused lock holder writes after its lease has expired',
    section,
    symptoms: `Writes from two holders of one ${name} lock interleave at the protected resource.`,
    causes:
      'The holder pauses for 3.5 s, but its lease ends after 2 s. Another client acquires the lock, and the first one resumes without knowing.',
    detection: "Record the holder's fencing token with each write, and alert when it is lower than an earlier one.",
    prevention: `Use ${token} as a fencing token, and make the resource reject tokens below the highest that it has seen.`,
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
    flaws: {
      'no-fencing': {
        about: 'the protected resource accepts writes without checking the fencing token',
        switches: { fencing: false },
      },
    },
  });
