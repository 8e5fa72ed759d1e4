/**
 * The switch between the mutants of a build, and the counter of which of them a run came by. The instrumented code asks it at every
 * place that has mutants, so it does as little as it can.
 */

/** Where the build looks for it: a build is evaluated on its own and imports nothing of ours. */
export const switchName = 'pitchpole mutants';

/** Thrown in the middle of node code that would go on for ever. */
export const endless = 'this mutant was asked for too often: it goes on for ever';

export interface MutantSwitch {
  /** The id of the mutant that is there; -1 for none. */
  readonly active: number;
  /** Its place is come by. */
  hit(): true;
  /** A place is come by. It is named by the ids of its mutants, with commas between them. */
  cover(place: string): void;
  /** The same, where what each mutant would give is held against `value`. */
  compare<T>(place: string, instead: (id: string) => unknown, value: T): T;
  /** Only this mutant is there from now on; undefined for none. */
  choose(id: string | undefined): void;
  /** Counts from here on, and tells whether it came by more often than any run that ends. */
  restart(): void;
  readonly isEndless: () => boolean;
  /** From now on each place that is come by is told; undefined ends that. */
  listen(reached: ((place: string) => void) | undefined): void;
  /** The mutants that would have given the same each time, since `listen`. */
  inert(): string[];
}

/** A run of seconds comes by a place some thousand times. */
const most = 2_000_000;

export const idsAt = (place: string): string[] => place.split(',');

export function createSwitch(): MutantSwitch {
  let hits = 0;
  let listener: ((place: string) => void) | undefined;
  const inert = new Map<string, Set<string>>();
  const mutants = {
    active: -1,
    hit() {
      if (++hits > most) throw new Error(endless);
      return true;
    },
    cover: (place) => listener?.(place),
    compare(place, instead, value) {
      listener?.(place);
      let ids = inert.get(place);
      if (ids === undefined) {
        ids = new Set(idsAt(place));
        inert.set(place, ids);
      }
      if (ids.size > 0) for (const id of ids) if (!gives(instead, id, value)) ids.delete(id);
      return value;
    },
    choose(id): void {
      mutants.active = Number(id ?? -1);
      hits = 0;
    },
    restart() {
      hits = 0;
    },
    isEndless: () => hits > most,
    listen(reached) {
      listener = reached;
      inert.clear();
    },
    inert: () => [...inert.values()].flatMap((ids) => [...ids]),
  } satisfies MutantSwitch;
  return mutants;
}

function gives(instead: (id: string) => unknown, id: string, value: unknown): boolean {
  try {
    return Object.is(instead(id), value);
  } catch {
    return false;
  }
}
