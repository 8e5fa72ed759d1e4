/**
 * The services that Maelstrom offers to nodes as other nodes: lin-kv, seq-kv, lww-kv and lin-tso. Each is an actor that
 * is given one request at a time; how long requests and answers are on their way is the matter of `service-links.ts`.
 *
 * seq-kv promises little: a request that changes nothing may be answered from any past state that
 * the client has not yet gone beyond, and to write what is there already changes nothing.
 *
 * Source: doc/services.md and src/maelstrom/service.clj of jepsen-io/maelstrom.
 */

import type { Json, JsonObject } from '../core/model/types.ts';
import type { Random } from '../core/util/random.ts';

export interface Service {
  /** The body of the answer, without its ids. */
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
  readonly answer: JsonObject;
  /** Absent where the state stays what it is. */
  readonly change?: readonly [key: string, value: Json];
}

const error = (code: number, text: string): JsonObject => ({ type: 'error', code, text });

/** One request to one state; all three stores speak the same language. */
function apply(store: Pick<Store, 'get'>, body: JsonObject): Outcome {
  const { type } = body;
  if (type !== 'read' && type !== 'write' && type !== 'cas') {
    return { answer: error(10, `this service does not know ${JSON.stringify(type ?? null)}`) };
  }
  const key = JSON.stringify(body.key ?? null);
  const held = store.get(key);
  const set = (answer: string, value: Json): Outcome =>
    held !== undefined && same(held, value)
      ? { answer: { type: answer } }
      : { answer: { type: answer }, change: [key, value] };
  if (type === 'write') return set('write_ok', body.value ?? null);
  if (type === 'read') {
    return { answer: held === undefined ? error(20, `there is no key ${key}`) : { type: 'read_ok', value: held } };
  }
  const { from = null, to = null } = body;
  if (held === undefined) {
    if (body.create_if_not_exists === true) return set('cas_ok', to);
    return { answer: error(20, `there is no key ${key}`) };
  }
  if (!same(held, from)) {
    return { answer: error(22, `expected ${JSON.stringify(from)}, but had ${JSON.stringify(held)}`) };
  }
  return set('cas_ok', to);
}

/** Equal whatever the order of keys. */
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
      const { answer, change } = apply(store, body);
      if (change !== undefined) store.set(...change);
      return answer;
    },
  };
}

/** So many past states are kept. */
const memory = 32;

function createSequential(random: Random): Service {
  const states: Store[] = [new Map()];
  /** Number of the oldest state that is kept. */
  let first = 0;
  /** Number of the last state that each client has seen. */
  const seen = new Map<string, number>();
  return {
    handle(from, body) {
      const latest = first + states.length - 1;
      const chosen = random.int(Math.max(first, seen.get(from) ?? 0), latest);
      const past = apply(states[chosen - first] as Store, body);
      if (past.change === undefined) {
        seen.set(from, chosen);
        return past.answer;
      }
      const present = apply(states.at(-1) as Store, body);
      if (present.change === undefined) {
        seen.set(from, latest);
        return present.answer;
      }
      states.push(new Map(states.at(-1)).set(...present.change));
      if (states.length > memory) {
        states.shift();
        first++;
      }
      seen.set(from, latest + 1);
      return present.answer;
    },
  };
}

/** Maelstrom's documentation speaks of five, its source has two. */
const replicaCount = 2;

interface Replica {
  /** Counts its own changes, and takes over a higher count when it hears of one (Lamport 1978). */
  clock: number;
  readonly values: Map<string, { readonly at: number; readonly value: Json }>;
}

/** Wrong on purpose: each replica answers by itself, and a later write may have the lower timestamp, and be lost. */
function createLastWriteWins(random: Random): Service {
  const replicas = Array.from({ length: replicaCount }, (): Replica => ({ clock: 0, values: new Map() }));
  return {
    handle(_from, body) {
      gossip(random.pick(replicas), random.pick(replicas));
      const replica = random.pick(replicas);
      const { answer, change } = apply({ get: (key) => replica.values.get(key)?.value }, body);
      // To write what is there already counts too: it has a new time.
      const written = change ?? rewritten(answer, body);
      if (written !== undefined) replica.values.set(written[0], { at: replica.clock++, value: written[1] });
      return answer;
    },
  };
}

function rewritten({ type }: JsonObject, body: JsonObject): Outcome['change'] {
  if (type !== 'write_ok' && type !== 'cas_ok') return undefined;
  return [JSON.stringify(body.key ?? null), (type === 'write_ok' ? body.value : body.to) ?? null];
}

/** One replica hears of another's values, and keeps the later ones. */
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
      if (type !== 'ts') return error(10, `this service does not know ${JSON.stringify(type ?? null)}`);
      last++;
      return { type: 'ts_ok', ts: last };
    },
  };
}
