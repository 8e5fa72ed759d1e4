// The possible versions of objects that change at most once, and the version set of a predicate read. Absence is
// informative: if an object is missing from the result and only one of its versions does not match, the read observed
// that version (jepsen-io/elle, closed_predicate.clj).
import type { Key, Transaction, Value } from '../types.ts';

/**
 * Selects all objects (`'true'`), those equal to a value (`['=', value]`), or those with a remainder (`['mod', modulus,
 * remainder]`).
 */
export type Predicate = 'true' | readonly ['=', Value] | readonly ['mod', number, number];

/**
 * A micro-operation for `checkClosedPredicate`. `init` creates an object in the single setup transaction. `insert`, `w`
 * and `delete` change it, and `r` reads it. `['rp', predicate, matches]` reads all matching objects, with `null` for an
 * unknown result.
 */
export type PredicateOp =
  | readonly ['init' | 'insert' | 'w', Key, Value]
  | readonly ['delete', Key]
  | readonly ['r', Key, Value | null]
  | readonly ['rp', Predicate, readonly (readonly [Key, Value])[] | null];

/** Adya's versions of an object before its insertion and after its deletion. They match no predicate. */
export const unborn = Symbol('unborn');
export const dead = Symbol('dead');
export type Version = Value | typeof unborn | typeof dead;

export interface Universe {
  /** By key: its one or two versions, in order. */
  readonly versions: ReadonlyMap<Key, readonly Version[]>;
  /** The transaction that installed a version. `unborn` has none. */
  writer(key: Key, version: Version): number | undefined;
  /** The failed transaction that tried to install a version. */
  aborted(key: Key, version: Version): number | undefined;
}

/** Returns the universe, or the reason why the history cannot be checked. */
export function universeOf(transactions: readonly Transaction<PredicateOp>[]): Universe | string {
  const versions = new Map<Key, Version[]>();
  const writers = new Map<Key, Map<Version, number>>();
  const aborted = new Map<Key, Map<Version, number>>();
  const changed = new Set<Key>();
  const initialized = new Set<Key>();
  for (const [transaction, { type, ops }] of transactions.entries()) {
    for (const op of ops) {
      if (op[0] === 'r' || op[0] === 'rp') continue;
      const key = op[1];
      const version = op[0] === 'delete' ? dead : op[2];
      put(type === 'fail' ? aborted : writers, key, version, transaction);
      if (type === 'fail') continue;
      const before = op[0] === 'init' ? initialized : changed;
      if (before.has(key)) return `${key} was changed more than once`;
      before.add(key);
      const known = versions.get(key);
      if (op[0] === 'init') versions.set(key, [version, ...(known?.slice(1) ?? [])]);
      else versions.set(key, [known?.[0] ?? unborn, version]);
      if (known?.includes(version)) return `${key} was set to ${String(version)} twice`;
    }
  }
  return {
    versions,
    writer: (key, version) => writers.get(key)?.get(version),
    aborted: (key, version) => aborted.get(key)?.get(version),
  };
}

export function matches(predicate: Predicate, version: Version): boolean {
  if (version === unborn || version === dead) return false;
  if (predicate === 'true') return true;
  if (predicate[0] === '=') return predicate[1] === version;
  const [, modulus, remainder] = predicate;
  // As in mathematics and Clojure, the remainder has the sign of the modulus.
  return typeof version === 'number' && ((version % modulus) + modulus) % modulus === remainder;
}

/** The version that a read observed. A null resolves to `unborn` or `dead`, or to `undefined` if it could be either. */
export function resolved({ versions }: Universe, key: Key, value: Value | null): Version | undefined {
  if (value !== null) return value;
  const known = versions.get(key) ?? [];
  const isDead = known.at(-1) === dead;
  if (known[0] === unborn) return isDead ? undefined : unborn;
  return isDead ? dead : unborn;
}

/** The version set of a predicate read: the version of each object that it must have observed, if known. */
export function versionSet(
  { versions }: Universe,
  predicate: Predicate,
  seen: readonly (readonly [Key, Value])[],
): ReadonlyMap<Key, Version> {
  const chosen = new Map<Key, Version>(seen);
  for (const [key, all] of versions) {
    if (chosen.has(key)) continue;
    const unmatched = all.filter((version) => !matches(predicate, version));
    if (unmatched.length === 1 && unmatched[0] !== undefined) chosen.set(key, unmatched[0]);
  }
  return chosen;
}

function put(map: Map<Key, Map<Version, number>>, key: Key, version: Version, transaction: number): void {
  const known = map.get(key);
  if (known) known.set(version, transaction);
  else map.set(key, new Map([[version, transaction]]));
}
