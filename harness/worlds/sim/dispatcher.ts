/**
 * Runs the handlers of a host's current process, and turns exceptions into crashes.
 *
 * A paused or stalled process misses nothing: its events are queued and handled in order when it resumes. The only
 * exception is a timer that an earlier queued handler resets or cancels.
 */
import type { Environment, Node } from '../../core/model/node.ts';
import type { NodeStep } from '../../core/model/rules.ts';
import { type Json, type Nanos, type NodeId, stallNote } from '../../core/model/types.ts';
import type { SimClock } from './clock.ts';
import { enterNode, leaveNode, outside } from './guard.ts';
import type { Process } from './process.ts';
import type { Scheduler } from './scheduler.ts';
import { createStepRecorder } from './steps.ts';

export interface Dispatcher {
  /** The current process, started or not. Undefined if the node is down. */
  process(): Process | undefined;
  /** Makes `process` the current process and creates its node. */
  attach(process: Process, environment: Environment, create: (environment: Environment) => Node): void;
  /** Ends the current process, drops its queued events and resets its connections. */
  terminate(): void;
  /** Runs a handler now, or queues it if the process is blocked. The caller must check that the node is up. */
  dispatch<T>(action: (subject: T) => unknown, subject: T): void;
  /** Calls into the node now, even if it is blocked. Returns `undefined` if the call crashes it. */
  call<T>(action: (node: Node) => T): T | undefined;
  /** Like `call`, for inspections that must not affect the run. */
  observe<T>(read: (node: Node) => T): T | undefined;
  /** Stalls the process for `length` nanoseconds. Called from inside a handler. */
  stall(length: Nanos): void;
  /** Reference-counted: queued events run when every block is removed. */
  block(): void;
  unblock(): void;
}

/** Callbacks that run after each handler. */
export interface Observers {
  readonly onState: ((state: Json) => void) | undefined;
  readonly onStep: ((step: NodeStep) => void) | undefined;
}

interface DispatcherParts extends Observers {
  readonly id: NodeId;
  readonly clock: SimClock;
  readonly scheduler: Scheduler;
}

const asyncHandlerMessage = 'a handler returned a promise, but node code must be synchronous';

export function createDispatcher(
  { id, clock, scheduler, onState, onStep }: DispatcherParts,
  record: (kind: 'note', name: string, data: Json) => void,
  onCrash: (error: unknown) => void,
): Dispatcher {
  const steps = onStep && createStepRecorder(id, clock.monotonic);
  let process: Process | undefined;
  /** One for each pause fault, plus one during a stall. */
  let blocks = 0;
  let stalled = false;

  const terminate = (): void => {
    if (process === undefined) return;
    process.alive = false;
    process.inbox.length = 0;
    process.requests.resetAll();
    process = undefined;
    if (!stalled) return;
    stalled = false;
    blocks--;
    clock.runAhead(0);
  };

  const fullState = (): Json => observe(process as Process, (node) => node.inspect()) ?? null;
  const run = <T>(action: (subject: T) => unknown, subject: T): void => {
    const before = enterNode(id);
    let state: Json | undefined;
    let step: NodeStep | undefined;
    try {
      const result = action(subject);
      if (result !== undefined && result instanceof Promise) throw new Error(asyncHandlerMessage);
      // Inspecting runs node code, so an exception here is a crash. One in an observer is a harness error.
      if (onState !== undefined && process?.started === true) state = observe(process, changedState);
      if (process !== undefined) step = steps?.take(fullState);
    } catch (error) {
      leaveNode(before);
      // A process that was killed during the handler also leaves by an exception. That is not a crash.
      if (process === undefined) return;
      terminate();
      onCrash(error);
      return;
    }
    leaveNode(before);
    if (onState !== undefined && state !== undefined) onState(state);
    if (step !== undefined) onStep?.(step);
  };

  /** Runs queued events until the process blocks again or dies. */
  const unblock = (): void => {
    if (--blocks > 0 || process === undefined) return;
    const resumed: Process = process;
    const queued = resumed.inbox.splice(0);
    for (const [index, { action, subject }] of queued.entries()) {
      run(action as (subject: unknown) => unknown, subject);
      if (!resumed.alive) return;
      if (blocks > 0) {
        resumed.inbox.unshift(...queued.slice(index + 1));
        return;
      }
    }
  };

  /** Scheduled 1 ns after the stall, so that the handler's deferred output goes first. */
  const endStall = (stalledProcess: Process): void => {
    if (!stalledProcess.alive) return;
    if (stalledProcess.busyUntil >= scheduler.now) {
      scheduler.at(stalledProcess.busyUntil + 1, endStall, stalledProcess);
      return;
    }
    stalled = false;
    unblock();
  };

  const call = <T>(action: (node: Node) => T): T | undefined => {
    const node = process?.node;
    if (node === undefined) return undefined;
    let result: T | undefined;
    run(() => {
      result = action(node);
    }, undefined);
    return result;
  };

  return {
    process: () => process,
    attach(fresh, environment, create) {
      process = fresh;
      run(() => {
        fresh.node = steps?.watch(environment, create) ?? create(environment);
      }, undefined);
    },
    terminate,
    dispatch(action, subject) {
      if (blocks > 0) process?.inbox.push({ action, subject });
      else run(action, subject);
    },
    call,
    observe: (read) => call(() => observe(process as Process, read)),
    stall(length) {
      if (process === undefined) return;
      process.busyUntil = Math.max(scheduler.now, process.busyUntil) + length;
      clock.runAhead(process.busyUntil);
      outside(() => record('note', stallNote, { ms: Math.round(length / 1e5) / 10 }));
      if (stalled) return;
      stalled = true;
      blocks++;
      scheduler.at(process.busyUntil + 1, endStall, process);
    },
    block: () => void blocks++,
    unblock,
  };
}

/** If `read` throws, the process crashes, so the flag needs no reset. */
function observe<T>(process: Process, read: (node: Node) => T): T | undefined {
  if (process.node === undefined) return undefined;
  process.isObserved = true;
  const result = read(process.node);
  process.isObserved = false;
  return result;
}

const changedState = (node: Node): Json | undefined =>
  node.inspectChanged === undefined ? node.inspect() : node.inspectChanged();
