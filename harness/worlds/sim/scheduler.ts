/**
 * Virtual time: a binary heap ordered by time and then by sequence number. Events scheduled for the same time run in
 * the order in which they were scheduled, so a run depends only on its seed.
 *
 * A library heap such as flatqueue has a single numeric priority, and a time in nanoseconds leaves too few of a
 * double's 53 bits for the sequence number. Keys are stored in typed arrays, and an event is a function plus its
 * argument, so scheduling a message allocates no closure.
 */
import type { Nanos } from '../../core/model/types.ts';

export interface Scheduler {
  /** The current time. Only `step` advances it. */
  readonly now: Nanos;
  /** Runs `action(subject)` at `time`, or at the current time if `time` is in the past. */
  at<T>(time: Nanos, action: (subject: T) => void, subject: T): void;
  /** Advances to the earliest entry and runs it. Returns false if nothing is scheduled. */
  step(): boolean;
  /** The number of pending entries, for tests and benchmarks. */
  size(): number;
}

export function createScheduler(): Scheduler {
  let capacity = 256;
  let times = new Float64Array(capacity);
  let sequences = new Float64Array(capacity);
  /** Indexes into `actions` and `subjects`, which do not move when keys are sifted. */
  let slots = new Int32Array(capacity);
  let free = new Int32Array(capacity);
  for (let i = 0; i < capacity; i++) free[i] = i;
  const actions: (((subject: never) => void) | undefined)[] = [];
  const subjects: unknown[] = [];
  let size = 0;
  let sequence = 0;

  const grow = (): void => {
    const copyInto = <T extends Float64Array | Int32Array>(from: T, to: T): T => {
      to.set(from);
      return to;
    };
    const doubled = capacity * 2;
    times = copyInto(times, new Float64Array(doubled));
    sequences = copyInto(sequences, new Float64Array(doubled));
    slots = copyInto(slots, new Int32Array(doubled));
    free = copyInto(free, new Int32Array(doubled));
    for (let i = capacity; i < doubled; i++) free[i] = i;
    capacity = doubled;
  };

  /** Inserts the keys at index `from`, moving later parents down. */
  const siftUp = (from: number, time: number, order: number, slot: number): void => {
    let hole = from;
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      const above = times[parent] as number;
      if (above < time || (above === time && (sequences[parent] as number) < order)) break;
      times[hole] = above;
      sequences[hole] = sequences[parent] as number;
      slots[hole] = slots[parent] as number;
      hole = parent;
    }
    times[hole] = time;
    sequences[hole] = order;
    slots[hole] = slot;
  };

  /** Inserts the keys at the root, moving earlier children up. */
  const siftDown = (time: number, order: number, slot: number): void => {
    let hole = 0;
    for (;;) {
      let child = 2 * hole + 1;
      if (child >= size) break;
      let earliest = times[child] as number;
      const right = child + 1;
      if (right < size) {
        const other = times[right] as number;
        if (other < earliest || (other === earliest && (sequences[right] as number) < (sequences[child] as number))) {
          child = right;
          earliest = other;
        }
      }
      if (time < earliest || (time === earliest && order < (sequences[child] as number))) break;
      times[hole] = earliest;
      sequences[hole] = sequences[child] as number;
      slots[hole] = slots[child] as number;
      hole = child;
    }
    times[hole] = time;
    sequences[hole] = order;
    slots[hole] = slot;
  };

  const scheduler = {
    now: 0,
    at<T>(time: Nanos, action: (subject: T) => void, subject: T): void {
      if (size === capacity) grow();
      const slot = free[size] as number;
      actions[slot] = action;
      subjects[slot] = subject;
      siftUp(size++, time > scheduler.now ? time : scheduler.now, sequence++, slot);
    },
    step(): boolean {
      if (size === 0) return false;
      const slot = slots[0] as number;
      scheduler.now = times[0] as number;
      size--;
      if (size > 0) siftDown(times[size] as number, sequences[size] as number, slots[size] as number);
      free[size] = slot;
      const action = actions[slot] as (subject: unknown) => void;
      const subject = subjects[slot];
      actions[slot] = undefined;
      subjects[slot] = undefined;
      action(subject);
      return true;
    },
    size: () => size,
  };
  return scheduler;
}

/**
 * A movable deadline that uses a single heap entry. An entry that comes due too early is rescheduled, so frequent moves
 * (an election timer moves on every heartbeat) leave no cancelled entries behind.
 */
export interface Alarm {
  set(deadline: Nanos): void;
  cancel(): void;
  /** Whether a deadline is set. */
  armed(): boolean;
}

/** @param idle Called when the alarm has neither a deadline nor a heap entry, and can be discarded. */
export function createAlarm(scheduler: Scheduler, fire: () => void, idle?: () => void): Alarm {
  let deadline = Number.POSITIVE_INFINITY;
  /** The time of the live heap entry. Entries at any other time are stale. */
  let entry = Number.POSITIVE_INFINITY;
  const wake = (): void => {
    if (entry !== scheduler.now) return;
    entry = Number.POSITIVE_INFINITY;
    if (deadline <= scheduler.now) {
      deadline = Number.POSITIVE_INFINITY;
      fire();
    }
    arm();
    if (entry === Number.POSITIVE_INFINITY) idle?.();
  };
  const arm = (): void => {
    if (deadline >= entry) return;
    entry = deadline;
    scheduler.at(entry, wake, undefined);
  };
  return {
    set(time) {
      deadline = Math.max(time, scheduler.now);
      arm();
    },
    cancel() {
      deadline = Number.POSITIVE_INFINITY;
    },
    armed: () => deadline !== Number.POSITIVE_INFINITY,
  };
}
