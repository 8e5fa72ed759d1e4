// Realistic mutations of histories: swapped outputs, and shifted or shortened operations. Most of them change times,
// because a value that was never written is too easy to detect.
import * as fc from 'fast-check';
import type { Operation } from '../types.ts';

/** Applies up to three mutations to each history. Many results remain linearizable. */
export function mutated<I extends { readonly action: string }, O>(
  histories: fc.Arbitrary<Operation<I, O>[]>,
): fc.Arbitrary<Operation<I, O>[]> {
  const change = fc.record({
    kind: fc.constantFrom('shift', 'shift', 'shorten', 'exchange outputs', 'exchange places'),
    first: fc.nat(),
    second: fc.nat(),
    by: fc.integer({ min: -6, max: 6 }),
  });
  return fc.tuple(histories, fc.array(change, { maxLength: 3 })).map(([operations, changes]) => {
    const changed = [...operations];
    for (const { kind, first, second, by } of changes) {
      const [i, k] = [first % changed.length, second % changed.length];
      const [a, b] = [changed[i] as Operation<I, O>, changed[k] as Operation<I, O>];
      const due = a.return !== undefined;
      if (kind === 'shift')
        changed[i] = { ...a, call: a.call + by, ...(due ? { return: (a.return as number) + by } : {}) };
      else if (kind === 'shorten' && due) changed[i] = { ...a, return: a.call };
      else if (kind === 'exchange outputs' && due && b.return !== undefined && a.input.action === b.input.action) {
        changed[i] = { ...a, output: b.output };
        changed[k] = { ...b, output: a.output };
      } else if (kind === 'exchange places') {
        changed[i] = b;
        changed[k] = a;
      }
    }
    return changed;
  });
}
