/**
 * A queue that runs one task at a time.
 *
 * Urgent tasks go first. Heals are urgent: if faults arrive faster than they can be verified, they would otherwise
 * outlast their duration and pile up.
 */
type Work = () => Promise<unknown>;

export interface Lane {
  /** Resolves when the task has finished. The failure of another task does not affect it. */
  add(work: Work, urgent?: boolean): Promise<void>;
}

export function createLane(): Lane {
  const urgent: Work[] = [];
  const normal: Work[] = [];
  let busy = false;
  const drain = async (): Promise<void> => {
    if (busy) return;
    busy = true;
    for (let work = urgent.shift() ?? normal.shift(); work; work = urgent.shift() ?? normal.shift()) await work();
    busy = false;
  };
  return {
    add: (work, isUrgent = false) =>
      new Promise((resolve, reject) => {
        (isUrgent ? urgent : normal).push(() => work().then(() => resolve(), reject));
        void drain();
      }),
  };
}
