/**
 * A machine with one process: it starts, is paused, dies and starts again as a new incarnation from the factory, with
 * nothing but its disk.
 *
 * A paused process misses nothing. What would have reached it waits and is handled at the resume, in
 * the order in which it came; only a timer that an earlier handler has moved by then does not ring.
 */
import type { Recorder } from '../core/history/history.ts';
import type { Environment, Node } from '../core/model/node.ts';
import type { NodeStep } from '../core/model/rules.ts';
import { type Json, type Nanos, type NodeEvent, type NodeId, stallNote } from '../core/model/types.ts';
import type { SimClock } from './clock.ts';
import type { PowerLoss, SimDisk } from './disk/disk.ts';
import type { Witness } from './disk/disk-access.ts';
import { createEnvironment, type EnvironmentParts } from './environment.ts';
import { checksumText, eventCode, type Fingerprint } from './fingerprint.ts';
import { enterNode, leaveNode, outside } from './guard.ts';
import { createRequests, type OpenRequests } from './network/open-requests.ts';
import type { Scheduler } from './scheduler.ts';
import { createStepRecorder } from './steps.ts';

/** One incarnation. */
export interface Process {
  readonly incarnation: number;
  /** Absent when the factory itself threw. */
  node: Node | undefined;
  /** `start` was called, or waits in the inbox of a process that started paused. */
  started: boolean;
  alive: boolean;
  /** In the middle of a handler time has passed until then (`stalls.ts`). */
  busyUntil: Nanos;
  /** It is being looked at, by somebody who is not part of the run: no time passes, whatever it reads. */
  isShown: boolean;
  /** A record and no map: it is copied at every observation, and that is one stroke. */
  readonly metrics: Record<string, number>;
  /** Told when the process dies: their connections are reset. */
  readonly requests: OpenRequests;
  /** Actions and their subjects, in turn; only filled while paused. */
  readonly inbox: Waiting[];
}

interface Waiting {
  readonly action: (subject: never) => unknown;
  readonly subject: unknown;
}

export interface Crash {
  readonly node: NodeId;
  readonly error: unknown;
}

export interface Host {
  readonly id: NodeId;
  readonly index: number;
  readonly clock: SimClock;
  readonly disk: SimDisk;
  /** Who sees what its processes ask of the disk. */
  readonly witnesses: Witness[];
  /** The process that is there, started or not; undefined when the node is down. */
  process(): Process | undefined;
  /** How many processes there were so far: what is sent to one does not reach the next. */
  incarnation(): number;
  /** True when a process is there that listens. */
  up(): boolean;
  paused(): boolean;
  /** True while a fault holds it down. */
  heldDown(): boolean;
  /** Has the process handle this now, or at the resume. The caller has made sure that it is up. */
  take<T>(action: (subject: T) => unknown, subject: T): void;
  /** Calls into the process now, whether paused or not; undefined when it crashes of it. */
  call<T>(action: (node: Node) => T): T | undefined;
  /** The same for a look at it, which changes nothing of the run. */
  show<T>(look: (node: Node) => T): T | undefined;
  /** Breaks the connections of clients whose requests wait for an answer; says how many. */
  resetClients(): number;
  /** Starts the process that the world began with. */
  begin(): void;
  /** Each of these is counted: the process runs again when all that held it down or still were taken back. */
  holdDown(how: 'killed' | 'power-cut' | 'stopped'): PowerLoss | undefined;
  releaseDown(): void;
  /** Starts a new process where one has crashed and nothing holds it down; says whether there was anything to start. */
  restart(): boolean;
  holdStill(): void;
  releaseStill(): void;
}

export interface HostParts extends Omit<EnvironmentParts, 'process' | 'take' | 'witnesses' | 'stall'> {
  readonly scheduler: Scheduler;
  readonly fingerprint: Fingerprint;
  readonly recorder: Recorder;
  readonly clock: SimClock;
  readonly disk: SimDisk;
  create(environment: Environment): Node;
  crashed(crash: Crash): void;
  /** Told after each handler of a running process what it shows of itself. */
  seen?: ((state: Json) => void) | undefined;
  /** And what it has done. */
  stepped?: ((step: NodeStep) => void) | undefined;
}

const asynchronous =
  'a handler returned a promise: node code is synchronous, and what it does later has no place in time';

/** Lets the node show something of itself, which changes nothing of the run; one that throws has died of it. */
function shown<T>(process: Process, look: (node: Node) => T): T | undefined {
  if (process.node === undefined) return undefined;
  process.isShown = true;
  const its = look(process.node);
  process.isShown = false;
  return its;
}

const whatChanged = (node: Node): Json | undefined =>
  node.inspectChanged === undefined ? node.inspect() : node.inspectChanged();

export function createHost(parts: HostParts): Host {
  const { id, index, clock, disk, scheduler, fingerprint, recorder } = parts;
  const witnesses: Witness[] = [];
  let process: Process | undefined;
  let incarnation = 0;
  let downHolds = 0;
  /** What holds the process still: faults, and one more while it is in the middle of a handler. */
  let stillHolds = 0;
  let pauses = 0;
  let stalled = false;

  const record = (kind: NodeEvent['kind'], name?: string, data?: Json): void => {
    fingerprint.fold(eventCode.life, scheduler.now, index, incarnation, checksumText(kind + (name ?? '')));
    const extra = { ...(name === undefined ? {} : { name }), ...(data === undefined ? {} : { data }) };
    recorder.event({ at: scheduler.now, node: id, kind, ...extra });
  };

  /** The process is gone: nothing reaches it any more, and those who wait for it are told. */
  const end = (): void => {
    if (process === undefined) return;
    process.alive = false;
    process.inbox.length = 0;
    process.requests.resetAll();
    process = undefined;
    if (!stalled) return;
    stalled = false;
    stillHolds--;
    clock.runAhead(0);
  };

  const crash = (error: unknown): void => {
    end();
    record('crashed', error instanceof Error ? `${error.name}: ${error.message}` : String(error));
    parts.crashed({ node: id, error });
  };

  const { seen, stepped } = parts;
  const steps = stepped && createStepRecorder(id, clock.monotonic);
  const wholeState = (): Json => shown(process as Process, (node) => node.inspect()) ?? null;
  const perform = <T>(action: (subject: T) => unknown, subject: T): void => {
    const before = enterNode(id);
    let state: Json | undefined;
    let step: NodeStep | undefined;
    try {
      const result = action(subject);
      if (result !== undefined && result instanceof Promise) throw new Error(asynchronous);
      // What it shows is its own: a question that crashes it is not one of the simulator's events.
      if (seen !== undefined && process?.started === true) state = shown(process, whatChanged);
      if (process !== undefined) step = steps?.take(wholeState);
    } catch (error) {
      leaveNode(before);
      // Who was killed on the way has left by an exception, and it is no crash.
      if (process !== undefined) crash(error);
      return;
    }
    leaveNode(before);
    if (seen !== undefined && state !== undefined) seen(state);
    if (step !== undefined) stepped?.(step);
  };

  const take = <T>(action: (subject: T) => unknown, subject: T): void => {
    if (stillHolds > 0) process?.inbox.push({ action, subject });
    else perform(action, subject);
  };

  /** Handles what has waited, until the process stands still again. */
  const goOn = (): void => {
    if (stillHolds > 0 || process === undefined) return;
    const resumed: Process = process;
    const waiting = resumed.inbox.splice(0);
    for (const [place, { action, subject }] of waiting.entries()) {
      perform(action as (subject: unknown) => unknown, subject);
      if (!resumed.alive) return;
      if (stillHolds > 0) {
        resumed.inbox.unshift(...waiting.slice(place + 1));
        return;
      }
    }
  };

  const stall = (length: Nanos): void => {
    if (process === undefined) return;
    process.busyUntil = Math.max(scheduler.now, process.busyUntil) + length;
    clock.runAhead(process.busyUntil);
    outside(() => record('note', stallNote, { ms: Math.round(length / 1e5) / 10 }));
    if (stalled) return;
    stalled = true;
    stillHolds++;
    scheduler.at(process.busyUntil + 1, awake, process);
  };
  /** One nanosecond late, so that all that the handler did comes first. */
  const awake = (who: Process): void => {
    if (!who.alive) return;
    if (who.busyUntil >= scheduler.now) {
      scheduler.at(who.busyUntil + 1, awake, who);
      return;
    }
    stalled = false;
    stillHolds--;
    goOn();
  };

  const call = <T>(action: (node: Node) => T): T | undefined => {
    const node = process?.node;
    if (node === undefined) return undefined;
    let result: T | undefined;
    perform(() => {
      result = action(node);
    }, undefined);
    return result;
  };

  const boot = (): void => {
    incarnation++;
    const fresh: Process = {
      incarnation,
      node: undefined,
      started: false,
      alive: true,
      busyUntil: 0,
      isShown: false,
      metrics: {},
      requests: createRequests(),
      inbox: [],
    };
    process = fresh;
    const environment = createEnvironment({ ...parts, process: fresh, witnesses, take, stall });
    perform(() => {
      fresh.node = steps?.watch(environment, parts.create) ?? parts.create(environment);
    }, undefined);
  };

  const start = (fresh: Process): void => {
    fresh.started = true;
    record('started');
    if (pauses > 0) record('paused');
    take(() => fresh.node?.start(), undefined);
  };

  const bootAndStart = (): void => {
    boot();
    if (process !== undefined) start(process);
  };

  boot();
  return {
    id,
    index,
    clock,
    disk,
    witnesses,
    process: () => process,
    incarnation: () => incarnation,
    up: () => process?.started === true,
    paused: () => pauses > 0,
    heldDown: () => downHolds > 0,
    take,
    call,
    show: (look) => call(() => shown(process as Process, look)),
    resetClients: () => process?.requests.resetAll() ?? 0,
    begin() {
      if (process !== undefined && !process.started) start(process);
    },
    holdDown(how) {
      downHolds++;
      const there = process !== undefined;
      end();
      if (there || how === 'power-cut') record(how);
      if (how !== 'power-cut') return undefined;
      clock.reboot();
      return disk.powerCut();
    },
    releaseDown() {
      if (--downHolds === 0) bootAndStart();
    },
    restart() {
      if (process !== undefined || downHolds > 0) return false;
      bootAndStart();
      return true;
    },
    holdStill() {
      stillHolds++;
      if (++pauses === 1 && process?.started === true) record('paused');
    },
    releaseStill() {
      stillHolds--;
      if (--pauses === 0 && process?.started === true) record('resumed');
      goOn();
    },
  };
}
