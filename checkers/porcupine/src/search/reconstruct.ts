// Reconstructs the linearization that led to a configuration. A configuration stores only the move from its parent, so
// the reads and hidden writes in between are recovered by replaying the path.
import { ints } from '../util/ints.ts';
import type { StateSearch } from './search.ts';
import { BY, LEVEL, PARENT, type Space } from './space.ts';
import { IMPOSSIBLE, next } from './transitions.ts';

/** The operations that are linearized in configuration `id`, in order, as indices into the problem's operations. */
export function reconstructOrder<S, I, O>({ problem, space, found }: StateSearch<S, I, O>, id = found): number[] {
  const { timeline, transitions, classOf, operations } = problem;
  const { levels, target, readers } = timeline;
  const done = ints(operations.length);
  const order: number[] = [];
  // By overwrite: the hidden writes that took effect just before it.
  const hiddenWrites = new Map<number, number[]>();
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
      if (!done[op]) hiddenWrites.set(overwriter, [...(hiddenWrites.get(overwriter) ?? []), op]);
    }
  };
  const ids = path(space, id);
  for (let i = 0; i < ids.length; i++) {
    const node = (ids[i] as number) * space.stride;
    const by = space.words[node + BY] as number;
    if (by >= 0) take(by, next(transitions, state, classOf[by] as number));
    settle(space.words[node + LEVEL] as number);
  }
  return hiddenWrites.size === 0 ? order : order.flatMap((op) => [...(hiddenWrites.get(op) ?? []), op]);
}

/** The configurations from the initial one to `id`. */
function path({ words, stride }: Space, id: number): number[] {
  const ids: number[] = [];
  for (let node = id; node >= 0; node = words[node * stride + PARENT] as number) ids.push(node);
  return ids.reverse();
}
