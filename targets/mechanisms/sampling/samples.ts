/** Ways to keep a few of many events, so that the few speak for all. */
import type { Random } from '../../../harness/core/util/random.ts';
import { hashNumber } from '../parts/hash.ts';

export interface Event {
  readonly id: number;
  readonly isError: boolean;
}

export interface Sample {
  add(event: Event): void;
  readonly kept: readonly Event[];
}

export const methods = ['reservoir', 'hash', 'modulo', 'first'] as const;
export type Method = (typeof methods)[number];

/** Every event has the same chance to be among the `size` that are kept, however many come (algorithm R; Vitter, 1985). */
function reservoir(size: number, random: Random): Sample {
  const kept: Event[] = [];
  let seen = 0;
  return {
    kept,
    add(event) {
      seen++;
      const place = seen <= size ? seen - 1 : random.int(0, seen - 1);
      if (place < size) kept[place] = event;
    },
  };
}

function those(isKept: (event: Event, kept: readonly Event[]) => boolean): Sample {
  const kept: Event[] = [];
  return {
    kept,
    add(event) {
      if (isKept(event, kept)) kept.push(event);
    },
  };
}

export interface SampleOptions {
  readonly method: Method;
  /** Events that a reservoir keeps, and so does whoever keeps the first. */
  readonly size: number;
  /** One event of so many is kept by its id. */
  readonly oneOf: number;
}

export const createSample = ({ method, size, oneOf }: SampleOptions, random: Random): Sample =>
  ({
    reservoir: () => reservoir(size, random),
    hash: () => those(({ id }) => hashNumber(id) < 2 ** 32 / oneOf),
    modulo: () => those(({ id }) => id % oneOf === 0),
    first: () => those((_, kept) => kept.length < size),
  })[method]();
