/** The run that is recorded. The same seed gives the same operations, so that it can be repeated up to any step. */

import { truncate } from '../core/measure/format.ts';
import type { Interval } from '../core/measure/phases.ts';
import { seconds } from '../core/model/define.ts';
import { hookFault } from '../core/model/steps.ts';
import type { History, Invocation } from '../core/model/types.ts';
import { asserted } from '../core/util/asserted.ts';
import type { Random } from '../core/util/random.ts';
import type { Store } from '../service/contracts/store.ts';
import type { Failure, Session } from './session.ts';

/** The sizes of the values, in bytes. A large one lies on several pages. */
const sizes = {
  add: [10, 300],
  'add-large': [3000, 9000],
  'add-huge': [36_000, 39_000],
  'add-many': [1500, 5000],
} as const;

export type Move =
  keyof typeof sizes | 'first-start' | 'start' | 'stop' | 'look' | 'read-all' | 'remove' | 'compact' | 'wait';

/** A move as it was played. One that has not ended lasts for ever. */
export interface PlayedMove extends Interval {
  readonly move: Move;
}

/** The moves before the first change. */
export const firstStart: readonly Move[] = ['first-start', 'look'];

export const isWrite = (move: Move): boolean => move in sizes || move === 'remove';

const few: readonly Move[] = ['add', 'add-large', 'add'];
const churn: readonly Move[] = [...few, 'remove', 'add-many', 'add'];
const emptying: readonly Move[] = Array(8).fill('remove');
const allMoves: readonly (readonly Move[])[] = [
  [...firstStart, ...churn, ...churn, 'wait', 'compact', ...few, 'stop'],
  ['start', 'look', ...churn, 'add-huge', ...churn, 'compact', ...few, 'wait'],
  ['start', 'look', 'add', ...emptying, 'compact', ...few],
];
const longestPause = seconds(10);

export function scriptOf({ remove, compact, savesWithin }: Store): Move[] {
  const optional: Partial<Record<Move, unknown>> = { remove, compact, wait: savesWithin };
  return allMoves.flat().filter((move) => !(move in optional) || optional[move] !== undefined);
}

export class Player {
  readonly session: Session;
  readonly steps: PlayedMove[] = [];
  readonly #usedNumbers = new Set<number>();

  constructor(session: Session) {
    this.session = session;
  }

  /** Stops at the first move that fails. */
  async play(moves: readonly Move[]): Promise<Failure | undefined> {
    const { session, steps } = this;
    for (const move of moves) {
      if (session.isAbandoned) return undefined;
      const failure = await session.attempt(async () => {
        const step = { move, from: session.now(), to: Number.POSITIVE_INFINITY };
        steps.push(step);
        await this.#perform(move);
        step.to = session.now();
      });
      if (failure !== undefined) return failure;
    }
    return undefined;
  }

  async #perform(move: Move): Promise<unknown> {
    const { session } = this;
    const { store, node, controls } = session.run;
    const random = controls.random.split(`step ${this.steps.length}`);
    const clientFor = (range: readonly [number, number]) => session.clientWith(random, () => this.#draw(random, range));
    switch (move) {
      case 'first-start':
        await session.start();
        return node.setUp();
      case 'start':
        return session.restart();
      case 'stop':
        // A store need not handle the signal, so no more is expected of it than after a kill.
        session.beginOutage({ nemesis: 'kill', what: 'the stop signal' });
        return node.stop();
      case 'wait':
        return controls.sleep(
          Math.min(longestPause, 1.5 * asserted(store.savesWithin, 'only a store that saves later waits')),
        );
      case 'look':
      case 'remove':
      case 'compact':
        return store[move]?.(clientFor(sizes.add));
      case 'read-all':
        return store.readAll(clientFor(sizes.add));
      case 'add-many':
        return (store.addMany ?? store.add)(clientFor(sizes[move]));
      default:
        return store.add(clientFor(sizes[move]));
    }
  }

  /** An even number. The odd ones are left for the check that follows a crash. */
  #draw(random: Random, [min, max]: readonly [number, number]): number {
    const highest = Math.min(max, this.session.run.maxSize);
    const lowest = min < highest ? min : highest / 2;
    let number = 2 * random.int(lowest / 2, highest / 2);
    while (this.#usedNumbers.has(number)) number += 2;
    this.#usedNumbers.add(number);
    return number;
  }
}

/** The first operation or hook of a step, or else its move. */
export function invocationOf({ operations, faults }: History, { move, from, to }: PlayedMove): Invocation {
  const hook = faults.find((fault) => fault.nemesis === hookFault && from <= fault.from && fault.from < to);
  if (hook !== undefined) return { action: String(hook.options.action), input: hook.options.input ?? null };
  return operations.find(({ calledAt }) => from <= calledAt && calledAt < to) ?? { action: move, input: null };
}

export function describeStep(history: History, step: PlayedMove): string {
  const { action, key, input } = invocationOf(history, step);
  return truncate([action, key ?? [], input === null ? [] : JSON.stringify(input)].flat().join(' '), 28);
}
