// Generates histories like `histories`, but a hundred times faster: inputs and wrong outputs are sampled once, and a
// seed identifies each history. Long histories sample without replacement, because repeated values would bypass the
// fast paths that they are meant to test.
import * as fc from 'fast-check';
import type { Operation } from '../types.ts';
import { build, type Kind, type Plan } from './histories.ts';

export interface Source<I, O> {
  /** Up to eight operations, many of them lost, unobserved, wrong or shifted. */
  small(seed: number): Operation<I, O>[];
  /** From 10 to about 400 operations, mostly correct and with mostly unique values. */
  large(seed: number): Operation<I, O>[];
}

export type Random = (below: number) => number;

const DRAWN = 2048;

export async function makeSource<S, I, O>(kind: Kind<S, I, O>): Promise<Source<I, O>> {
  const inputs = await fc.sample(kind.input, { numRuns: DRAWN, seed: 1 });
  const wrongOutputs = await fc.sample(kind.wrongOutput, { numRuns: DRAWN, seed: 2 });

  return {
    small(seed) {
      const random = seeded(seed);
      const fates = ['right', 'right', 'right', 'right', 'lie', 'lost', 'lost without effect', 'unseen'];
      const plans = many(1 + random(8), () => plan(random, inputs[random(DRAWN)] as I, fates[random(8)] as string));
      const history = build(kind, plans);
      for (let changes = random(4) - 1; changes > 0 && history.length > 0; changes--) change(history, random);
      return history;
    },
    large(seed) {
      const random = seeded(seed);
      const size = 10 + random(random(2) === 0 ? 40 : 400);
      const first = random(DRAWN);
      const isMostlyCorrect = random(2) === 0;
      const fate = (): string => {
        const roll = random(isMostlyCorrect ? 60 * size : 60);
        return roll === 0 ? 'lost' : roll === 1 ? 'lost without effect' : roll === 2 ? 'unseen' : 'right';
      };
      const history = build(
        kind,
        Array.from({ length: size }, (_, i) => plan(random, inputs[(first + i) % DRAWN] as I, fate())),
      );
      for (let changes = random(3); changes > 0 && history.length > 0; changes--) change(history, random);
      return history;
    },
  };

  function plan(random: Random, input: I, fate: string): Plan<I, O> {
    const [process, wait, before, after] = [random(4), random(4), random(5), random(5)];
    return {
      input,
      process,
      wait,
      before,
      after,
      fate,
      wrongOutput: fate === 'lie' ? wrongOutputs[random(DRAWN)] : undefined,
    };
  }
}

/** Applies one mutation, usually to the times, because an invented value is too easy to detect. */
function change<I, O>(history: Operation<I, O>[], random: Random): void {
  const [i, k] = [random(history.length), random(history.length)];
  const [operation, other] = [history[i] as Operation<I, O>, history[k] as Operation<I, O>];
  const by = random(13) - 6;
  const what = random(8);
  if (what < 2)
    history[i] = {
      ...operation,
      call: operation.call + by,
      ...(operation.return === undefined ? {} : { return: operation.return + by }),
    };
  else if (what === 2 && operation.return !== undefined) history[i] = { ...operation, return: operation.call };
  else if (what === 3 && operation.return !== undefined) history[i] = { ...operation, call: operation.return };
  else if (what === 4) history.splice(i, 1);
  else if (what === 5) history.push({ ...operation, process: 9 });
  else if (operation.return !== undefined && other.return !== undefined && actionOf(operation) === actionOf(other)) {
    history[i] = { ...operation, output: other.output };
    history[k] = { ...other, output: operation.output };
  }
}

function actionOf({ input }: Operation): unknown {
  return (input as { readonly action?: unknown }).action;
}

function many<T>(count: number, make: () => T): T[] {
  return Array.from({ length: count }, make);
}

/** The Mulberry32 random number generator. */
export function seeded(seed: number): Random {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return (below) => {
    state = (state + 0x6d2b79f5) | 0;
    let bits = Math.imul(state ^ (state >>> 15), 1 | state);
    bits = (bits + Math.imul(bits ^ (bits >>> 7), 61 | bits)) ^ bits;
    return Math.floor((((bits ^ (bits >>> 14)) >>> 0) / 4294967296) * below);
  };
}
