/**
 * What a proxy knows of its backends: who is up, by checks of which so many in a row must agree, and how many requests each has. Where
 * more than half seem down it is rather the checks that fail, and all are used (the panic threshold of Envoy).
 */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import type { Random } from '../../../harness/core/util/random.ts';
import { ownerOf } from '../parts/hash.ts';
import type { Settings } from './settings.ts';

export interface Backend {
  readonly id: NodeId;
  isUp: boolean;
  /** Checks in a row that say otherwise. */
  against: number;
  /** Under way, and all that were ever sent. */
  requests: number;
  sent: number;
  /** When requests failed lately, and until when it is left alone for that. */
  failedAt: readonly number[];
  outUntil: number;
}

export interface Backends {
  readonly all: readonly Backend[];
  /** Which one is to have the next request of this session; undefined where all have as many as they may. */
  pick(session: string, besides: Backend | undefined): Backend | undefined;
  /** To be told how a check, and how a request went. */
  checked(backend: Backend, isWell: boolean): void;
  answered(backend: Backend, isWell: boolean): void;
}

interface Turn {
  readonly number: number;
  readonly session: string;
  readonly random: Random;
}

const algorithms: Readonly<Record<Settings['algorithm'], (some: readonly Backend[], turn: Turn) => Backend>> = {
  'least-connections': (some) => some.reduce((best, one) => (one.requests < best.requests ? one : best)),
  'round-robin': (some, { number }) => some[number % some.length] as Backend,
  'two-choices'(some, { random }) {
    const [one, other] = [random.pick(some), random.pick(some)];
    return one.requests <= other.requests ? one : other;
  },
  'consistent-hash'(some, { session }) {
    const ids = some.map(({ id }) => id);
    return some[ids.indexOf(ownerOf(ids, session))] as Backend;
  },
};

/** @param settings are looked at each time */
export function createBackends({ nodes, roles, random, clock, note }: Environment, settings: Settings): Backends {
  const all = nodes
    .filter((node) => roles[node] === 'backend')
    .map((id): Backend => ({ id, isUp: true, against: 0, requests: 0, sent: 0, failedAt: [], outUntil: 0 }));
  const now = (): number => clock.monotonic() / 1e6;
  let turn = 0;
  return {
    all,
    pick(session, besides) {
      const { algorithm, mostRequests, hasFloor, sheds } = settings;
      const up = all.filter(({ isUp, outUntil }) => isUp && outUntil <= now());
      const used = hasFloor && up.length < all.length / 2 ? all : up;
      const free = used.filter((one) => one !== besides && (!sheds || one.requests < mostRequests));
      return free.length === 0 ? undefined : algorithms[algorithm](free, { number: turn++, session, random });
    },
    checked(backend, isWell) {
      note('check', { backend: backend.id, isWell, wasUp: backend.isUp });
      backend.against = isWell === backend.isUp ? 0 : backend.against + 1;
      if (backend.against < (backend.isUp ? settings.fall : settings.rise)) return;
      backend.isUp = isWell;
      backend.against = 0;
      note('backend', { backend: backend.id, isUp: isWell });
    },
    answered(backend, isWell) {
      const { maxFails, failTimeoutMs } = settings;
      if (isWell || maxFails === 0) return;
      backend.failedAt = [...backend.failedAt.filter((at) => at > now() - failTimeoutMs), now()];
      if (backend.failedAt.length < maxFails) return;
      backend.failedAt = [];
      backend.outUntil = now() + failTimeoutMs;
      note('left-alone', { backend: backend.id, forMs: failTimeoutMs });
    },
  };
}
