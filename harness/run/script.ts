/**
 * A script is a fixed list of operations that replaces the workload's generator. Shrinking turns a history into a script and
 * then removes parts of it.
 *
 * Each process gets its own thread. If threads were reused after an `info`, removing that `info` would bind the thread to a
 * different node and change the rest of the script.
 */

import { withCurrentOutputs } from '../core/generators/current-outputs.ts';
import type { Generator, Step } from '../core/generators/generator.ts';
import { stepInputOf } from '../core/model/flow-step.ts';
import type { History, Invocation, Nanos, Script, ScriptOperation } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';

/** The script of a history's invocations, for a load of `duration`. */
export function scriptOf({ operations }: History, duration: Nanos): Script {
  return {
    duration,
    operations: operations.map(({ process, action, input, key, node, calledAt, phase = 'main' }) => ({
      at: phase === 'main' ? calledAt : 0,
      process,
      action,
      input,
      ...defined({ key }),
      node,
      phase,
    })),
  };
}

/** How many threads a script needs. */
export const threadsOf = ({ operations }: Script): number =>
  1 + operations.reduce((highest, { process }) => Math.max(highest, process), 0);

/** Plays one phase of a script. Each operation starts at its time, or as soon after it as its process is free. */
export function playScript({ operations }: Script, phase: 'main' | 'final'): Generator {
  const pending = operations.filter((operation) => operation.phase === phase);
  // A handwritten script may be out of order, and `play` stops at the first operation that is not due yet.
  pending.sort((a, b) => a.at - b.at);
  const script = play(pending, 0, []);
  return phase === 'main' && pending.some(stepInputOf) ? withCurrentOutputs(script) : script;
}

/** @param late operations before `from` that are still waiting for their process. Tracking them avoids copying the whole list. */
function play(pending: readonly ScriptOperation[], from: number, late: readonly ScriptOperation[]): Generator {
  return {
    next({ now, free }): Step {
      if (late.length === 0 && from === pending.length) return { kind: 'done' };
      const busy = new Set<number>();
      const waited = firstFree(late, 0, free, busy);
      if (waited >= 0) return invoke(late[waited], play(pending, from, late.toSpliced(waited, 1)));
      const index = firstFree(pending, from, free, busy);
      const until = pending[index]?.at;
      if (until === undefined || until > now) return { kind: 'wait', ...defined({ until }), next: this };
      const overdue = index === from ? late : [...late, ...pending.slice(from, index)];
      return invoke(pending[index], play(pending, index + 1, overdue));
    },
  };
}

/** The index of the first operation whose thread is free, or -1. A process runs its operations one at a time, in order. */
function firstFree(
  operations: readonly ScriptOperation[],
  from: number,
  free: readonly number[],
  busy: Set<number>,
): number {
  for (let index = from; index < operations.length; index++) {
    const { process } = operations[index] as ScriptOperation;
    if (busy.has(process)) continue;
    if (includesSorted(free, process)) return index;
    busy.add(process);
  }
  return -1;
}

function invoke(operation: ScriptOperation | undefined, next: Generator): Step {
  const { process, action, input, key, node } = operation as ScriptOperation;
  // Assigned field by field: this runs thousands of times, and a spread is several times slower.
  const invocation: { -readonly [Field in keyof Invocation]: Invocation[Field] } = { action, input };
  if (key !== undefined) invocation.key = key;
  if (node !== undefined) invocation.node = node;
  return { kind: 'invoke', invocation, thread: process, next };
}

/** Binary search, because a script may have thousands of threads. */
function includesSorted(ascending: readonly number[], number: number): boolean {
  let [from, to] = [0, ascending.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((ascending[middle] as number) < number) from = middle + 1;
    else to = middle;
  }
  return ascending[from] === number;
}
