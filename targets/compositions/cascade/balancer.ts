/** The gateway's load balancer: the health checks and routing of `proxy`, plus one circuit breaker per replica. */

import type { Environment } from '#harness/core/model/node';
import type { Json } from '#harness/core/model/types';
import { type Breaker, createBreaker } from '../../mechanisms/circuit-breaker/breaker.ts';
import { settingsOf as breakerSettings } from '../../mechanisms/circuit-breaker/settings.ts';
import type { Calls } from '../../mechanisms/parts/calls.ts';
import { field } from '../../mechanisms/parts/fields.ts';
import { createBackends } from '../../mechanisms/proxy/backends.ts';
import { settingsOf as proxySettings } from '../../mechanisms/proxy/settings.ts';
import type { Settings } from './settings.ts';

export type Read =
  { readonly outcome: 'ok'; readonly value: Json } | { readonly outcome: 'rejected' | 'circuit open' | 'no replica' };

export interface Balancer {
  /** Requests the table from every replica, and calls `onTable` for each replica that returns one. */
  check(onTable: (table: Json) => void): void;
  read(key: string, done: (read: Read) => void): void;
  inspect(): { readonly reads: readonly number[]; readonly up: number; readonly openCircuits: number };
}

const patience = 1_500_000_000;

/** @param settings read on every call, because an operator can change them during a run */
export function createBalancer(environment: Environment, calls: Calls<Json>, settings: Settings): Balancer {
  const { clock, random, note } = environment;
  const backends = createBackends(environment, {
    ...proxySettings({ sheds: settings.sheds, mostRequests: 7, rise: 1, fall: 2 }),
    get algorithm() {
      return settings.spreadsHotKeys ? 'least-connections' : 'consistent-hash';
    },
  });
  const breakers = new Map(
    backends.all.map(({ id }) => [
      id,
      createBreaker(
        breakerSettings({ windowMs: 1000, rampMs: 1 }),
        random,
        (_, to) => to === 'Open' && note('circuit opened', { backend: id }),
      ),
    ]),
  );

  return {
    check(onTable) {
      for (const breaker of breakers.values()) breaker.wake(clock.monotonic());
      for (const backend of backends.all)
        calls.ask(
          backend.id,
          (id) => ({ type: 'check', id }),
          patience,
          (table = null) => {
            backends.checked(backend, table !== null);
            if (table !== null) onTable(table);
          },
        );
    },
    read(key, done) {
      const backend = backends.pick(key, undefined);
      if (backend === undefined) return done({ outcome: 'rejected' });
      const breaker = breakers.get(backend.id) as Breaker;
      const since = clock.monotonic();
      const admitted = breaker.admit(since);
      if ('refused' in admitted) return done({ outcome: 'circuit open' });
      backend.requests++;
      calls.ask(
        backend.id,
        (id) => ({ type: 'read', id }),
        patience,
        (table) => {
          const now = clock.monotonic();
          backend.requests--;
          // A replica that promptly reports that it lags is left to the health checks.
          breaker.record(
            admitted,
            table === null ? 'ignored' : { failed: table === undefined, slow: now - since > settings.slowCallMs * 1e6 },
            now,
          );
          done(table ? { outcome: 'ok', value: field(field(table, 'rows'), key) } : { outcome: 'no replica' });
        },
      );
    },
    inspect() {
      return {
        reads: backends.all.map(({ requests }) => requests),
        up: backends.all.filter(({ isUp }) => isUp).length,
        openCircuits: [...breakers.values()].filter(({ state }) => state === 'Open').length,
      };
    },
  };
}
