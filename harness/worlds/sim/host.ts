/**
 * A simulated machine that runs one process at a time. After a crash or a kill, the factory creates a new process
 * (an incarnation), which keeps nothing but the disk.
 */
import type { Environment, Node } from '../../core/model/node.ts';
import type { Json, NodeEvent, NodeId } from '../../core/model/types.ts';
import type { SimClock } from './clock.ts';
import type { PowerLoss, SimDisk } from './disk/disk.ts';
import type { DiskHook } from './disk/disk-access.ts';
import { createDispatcher, type Dispatcher, type Observers } from './dispatcher.ts';
import { createEnvironment, type EnvironmentParts } from './environment.ts';
import { checksumText, eventCode } from './fingerprint.ts';
import { createProcess } from './process.ts';

export interface Crash {
  readonly node: NodeId;
  readonly error: unknown;
}

export interface Host extends Pick<Dispatcher, 'process' | 'dispatch' | 'call' | 'observe'> {
  readonly id: NodeId;
  readonly index: number;
  readonly clock: SimClock;
  readonly disk: SimDisk;
  readonly diskHooks: DiskHook[];
  /** The number of processes so far. A message sent to one process does not reach the next. */
  incarnation(): number;
  /** Whether a process has started and is listening. */
  up(): boolean;
  paused(): boolean;
  /** Whether a fault is keeping the node down. */
  heldDown(): boolean;
  /** Resets the connections of all unanswered requests and returns their number. */
  resetClients(): number;
  /** Starts the first process. */
  begin(): void;
  /** Ends the process. Reference-counted: a new one starts when every hold is released. */
  holdDown(how: 'killed' | 'power-cut' | 'stopped', tears?: boolean): PowerLoss | undefined;
  releaseDown(): void;
  /** Starts a new process if the last one crashed and no fault keeps the node down. Returns whether it did. */
  restart(): boolean;
  /** Reference-counted, like `holdDown`. */
  pause(): void;
  resume(): void;
}

export interface HostParts extends Omit<EnvironmentParts, 'process' | 'dispatch' | 'diskHooks' | 'stall'>, Observers {
  readonly disk: SimDisk;
  create(environment: Environment): Node;
  onCrash(crash: Crash): void;
}

export function createHost(parts: HostParts): Host {
  const { id, index, clock, disk, scheduler, fingerprint, recorder } = parts;
  const diskHooks: DiskHook[] = [];
  let incarnation = 0;
  let downHolds = 0;
  let pauses = 0;

  const record = (kind: NodeEvent['kind'], name?: string, data?: Json): void => {
    fingerprint.fold(eventCode.life, scheduler.now, index, incarnation, checksumText(kind + (name ?? '')));
    const extra = { ...(name === undefined ? {} : { name }), ...(data === undefined ? {} : { data }) };
    recorder.event({ at: scheduler.now, node: id, kind, ...extra });
  };
  const dispatcher = createDispatcher(parts, record, (error) => {
    record('crashed', error instanceof Error ? `${error.name}: ${error.message}` : String(error));
    parts.onCrash({ node: id, error });
  });
  const { process, dispatch, call, observe, stall } = dispatcher;
  const up = (): boolean => process()?.started === true;

  const boot = (): void => {
    const fresh = createProcess(++incarnation);
    dispatcher.attach(fresh, createEnvironment({ ...parts, process: fresh, diskHooks, dispatch, stall }), parts.create);
  };
  const start = (): void => {
    const current = process();
    if (current === undefined || current.started) return;
    current.started = true;
    record('started');
    if (pauses > 0) record('paused');
    dispatch(() => current.node?.start(), undefined);
  };

  boot();
  return {
    id,
    index,
    clock,
    disk,
    diskHooks,
    process,
    dispatch,
    call,
    observe,
    up,
    incarnation: () => incarnation,
    paused: () => pauses > 0,
    heldDown: () => downHolds > 0,
    resetClients: () => process()?.requests.resetAll() ?? 0,
    begin: start,
    holdDown(how, tears) {
      downHolds++;
      const wasRunning = process() !== undefined;
      dispatcher.terminate();
      if (wasRunning || how === 'power-cut') record(how);
      if (how !== 'power-cut') return undefined;
      clock.reboot();
      return disk.powerCut(tears);
    },
    releaseDown() {
      if (--downHolds > 0) return;
      boot();
      start();
    },
    restart() {
      if (process() !== undefined || downHolds > 0) return false;
      boot();
      start();
      return true;
    },
    pause() {
      dispatcher.block();
      if (++pauses === 1 && up()) record('paused');
    },
    resume() {
      if (--pauses === 0 && up()) record('resumed');
      dispatcher.unblock();
    },
  };
}
