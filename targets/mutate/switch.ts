/**
 * Selects the active mutant of a build and records coverage. Instrumented code calls it at every mutation site, so it must
 * be fast.
 */

/** The key of the global symbol that holds the switch. A build is evaluated in isolation and cannot import it. */
export const switchName = 'pitchpole mutants';

/** The message of the error that interrupts an infinite loop in node code. */
export const endless = 'the mutant exceeded its execution limit (infinite loop)';

export interface MutantSwitch {
  /** The ID of the active mutant, or -1. */
  readonly active: number;
  /** Counts one execution of the active mutant. */
  hit(): true;
  /** Records that a site was executed. A site is named by the comma-separated IDs of its mutants. */
  cover(site: string): void;
  /** Like `cover`, and compares the value of each mutant with the original `value`. */
  compare<T>(site: string, mutatedValue: (id: string) => unknown, value: T): T;
  /** Activates a mutant, or none if `id` is undefined. */
  choose(id: string | undefined): void;
  /** Resets the execution count for a new run. */
  restart(): void;
  /** Whether the active mutant has exceeded the execution limit. */
  readonly isEndless: () => boolean;
  /** Sets or removes the listener that is called for each executed site. */
  listen(onCover: ((site: string) => void) | undefined): void;
  /** The mutants that have always given the original value since the last `listen`. */
  inert(): string[];
}

/** A run of a few seconds executes a site thousands of times. */
const maxHits = 2_000_000;

export const idsAt = (site: string): string[] => site.split(',');

export function createSwitch(): MutantSwitch {
  let hits = 0;
  let listener: ((site: string) => void) | undefined;
  const inert = new Map<string, Set<string>>();
  const mutants = {
    active: -1,
    hit() {
      if (++hits > maxHits) throw new Error(endless);
      return true;
    },
    cover: (site) => listener?.(site),
    compare(site, mutatedValue, value) {
      listener?.(site);
      let ids = inert.get(site);
      if (ids === undefined) {
        ids = new Set(idsAt(site));
        inert.set(site, ids);
      }
      if (ids.size > 0) for (const id of ids) if (!gives(mutatedValue, id, value)) ids.delete(id);
      return value;
    },
    choose(id): void {
      mutants.active = Number(id ?? -1);
      hits = 0;
    },
    restart() {
      hits = 0;
    },
    isEndless: () => hits > maxHits,
    listen(onCover) {
      listener = onCover;
      inert.clear();
    },
    inert: () => [...inert.values()].flatMap((ids) => [...ids]),
  } satisfies MutantSwitch;
  return mutants;
}

function gives(mutatedValue: (id: string) => unknown, id: string, value: unknown): boolean {
  try {
    return Object.is(mutatedValue(id), value);
  } catch {
    return false;
  }
}
