// From a configuration back to the order of operations that led to it. A configuration remembers only the operation that
// made it from its parent: the reads taken along on the way are found again by walking the same way once more.
import { ints } from './ints.ts';
import type { Search } from './search.ts';
import { BY, LEVEL, PARENT, type Space } from './space.ts';
import { IMPOSSIBLE, next } from './transitions.ts';

/** The operations (this problem's own numbers) that took effect in configuration `id`, in order. */
export function retrace<S, I, O>({ problem, space, found }: Search<S, I, O>, id = found): number[] {
  const { timeline, transitions, classOf, operations } = problem;
  const { levels, target, readers } = timeline;
  const done = ints(operations.length);
  const order: number[] = [];
  // By operation that overwrites: what took effect unnoticed, just before it.
  const unnoticed = new Map<number, number[]>();
  let overwriter = -1;
  let level = 0;
  let state = 0;
  const take = (op: number, after: number): void => {
    done[op] = 1;
    state = after;
    if (transitions.classes[classOf[op] as number]?.overwrites) overwriter = op;
    order.push(op);
  };
  const settle = (end: number): void => {
    for (; level < levels; level++) {
      for (let i = readers.from[level] as number; i < (readers.from[level + 1] as number); i++) {
        const op = readers.items[i] as number;
        if (!done[op] && next(transitions, state, classOf[op] as number) !== IMPOSSIBLE) take(op, state);
      }
      if (level === end) return;
      const op = target[level] as number;
      if (!done[op]) unnoticed.set(overwriter, [...(unnoticed.get(overwriter) ?? []), op]);
    }
  };
  const ids = path(space, id);
  for (let i = 0; i < ids.length; i++) {
    const node = (ids[i] as number) * space.stride;
    const by = space.words[node + BY] as number;
    if (by >= 0) take(by, next(transitions, state, classOf[by] as number));
    settle(space.words[node + LEVEL] as number);
  }
  return unnoticed.size === 0 ? order : order.flatMap((op) => [...(unnoticed.get(op) ?? []), op]);
}

/** The configurations from the first to this one. */
function path({ words, stride }: Space, id: number): number[] {
  const ids: number[] = [];
  for (let node = id; node >= 0; node = words[node * stride + PARENT] as number) ids.push(node);
  return ids.reverse();
}
