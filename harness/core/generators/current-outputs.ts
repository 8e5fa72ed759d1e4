/**
 * A scripted step of a flow carries the outputs of the run that it was taken from, such as the ID of a cart. In a shorter run those
 * name something else, so each step gets the outputs that its earlier steps return in this run.
 */

import { stepInputOf, stepNameOf } from '../model/flow-step.ts';
import type { Invocation, JsonObject } from '../model/types.ts';
import type { Generator, Step } from './generator.ts';

/** A step waits for its earlier steps, and is left out if one of them was removed or not accepted. */
export function withCurrentOutputs(
  script: Generator,
  outputs: ReadonlyMap<string | undefined, JsonObject> = new Map(),
  open: readonly Invocation[] = [],
): Generator {
  return {
    next(context): Step {
      for (let rest = script; ;) {
        const step = rest.next(context);
        if (step.kind === 'done') return step;
        const carried = step.kind === 'invoke' ? stepInputOf(step.invocation) : undefined;
        if (step.kind === 'wait' || !carried) return { ...step, next: withCurrentOutputs(step.next, outputs, open) };
        const known = outputs.get(step.invocation.key) ?? {};
        const needed = Object.keys(carried.outputs);
        if (needed.every((name) => Object.hasOwn(known, name))) {
          const current = Object.fromEntries(needed.map((name) => [name, known[name] ?? null]));
          const invocation = { ...step.invocation, input: { ...carried, outputs: current } };
          return { ...step, invocation, next: withCurrentOutputs(step.next, outputs, [...open, invocation]) };
        }
        if (open.some(({ key }) => key === step.invocation.key))
          return { kind: 'wait', next: withCurrentOutputs(rest, outputs, open) };
        rest = step.next;
      }
    },
    update({ invocation, completion }) {
      if (!open.includes(invocation)) return this;
      const { action, key } = invocation;
      const stillOpen = open.filter((other) => other !== invocation);
      if (completion.type !== 'ok') return withCurrentOutputs(script, outputs, stillOpen);
      const known = { [stepNameOf(action)]: completion.output, ...outputs.get(key) };
      return withCurrentOutputs(script, new Map(outputs).set(key, known), stillOpen);
    },
  };
}
