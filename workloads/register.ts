/**
 * Reads, writes and compare-and-sets on independent registers. Most written values are unique within their key, which exposes
 * stale reads, lost writes and diverged histories. The others are 0 or repeat an earlier value.
 *
 * Actions:
 * - `read`: Input: null. Output: the value, or null if nothing was written.
 * - `write`: Input: a number. Output: ignored.
 * - `cas`: Input: `[expected, replacement]`; `expected` may be null. Output: ignored. `ok` means that the value was
 *   swapped. A mismatch is a `fail` with the error `precondition`. As in Knossos, it only means that nothing happened.
 */

import type { Completed, Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { Invocation, Json } from '../harness/core/model/types.ts';
import { type AimedReadOptions, hasAimedReads, usesKey, withAimedReads } from './lib/aimed-reads.ts';
import { type BoundaryDraw, boundariesOf, boundaryShareOf } from './lib/boundaries.ts';
import { type ConsistencyOptions, consistencyCheckers, hasCas } from './lib/consistency.ts';
import { drawKey, finalReadsOfUsedKeys, isHot, type KeyPlan, keyed, keyName, keysOf, skewOf } from './lib/keys.ts';
import { followWrites, keepsWrites, type LastWrite, noWriteIn } from './lib/last-write.ts';
import { type DistributionOptions, type FinalReadOptions, numberOption } from './lib/options.ts';

export interface RegisterOptions extends AimedReadOptions, ConsistencyOptions, DistributionOptions, FinalReadOptions {
  /** The number of keys in use at a time. Default: 3. */
  readonly keys?: number;
  /** A key is replaced by a new one after this many operations. Default: 100. */
  readonly operationsPerKey?: number;
  /** The share of operations that are reads, from 0 to 1. Default: 0.5. */
  readonly readShare?: number;
  /** The share of operations that are compare-and-sets. Default: 0.25 for `linearizable` and `sequential`, otherwise 0. */
  readonly casShare?: number;
  /** Draws values from 1 to this number, so that they repeat. Default: 0 (values count up). */
  readonly valueRange?: number;
  /**
   * The share of updates to every second key that write the current value, an earlier one or 0, or that mistake 0 for null in
   * a `cas`. Below `sequential`, checkers need unique values, so such a key only starts at 0. With 0, every value is positive
   * and unique within its key. Default: 0.3; 0 with `valueRange` and for `lin-kv`.
   */
  readonly boundaryShare?: number;
  /** The share of reads that go to any key, including retired ones, from 0 to 1. Default: 0. */
  readonly revisit?: number;
}

/** The common part of register workloads, which differ only in their defaults. */
export const registers = (defaults: RegisterDefaults) => ({
  model: 'cas-register',
  generator: (plan: WorkloadPlan) => stagger(plan.rate, registerOperations(plan, defaults)),
  keys: keyed((plan) => keysOf(plan, defaults).live),
  final: (plan: WorkloadPlan) => finalReadsOfUsedKeys(plan, keysOf(plan, defaults)),
  checkers: consistencyCheckers,
});

export const register = defineWorkload({
  name: 'register',
  about: 'Reads, writes and compare-and-sets on registers. Checks linearizability per key.',
  ...registers({ live: 3, operationsPerKey: 100, revisit: 0, boundaryShare: 0.3 }),
});

interface LiveKey {
  readonly name: string;
  readonly used: number;
  /** The next value to write. Values count up from 1. */
  readonly value: number;
  /** The last value that a client observed: the best guess for a `cas` that succeeds. */
  readonly lastSeen: Json;
  /** Only every second key gets boundary values, and never the hottest one: repeated values are much slower to check. */
  readonly hasBoundaries: boolean;
}

interface Mix {
  readonly keys: KeyPlan;
  readonly skew: Skew;
  readonly readShare: number;
  readonly casShare: number;
  readonly valueRange: number;
  readonly revisit: number;
  readonly boundary: BoundaryDraw;
  readonly startsAtZero: boolean;
  /** Whether the checkers accept a value that is written twice. */
  readonly mayRepeat: boolean;
  /** Operations count toward a key's retirement when they complete, instead of when they are sent. */
  readonly countsCompletions: boolean;
  readonly keepsWrites: boolean;
}

export interface RegisterDefaults {
  readonly live: number;
  readonly operationsPerKey: number;
  readonly revisit: number;
  /** Default: 0. */
  readonly boundaryShare?: number;
}

/** An endless, unpaced stream of operations. */
function registerOperations(plan: WorkloadPlan, defaults: RegisterDefaults): Generator {
  const keys = keysOf(plan, defaults);
  const valueRange = numberOption(plan.options, 'valueRange', 0);
  const boundaryShare = boundaryShareOf(plan, valueRange > 0 ? 0 : (defaults.boundaryShare ?? 0));
  const mix: Mix = {
    keys,
    skew: skewOf(plan.options),
    readShare: numberOption(plan.options, 'readShare', 0.5),
    casShare: numberOption(plan.options, 'casShare', hasCas(plan.options) ? 0.25 : 0),
    valueRange,
    revisit: numberOption(plan.options, 'revisit', defaults.revisit),
    boundary: boundariesOf(plan, boundaryShare),
    startsAtZero: boundaryShare > 0,
    mayRepeat: hasCas(plan.options),
    countsCompletions: hasAimedReads(plan.options),
    keepsWrites: keepsWrites(plan),
  };
  const live = Array.from({ length: keys.live }, (_, index) => freshKey(index));
  return withAimedReads(plan.options, operations(mix, live, keys.live, noWriteIn(plan)));
}

const freshKey = (index: number): LiveKey => ({
  name: keyName(index),
  used: 0,
  value: 1,
  lastSeen: null,
  hasBoundaries: index % 2 === 1,
});

function operations(mix: Mix, live: readonly LiveKey[], created: number, lastWrite: LastWrite): Generator {
  return {
    next(context) {
      const { random, free } = context;
      const { place, hot } = drawKey(mix.skew, context, live.length);
      const key = live[place] as LiveKey;
      const draw = random.unit();
      const value = mix.valueRange > 0 ? random.int(1, mix.valueRange) : key.value;
      const reads = draw < mix.readShare;
      const revisits = reads && mix.revisit > 0 && random.chance(mix.revisit);
      if (revisits) {
        const invocation = { action: 'read', input: null, key: keyName(random.int(0, created - 1)) };
        return { kind: 'invoke', invocation, thread: random.pick(free), next: this };
      }
      const invocation: Invocation = reads
        ? { action: 'read', input: null, key: key.name }
        : draw < mix.readShare + mix.casShare
          ? { action: 'cas', input: [expectedValue(mix, key), newValue(mix, key, value)], key: key.name }
          : { action: 'write', input: newValue(mix, key, value), key: key.name };
      const retire = !hot && key.used + 1 >= mix.keys.operationsPerKey && created < mix.keys.total;
      const { name, used, lastSeen, hasBoundaries } = key;
      const after = retire
        ? freshKey(created)
        : {
            name,
            used: mix.countsCompletions ? used : used + 1,
            value: key.value + (reads ? 0 : 1),
            lastSeen,
            hasBoundaries,
          };
      const next = operations(mix, live.with(place, after), retire ? created + 1 : created, lastWrite);
      // A random free thread: threads are bound to nodes, and every node must get requests.
      return { kind: 'invoke', invocation, thread: random.pick(free), next };
    },
    update(event) {
      const updated = withCompletion(mix, live, event);
      if (!mix.keepsWrites) return updated === live ? this : operations(mix, updated, created, lastWrite);
      const { action, key } = event.invocation;
      const { last, retired } = followWrites(lastWrite, event, action === 'read' ? undefined : key);
      const place = updated.findIndex(({ name }) => name === retired);
      if (place < 0 || isHot(mix.skew, place) || created >= mix.keys.total)
        return operations(mix, updated, created, last);
      return operations(mix, updated.with(place, freshKey(created)), created + 1, last);
    },
  };
}

function withCompletion(mix: Mix, live: readonly LiveKey[], event: Completed): readonly LiveKey[] {
  const { invocation, completion } = event;
  const counts = mix.countsCompletions && usesKey(event);
  if (completion.type !== 'ok' && !counts) return live;
  const place = live.findIndex(({ name }) => name === invocation.key);
  if (place < 0) return live;
  const key = live[place] as LiveKey;
  const { name, value, hasBoundaries } = key;
  const used = counts ? key.used + 1 : key.used;
  const lastSeen = completion.type === 'ok' ? valueAfter(invocation, completion.output) : key.lastSeen;
  return live.with(place, { name, used, value, lastSeen, hasBoundaries });
}

function newValue({ boundary, startsAtZero, mayRepeat }: Mix, key: LiveKey, fresh: number): Json {
  if (!key.hasBoundaries) return fresh;
  if (startsAtZero && key.value === 1) return 0;
  if (!mayRepeat) return fresh;
  // The value before the last one makes an ABA sequence.
  return boundary(() => [key.lastSeen ?? 0, key.value - 1, Math.max(0, key.value - 2), 0]) ?? fresh;
}

/** An empty register and one that holds 0 must not match each other. */
function expectedValue({ boundary }: Mix, { lastSeen, hasBoundaries }: LiveKey): Json {
  if (!hasBoundaries || (lastSeen !== null && lastSeen !== 0)) return lastSeen;
  const mistaken = boundary(() => [lastSeen === null ? 0 : null]);
  return mistaken === undefined ? lastSeen : mistaken;
}

function valueAfter({ action, input }: Invocation, output: Json): Json {
  if (action === 'read') return output;
  return action === 'cas' && Array.isArray(input) ? (input[1] ?? null) : input;
}
