/** Remembers earlier responses, so that sabotaged clients can return plausible ones (`sabotage.ts`). */

import type { Invocation, Json, Nanos } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';

export interface Exchange {
  readonly invocation: Invocation;
  readonly output: Json;
}

export interface Memory {
  recordRead(exchange: Exchange): void;
  /** An earlier result of the same read, at least two versions old. Undefined if there is none. */
  olderThan(exchange: Exchange, random: Random): Json | undefined;
  recordWrite(exchange: Exchange, latency: Nanos): void;
  /**
   * The usual acknowledgement of this write and its latency. Undefined if the result cannot be predicted.
   *
   * @param anyResult use the result of an earlier write, such as the ID of another order, if there is no better one
   */
  predictAcknowledgement(
    invocation: Invocation,
    anyResult?: boolean,
  ): { readonly output: Json; readonly latency: Nanos } | undefined;
}

type Answers = Map<string, { readonly text: string; readonly output: Json }[]>;

const textOf = (value: unknown): string => JSON.stringify(value) ?? '';

export function createMemory(): Memory {
  /** The distinct results of each read, in order of first appearance. */
  const answers: Answers = new Map();
  /** The last acknowledgement of each action, and whether it echoed the input. */
  const acknowledgements = new Map<
    string,
    { readonly echoesInput: boolean; readonly output: Json; readonly latency: Nanos }
  >();

  const remember = (request: string, output: Json): void => {
    const known = answers.get(request) ?? [];
    answers.set(request, known);
    const text = textOf(output);
    if (!known.some((answer) => answer.text === text)) known.push({ text, output });
  };
  const older = (request: string, output: Json, random: Random): Json | undefined => {
    const known = answers.get(request) ?? [];
    const text = textOf(output);
    const index = known.findIndex((answer) => answer.text === text);
    // Skip the previous version: a concurrent read may legally return it.
    const old = known.slice(0, Math.max(0, (index < 0 ? known.length : index) - 1));
    return old.length === 0 ? undefined : random.pick(old).output;
  };

  return {
    recordRead({ invocation, output }) {
      if (!isTransaction(invocation, output)) return remember(requestKey(invocation), output);
      for (const [, key, value] of output) remember(textOf(key), value);
    },
    olderThan({ invocation, output }, random) {
      if (!isTransaction(invocation, output)) return older(requestKey(invocation), output, random);
      const steps = output.map(
        ([verb, key, value]) => [verb, key, older(textOf(key), value, random) ?? value] as const,
      );
      return textOf(steps) === textOf(output) ? undefined : steps;
    },
    recordWrite({ invocation: { action, input }, output }, latency) {
      const echoesInput = textOf(output) === textOf(input);
      acknowledgements.set(action, { echoesInput, output, latency });
    },
    predictAcknowledgement({ action, input }, anyResult = false) {
      const known = acknowledgements.get(action);
      if (known === undefined) return undefined;
      if (known.echoesInput) return { output: input, latency: known.latency };
      const isPlain = known.output === null || known.output === true;
      return isPlain || anyResult ? { output: known.output, latency: known.latency } : undefined;
    },
  };
}

const requestKey = ({ action, key, input }: Invocation): string => textOf([action, key, input]);

type MicroOperation = readonly [verb: Json, key: Json, value: Json];

const isTransaction = ({ action }: Invocation, output: Json): output is readonly MicroOperation[] =>
  action === 'txn' && Array.isArray(output) && output.every((step) => Array.isArray(step) && step.length === 3);
