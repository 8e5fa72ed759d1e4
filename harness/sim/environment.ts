/**
 * What one incarnation of a node sees of the simulated world; the variant of what `docker/entry.ts` builds from sockets and
 * files. Whatever a dead process left behind (a timer, a sync that completes, a late reply) finds it dead and does nothing.
 */
import type { Recorder } from '../core/history/history.ts';
import type { Environment } from '../core/model/node.ts';
import type { Json, Nanos, NodeId } from '../core/model/types.ts';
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
  readonly take: Host['take'];
  readonly stalls: Stalls | undefined;
  /** The process stands still for so long, from within a handler. */
  stall(length: Nanos): void;
}

interface Timer {
  handler: () => unknown;
  readonly alarm: Alarm;
  /** It rang while the process was paused, and nobody has moved it since. */
  late: boolean;
}

export function createEnvironment(parts: EnvironmentParts): Environment {
  const { id, index, nodes, roles, scheduler, fingerprint, recorder, clock, random, process, seal, send, take } = parts;
  const { metrics } = process;
  const write = (name: string, data: Json): void => {
    fingerprint.fold(eventCode.note, scheduler.now, index, checksumText(name), checksumJson(data));
    recorder.event({ at: scheduler.now, node: id, kind: 'note', name, data: copyJson(data) });
  };
  return {
    self: id,
    nodes,
    roles,
    clock: { now: lookedAt(clock.now, parts), monotonic: lookedAt(clock.monotonic, parts) },
    timers: createTimers(parts),
    network: {
      send(to, body) {
        // Who was hit in the middle of a handler and has caught that says nothing any more.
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
      take(done, error);
    };
  }
}

/** The clock as the node reads it: behind some looks the node stands still for a while. */
function lookedAt(
  read: () => Nanos,
  { stalls, stall, process }: Pick<EnvironmentParts, 'stalls' | 'stall' | 'process'>,
): () => Nanos {
  if (stalls === undefined) return read;
  return () => {
    const seen = read();
    if (process.isShown) return seen;
    const length = stalls();
    if (length > 0 && process.alive) stall(length);
    return seen;
  };
}

function createTimers(parts: EnvironmentParts): Environment['timers'] {
  const { index, scheduler, fingerprint, clock, process, take } = parts;
  const timers = new Map<string, Timer>();

  const ring = (timer: Timer): void => {
    if (!process.alive) return;
    fingerprint.fold(eventCode.timer, scheduler.now, index, process.incarnation, 0);
    timer.late = true;
    take(handle, timer);
  };
  const handle = (timer: Timer): unknown => {
    if (!timer.late) return undefined;
    timer.late = false;
    return timer.handler();
  };
  const create = (name: string): Timer => {
    const timer: Timer = {
      handler: () => {},
      late: false,
      alarm: createAlarm(
        scheduler,
        () => ring(timer),
        // Names may be made up as the node goes along, such as one for each call: they must not pile up.
        () => {
          if (!timer.late && timers.get(name) === timer) timers.delete(name);
        },
      ),
    };
    timers.set(name, timer);
    return timer;
  };

  return {
    set(name, after, handler) {
      if (!(after < Number.POSITIVE_INFINITY)) throw new RangeError(`timer ${name} cannot ring after ${after} ns`);
      const timer = timers.get(name) ?? create(name);
      timer.handler = handler;
      timer.late = false;
      timer.alarm.set(clock.due(after));
    },
    cancel(name) {
      const timer = timers.get(name);
      if (timer === undefined) return;
      timer.late = false;
      timer.alarm.cancel();
    },
  };
}
