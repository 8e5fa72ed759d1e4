/**
 * Critical sections for locks with leases and fencing tokens. Each thread repeatedly acquires a lock, writes to the guarded
 * resource a few times, and releases the lock. The key names both the lock and the resource.
 *
 * Actions:
 * - `acquire`: Input: the lease duration in ms. Output: `{ token, ttlMs, waitedMs }`. `waitedMs` is a lower bound on the
 *   time spent in the queue, so the lease cannot have started earlier. Only `token` is required; without `ttlMs`, the
 *   requested lease counts.
 * - `write`: Input: a number that is unique in the run. Output: defined by the target.
 * - `release`: Input: null. Output: ignored.
 * - `read`: final read of the resource. Input: null. Output: `[token, value]` of every accepted write, in order.
 */

import { mutualExclusion } from '../checkers/coordination/mutual-exclusion.ts';
import type { Generator, Step } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { Json, NodeId } from '../harness/core/model/types.ts';
import { nodesOf } from './calls.ts';
import { type BoundaryDraw, boundariesOf, windowsMsOf } from './lib/boundaries.ts';
import { drawKey, finalReads, keyName, skewOf } from './lib/keys.ts';
import { type DistributionOptions, type FinalReadOptions, numberOption, stringOption } from './lib/options.ts';

export interface LockOptions extends DistributionOptions, FinalReadOptions {
  /** The number of locks. Default: 1. */
  readonly keys?: number;
  /** The lease duration to request, in ms. Default: 600. */
  readonly ttlMs?: number;
  /** The share of requests for a lease of 1 ms, or for one around a duration in the target's settings. Default: 0. */
  readonly boundaryShare?: number;
  /** The share of operations that ignore the order of a critical section, such as a write after the release. Default: 0. */
  readonly strayShare?: number;
  /** Maximum writes per critical section. Default: 3. */
  readonly writes?: number;
  /** The role of the nodes that hold locks. Default: `holder`. */
  readonly holder?: string;
  /** The role of the nodes that store the guarded resources. Default: `resource`. */
  readonly resource?: string;
}

export const lock = defineWorkload({
  name: 'lock',
  about: 'Acquires locks, writes under them and releases them. Checks mutual exclusion and fencing.',
  generator: (plan) => stagger(plan.rate, criticalSections(plan)),
  // Only `acquire` chooses a key.
  keys: { count: keysIn, of: ({ action, key }) => (action === 'acquire' && key !== undefined ? [key] : []) },
  final: (plan) => {
    const resources = nodesOf(plan, stringOption(plan.options, 'resource', 'resource'));
    return finalReads(plan, { total: keysIn(plan) }, resources);
  },
  checkers: () => [mutualExclusion()],
});

function keysIn(plan: WorkloadPlan): number {
  return numberOption(plan.options, 'keys', 1, 1);
}

interface Sections {
  readonly keys: number;
  readonly skew: Skew;
  readonly ttlMs: number;
  readonly boundary: BoundaryDraw;
  readonly boundaryTtlsMs: readonly number[];
  readonly strayShare: number;
  readonly writes: number;
  readonly holders: readonly NodeId[];
}

/** The state of a thread that has requested or holds a lock. `left` is the number of writes still to do. */
interface Section {
  readonly key: string;
  readonly held: boolean;
  readonly left: number;
}

/** An endless, unpaced stream of operations. */
function criticalSections(plan: WorkloadPlan): Generator {
  const sections: Sections = {
    keys: keysIn(plan),
    skew: skewOf(plan.options),
    ttlMs: numberOption(plan.options, 'ttlMs', 600, 1),
    boundary: boundariesOf(plan, 0),
    boundaryTtlsMs: [1, ...windowsMsOf(plan).flatMap((ms) => [Math.max(1, ms - 1), ms, ms + 1, 3 * ms])],
    strayShare: numberOption(plan.options, 'strayShare', 0),
    writes: numberOption(plan.options, 'writes', 3, 1),
    holders: nodesOf(plan, stringOption(plan.options, 'holder', 'holder')),
  };
  return operationsOf(sections, new Map(), 1);
}

function operationsOf(sections: Sections, inside: ReadonlyMap<number, Section>, value: number): Generator {
  return {
    next(context) {
      const { random, free } = context;
      const thread = random.pick(free);
      const node = sections.holders[thread % sections.holders.length] as NodeId;
      const section = inside.get(thread);
      const invoke = (action: string, input: Json, after: Section): Step => ({
        kind: 'invoke',
        invocation: { action, input, key: after.key, node },
        thread,
        next: operationsOf(sections, new Map(inside).set(thread, after), action === 'write' ? value + 1 : value),
      });
      if (sections.strayShare > 0 && random.chance(sections.strayShare)) {
        const action = random.pick(['acquire', 'write', 'release'] as const);
        const key = keyName(drawKey(sections.skew, context, sections.keys).place);
        const input = { acquire: sections.ttlMs, write: value, release: null }[action];
        return invoke(action, input, section ?? { key, held: false, left: 1 });
      }
      if (section?.held !== true) {
        const key = keyName(drawKey(sections.skew, context, sections.keys).place);
        const ttlMs = sections.boundary(() => sections.boundaryTtlsMs) ?? sections.ttlMs;
        return invoke('acquire', ttlMs, { key, held: false, left: random.int(1, sections.writes) });
      }
      return section.left > 0
        ? invoke('write', value, { ...section, left: section.left - 1 })
        : invoke('release', null, section);
    },
    update({ invocation: { action }, completion, thread }) {
      const section = inside.get(thread);
      if (section === undefined) return this;
      const after = new Map(inside);
      // After an error the thread cannot know whether it still holds the lock, so it starts over.
      if (completion.type !== 'ok' || action === 'release') after.delete(thread);
      else if (action === 'acquire') after.set(thread, { ...section, held: true });
      return operationsOf(sections, after, value);
    },
  };
}
