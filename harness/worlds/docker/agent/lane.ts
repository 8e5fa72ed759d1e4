/**
 * A queue that runs one task at a time, except that consecutive tasks with different subjects run together.
 *
 * Urgent tasks go first. Heals are urgent: if faults arrive faster than they can be verified, they would otherwise
 * outlast their duration and pile up.
 */

export interface Lane {
  /** Resolves when the task has finished. The failure of another task does not affect it. */
  add<Result>(work: () => Promise<Result>, urgent?: boolean, subject?: string): Promise<Result>;
}

interface Task {
  readonly run: () => Promise<void>;
  readonly subject: string | undefined;
}

export function createLane(): Lane {
  const urgent: Task[] = [];
  const normal: Task[] = [];
  const running = new Set<Task>();
  const startNext = (): void => {
    const queue = urgent.length > 0 ? urgent : normal;
    const [task] = queue;
    if (task === undefined || [...running].some((other) => conflict(task, other))) return;
    queue.shift();
    running.add(task);
    void task.run().then(() => {
      running.delete(task);
      startNext();
    });
    startNext();
  };
  return {
    add: (work, isUrgent = false, subject = undefined) =>
      new Promise((resolve, reject) => {
        (isUrgent ? urgent : normal).push({ subject, run: () => work().then(resolve, reject) });
        startNext();
      }),
  };
}

const conflict = (one: Task, other: Task): boolean =>
  one.subject === undefined || other.subject === undefined || one.subject === other.subject;
