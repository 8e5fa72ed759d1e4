/** What clients have heard before, so that they can lie plausibly (`sabotage.ts`). */

import type { Invocation, Json, Nanos } from '../core/model/types.ts';
import type { Random } from '../core/util/random.ts';

export interface Asked {
  readonly invocation: Invocation;
  readonly output: Json;
}

export interface Memory {
  answered(asked: Asked): void;
  /** Another answer to the same question, from longer ago than the one before; undefined where there is none. */
  olderThan(asked: Asked, random: Random): Json | undefined;
  acknowledged(asked: Asked, took: Nanos): void;
  /** How the system would say that it has done this, and how long that takes; undefined where only the system knows. */
  usualAnswer(invocation: Invocation): { readonly output: Json; readonly took: Nanos } | undefined;
}

type Answers = Map<string, { readonly text: string; readonly output: Json }[]>;

const textOf = (value: unknown): string => JSON.stringify(value) ?? '';

export function createMemory(): Memory {
  /** By question, each answer once, in the order in which they came first. */
  const answers: Answers = new Map();
  /** By action: what each acknowledgement says, or that it says the input again. */
  const acknowledgements = new Map<string, { readonly says: string; readonly output: Json; readonly took: Nanos }>();

  const remember = (question: string, output: Json): void => {
    const known = answers.get(question) ?? [];
    answers.set(question, known);
    const text = textOf(output);
    if (!known.some((answer) => answer.text === text)) known.push({ text, output });
  };
  const older = (question: string, output: Json, random: Random): Json | undefined => {
    const known = answers.get(question) ?? [];
    const text = textOf(output);
    const place = known.findIndex((answer) => answer.text === text);
    // The one before it may have been right until a moment ago.
    const old = known.slice(0, Math.max(0, (place < 0 ? known.length : place) - 1));
    return old.length === 0 ? undefined : random.pick(old).output;
  };

  return {
    answered({ invocation, output }) {
      if (!isTransaction(invocation, output)) return remember(questionOf(invocation), output);
      for (const [, key, value] of output) remember(textOf(key), value);
    },
    olderThan({ invocation, output }, random) {
      if (!isTransaction(invocation, output)) return older(questionOf(invocation), output, random);
      const steps = output.map(
        ([verb, key, value]) => [verb, key, older(textOf(key), value, random) ?? value] as const,
      );
      return textOf(steps) === textOf(output) ? undefined : steps;
    },
    acknowledged({ invocation: { action, input }, output }, took) {
      const says = textOf(output) === textOf(input) ? 'the input' : textOf(output);
      acknowledgements.set(action, { says, output, took });
    },
    usualAnswer({ action, input }) {
      const known = acknowledgements.get(action);
      if (known === undefined) return undefined;
      if (known.says === 'the input') return { output: input, took: known.took };
      const isPlain = known.output === null || known.output === true;
      return isPlain ? { output: known.output, took: known.took } : undefined;
    },
  };
}

const questionOf = ({ action, key, input }: Invocation): string => textOf([action, key, input]);

type Step = readonly [verb: Json, key: Json, value: Json];

const isTransaction = ({ action }: Invocation, output: Json): output is readonly Step[] =>
  action === 'txn' && Array.isArray(output) && output.every((step) => Array.isArray(step) && step.length === 3);
