/** Lets a few pieces of work run at a time, in the order of their ranks. */

export interface Turns {
  /** Runs `work` when a place is free and nothing with a lower rank waits. Equal ranks run in the order of their calls. */
  take<T>(rank: number, work: () => Promise<T>): Promise<T>;
  /** Returns undefined without running `work` as soon as `isNeeded` is false, which is asked whenever other work ends. */
  take<T>(rank: number, work: () => Promise<T>, isNeeded: () => boolean): Promise<T | undefined>;
}

interface Waiting {
  readonly rank: number;
  isNeeded(): boolean;
  resume(hasTurn: boolean): void;
}

export function createTurns(places: number): Turns {
  const queue = new Set<Waiting>();
  let free = places;
  const advance = (): void => {
    const resume = (waiting: Waiting, hasTurn: boolean): void => {
      queue.delete(waiting);
      waiting.resume(hasTurn);
    };
    const dropped = [...queue].filter(({ isNeeded }) => !isNeeded());
    for (const waiting of dropped) resume(waiting, false);
    const next = dropped.length > 0 ? [] : [...queue].sort((a, b) => a.rank - b.rank).slice(0, free);
    free -= next.length;
    for (const waiting of next) resume(waiting, true);
    if (dropped.length > 0) advanceSoon();
  };
  /** Deferred, so that a caller that has just been resumed can queue its next work, which may have a lower rank. */
  const advanceSoon = (): void => void setImmediate(advance);

  async function take<T>(rank: number, work: () => Promise<T>, isNeeded = () => true): Promise<T | undefined> {
    advanceSoon();
    if (!(await new Promise<boolean>((resume) => queue.add({ rank, isNeeded, resume })))) return undefined;
    try {
      return await work();
    } finally {
      free++;
      advanceSoon();
    }
  }
  return { take };
}
