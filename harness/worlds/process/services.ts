/**
 * Maelstrom's services, which nodes address like other nodes: lin-kv, seq-kv, lww-kv and lin-tso. Each handles one request
 * at a time. Message delays are in `service-links.ts`.
 *
 * seq-kv is deliberately weak: a request that changes nothing, including a write of the current value, may run against any
 * past state that is not older than the last one its client saw.
 *
 * Source: doc/services.md and src/maelstrom/service.clj of jepsen-io/maelstrom.
 */

import type { Json, JsonObject } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';

export interface Service {
  /** Returns the response body, without message IDs. */
  handle(from: string, body: JsonObject): JsonObject;
}

export const serviceNames: readonly string[] = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];

export function createServices(random: Random): ReadonlyMap<string, Service> {
  return new Map<string, Service>([
    ['lin-kv', createLinear()],
    ['seq-kv', createSequential(random.split('seq-kv'))],
    ['lww-kv', createLastWriteWins(random.split('lww-kv'))],
    ['lin-tso', createOracle()],
  ]);
}

type Store = ReadonlyMap<string, Json>;

interface Outcome {
  readonly response: JsonObject;
  /** Absent if the state is unchanged. */
  readonly change?: readonly [key: string, value: Json];
}

const error = (code: number, text: string): JsonObject => ({ type: 'error', code, text });

/** Applies a request to a state. All three stores share this protocol. */
function apply(store: Pick<Store, 'get'>, body: JsonObject): Outcome {
  const { type } = body;
  if (type !== 'read' && type !== 'write' && type !== 'cas') {
    return { response: error(10, `unsupported request type ${JSON.stringify(type ?? null)}`) };
  }
  const key = JSON.stringify(body.key ?? null);
  const current = store.get(key);
  const set = (response: string, value: Json): Outcome =>
    current !== undefined && same(current, value)
      ? { response: { type: response } }
      : { response: { type: response }, change: [key, value] };
  if (type === 'write') return set('write_ok', body.value ?? null);
  if (type === 'read') {
    return {
      response: current === undefined ? error(20, `there is no key ${key}`) : { type: 'read_ok', value: current },
    };
  }
  const { from = null, to = null } = body;
  if (current === undefined) {
    if (body.create_if_not_exists === true) return set('cas_ok', to);
    return { response: error(20, `there is no key ${key}`) };
  }
  if (!same(current, from)) {
    return { response: error(22, `expected ${JSON.stringify(from)}, but had ${JSON.stringify(current)}`) };
  }
  return set('cas_ok', to);
}

/** Deep equality, ignoring the order of keys. */
function same(a: Json, b: Json): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  const [left, right] = [Object.entries(a as object), b as Readonly<Record<string, Json>>];
  return (
    left.length === Object.keys(right).length &&
    left.every(([key, value]) => Object.hasOwn(right, key) && same(value as Json, right[key] as Json))
  );
}

function createLinear(): Service {
  const store = new Map<string, Json>();
  return {
    handle(_from, body) {
      const { response, change } = apply(store, body);
      if (change !== undefined) store.set(...change);
      return response;
    },
  };
}

/** The number of past states that seq-kv keeps. */
const maxStates = 32;

function createSequential(random: Random): Service {
  const states: Store[] = [new Map()];
  /** The version of the oldest state in `states`. */
  let first = 0;
  /** The latest version that each client has seen. */
  const seen = new Map<string, number>();
  return {
    handle(from, body) {
      const latest = first + states.length - 1;
      const chosen = random.int(Math.max(first, seen.get(from) ?? 0), latest);
      const past = apply(states[chosen - first] as Store, body);
      if (past.change === undefined) {
        seen.set(from, chosen);
        return past.response;
      }
      const present = apply(states.at(-1) as Store, body);
      if (present.change === undefined) {
        seen.set(from, latest);
        return present.response;
      }
      states.push(new Map(states.at(-1)).set(...present.change));
      if (states.length > maxStates) {
        states.shift();
        first++;
      }
      seen.set(from, latest + 1);
      return present.response;
    },
  };
}

/** Maelstrom's documentation says five, but its source uses two. */
const replicaCount = 2;

interface Replica {
  /** A Lamport clock. */
  clock: number;
  readonly values: Map<string, { readonly at: number; readonly value: Json }>;
}

/** Deliberately inconsistent: replicas respond independently, so a later write may get a lower timestamp and be lost. */
function createLastWriteWins(random: Random): Service {
  const replicas = Array.from({ length: replicaCount }, (): Replica => ({ clock: 0, values: new Map() }));
  return {
    handle(_from, body) {
      gossip(random.pick(replicas), random.pick(replicas));
      const replica = random.pick(replicas);
      const { response, change } = apply({ get: (key) => replica.values.get(key)?.value }, body);
      // Writing the current value still updates its timestamp.
      const written = change ?? rewritten(response, body);
      if (written !== undefined) replica.values.set(written[0], { at: replica.clock++, value: written[1] });
      return response;
    },
  };
}

function rewritten({ type }: JsonObject, body: JsonObject): Outcome['change'] {
  if (type !== 'write_ok' && type !== 'cas_ok') return undefined;
  return [JSON.stringify(body.key ?? null), (type === 'write_ok' ? body.value : body.to) ?? null];
}

/** Merges one replica into another, keeping the newer value of each key. */
function gossip(from: Replica, to: Replica): void {
  to.clock = Math.max(to.clock, from.clock);
  for (const [key, theirs] of from.values) {
    const ours = to.values.get(key);
    if (ours === undefined || ours.at <= theirs.at) to.values.set(key, theirs);
  }
}

function createOracle(): Service {
  let last = -1;
  return {
    handle(_from, { type }) {
      if (type !== 'ts') return error(10, `unsupported request type ${JSON.stringify(type ?? null)}`);
      last++;
      return { type: 'ts_ok', ts: last };
    },
  };
}
