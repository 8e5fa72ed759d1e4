/**
 * The simulated `Environment` of one process, the counterpart of `docker/entry.ts`. Timers, syncs and replies that
 * outlive their process have no effect.
 */
import type { Recorder } from '../../core/history/history.ts';
import type { Environment } from '../../core/model/node.ts';
import type { Json, Nanos, NodeId } from '../../core/model/types.ts';
import type { SimClock } from './clock.ts';
import { createDiskAccess, type DiskAccessParts } from './disk/disk-access.ts';
import { checksumJson, checksumText, eventCode, type Fingerprint } from './fingerprint.ts';
import { outside } from './guard.ts';
import type { Host } from './host.ts';
import { type Alarm, createAlarm } from './scheduler.ts';
import { copyJson } from './seal.ts';
import { afterStall, isAhead, type Stalls } from './stalls.ts';

export interface EnvironmentParts extends DiskAccessParts {
  readonly id: NodeId;
  readonly index: number;
  readonly nodes: readonly NodeId[];
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly fingerprint: Fingerprint;
  readonly recorder: Recorder;
  readonly clock: SimClock;
  seal(body: Json): number;
  send(from: number, to: NodeId, body: Json): void;
  mark(name: string): void;
  readonly dispatch: Host['dispatch'];
  readonly stalls: Stalls | undefined;
  /** Stalls the process for `length` nanoseconds. Called from inside a handler. */
  stall(length: Nanos): void;
}

interface Timer {
  handler: () => unknown;
  readonly alarm: Alarm;
  /** The timer has fired, but its handler has not run yet. Setting or cancelling the timer clears this. */
  pending: boolean;
}

export function createEnvironment(parts: EnvironmentParts): Environment {
  const { id, index, nodes, roles, scheduler, fingerprint, recorder, clock, random, process, seal, send, dispatch } =
    parts;
  const { metrics } = process;
  const write = (name: string, data: Json): void => {
    fingerprint.fold(eventCode.note, scheduler.now, index, checksumText(name), checksumJson(data));
    recorder.event({ at: scheduler.now, node: id, kind: 'note', name, data: copyJson(data) });
  };
  return {
    self: id,
    nodes,
    roles,
    clock: { now: withStalls(clock.now, parts), monotonic: withStalls(clock.monotonic, parts) },
    timers: createTimers(parts),
    network: {
      send(to, body) {
        // A process that was killed during this handler may have caught the exception.
        if (!process.alive) return;
        if (!isAhead(process, scheduler)) {
          send(index, to, body);
          return;
        }
        seal(body);
        afterStall(process, scheduler, () => send(index, to, body));
      },
    },
    disk: createDiskAccess(parts, completion),
    random,
    metrics: {
      add(name, by = 1) {
        metrics[name] = (metrics[name] ?? 0) + by;
      },
      set(name, value) {
        metrics[name] = value;
      },
    },
    note(name, data) {
      outside(() => {
        if (!isAhead(process, scheduler)) {
          write(name, data);
          return;
        }
        const copy = copyJson(data);
        afterStall(process, scheduler, () => write(name, copy));
      });
    },
    mark: parts.mark,
  };

  function completion(done: (error?: Error) => void): (error: Error | undefined) => void {
    return (error) => {
      if (!process.alive) return;
      fingerprint.fold(eventCode.sync, scheduler.now, index, process.incarnation, error === undefined ? 0 : 1);
      dispatch(done, error);
    };
  }
}

/** Wraps a clock so that the process occasionally stalls right after reading it. */
function withStalls(
  read: () => Nanos,
  { stalls, stall, process }: Pick<EnvironmentParts, 'stalls' | 'stall' | 'process'>,
): () => Nanos {
  if (stalls === undefined) return read;
  return () => {
    const time = read();
    if (process.isObserved) return time;
    const length = stalls();
    if (length > 0 && process.alive) stall(length);
    return time;
  };
}

function createTimers(parts: EnvironmentParts): Environment['timers'] {
  const { index, scheduler, fingerprint, clock, process, dispatch } = parts;
  const timers = new Map<string, Timer>();

  const fire = (timer: Timer): void => {
    if (!process.alive) return;
    fingerprint.fold(eventCode.timer, scheduler.now, index, process.incarnation, 0);
    timer.pending = true;
    dispatch(handle, timer);
  };
  const handle = (timer: Timer): unknown => {
    if (!timer.pending) return undefined;
    timer.pending = false;
    return timer.handler();
  };
  const create = (name: string): Timer => {
    const timer: Timer = {
      handler: () => {},
      pending: false,
      alarm: createAlarm(
        scheduler,
        () => fire(timer),
        // Nodes may generate names, such as one per request, so idle timers must be removed.
        () => {
          if (!timer.pending && timers.get(name) === timer) timers.delete(name);
        },
      ),
    };
    timers.set(name, timer);
    return timer;
  };

  return {
    set(name, after, handler) {
      if (!(after < Number.POSITIVE_INFINITY)) throw new RangeError(`timer ${name} has an invalid delay: ${after} ns`);
      const timer = timers.get(name) ?? create(name);
      timer.handler = handler;
      timer.pending = false;
      timer.alarm.set(clock.due(after));
    },
    cancel(name) {
      const timer = timers.get(name);
      if (timer === undefined) return;
      timer.pending = false;
      timer.alarm.cancel();
    },
  };
}
