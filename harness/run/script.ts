/**
 * A run told operation by operation instead of by a generator: what a history becomes when it is to be run again with
 * something left out.
 *
 * Every process of the history gets a thread of its own. A thread that is used again after an `info`
 * would be bound to another node as soon as that `info` is left out, and the script would change under our hands.
 */

import type { Generator, Step } from '../core/generators/generator.ts';
import type { History, Invocation, Nanos, Script, ScriptOperation } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';

/** All that the history's clients were asked to do, when, and by whom, in a load of `duration`. */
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
  1 + operations.reduce((most, { process }) => Math.max(most, process), 0);

/** Plays one phase: each operation at its time, or as soon after it as its process is free. */
export function tell({ operations }: Script, phase: 'main' | 'final'): Generator {
  const told = operations.filter((operation) => operation.phase === phase);
  // A history is in the order of time; what a person wrote need not be, and `due` stops at the first that is too early.
  told.sort((a, b) => a.at - b.at);
  return telling(told, 0, []);
}

/** @param late what comes before `from` and is still to be told, since its process was busy: so no list of thousands is copied */
function telling(told: readonly ScriptOperation[], from: number, late: readonly ScriptOperation[]): Generator {
  return {
    next({ now, free }): Step {
      if (late.length === 0 && from === told.length) return { kind: 'done' };
      const behind = new Set<number>();
      const waited = firstFree(late, 0, free, behind);
      if (waited >= 0) return ask(late[waited], telling(told, from, late.toSpliced(waited, 1)));
      const place = firstFree(told, from, free, behind);
      const until = told[place]?.at;
      if (until === undefined || until > now) return { kind: 'wait', ...defined({ until }), next: this };
      const passed = place === from ? late : [...late, ...told.slice(from, place)];
      return ask(told[place], telling(told, place + 1, passed));
    },
  };
}

/**
 * The first whose thread is free, or -1: a process does one thing at a time, in its order. They are in the order of time, so only
 * those are looked at that wait for their thread, and one more.
 */
function firstFree(
  operations: readonly ScriptOperation[],
  from: number,
  free: readonly number[],
  behind: Set<number>,
): number {
  for (let place = from; place < operations.length; place++) {
    const { process } = operations[place] as ScriptOperation;
    if (behind.has(process)) continue;
    if (isAmong(free, process)) return place;
    behind.add(process);
  }
  return -1;
}

function ask(operation: ScriptOperation | undefined, next: Generator): Step {
  const { process, action, input, key, node } = operation as ScriptOperation;
  // Field by field: there are thousands, and a spread costs several times as much.
  const invocation: { -readonly [Field in keyof Invocation]: Invocation[Field] } = { action, input };
  if (key !== undefined) invocation.key = key;
  if (node !== undefined) invocation.node = node;
  return { kind: 'invoke', invocation, thread: process, next };
}

/** By halves: every process of a script has a thread, and there may be thousands. */
function isAmong(ascending: readonly number[], number: number): boolean {
  let [from, to] = [0, ascending.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((ascending[middle] as number) < number) from = middle + 1;
    else to = middle;
  }
  return ascending[from] === number;
}
