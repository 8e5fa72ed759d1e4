/** One process of a program, from its start to its end. It runs the process's events, or holds them during a pause. */
import type { Nanos, NodeId } from '#harness/core/model/types';
import type { ProgramHost } from './host.ts';
import type { Runnable } from './loop.ts';
import type { Cancel, Child, Machine, Program, RunningProgram } from './machine.ts';
import { createMachine } from './system-calls.ts';

/** A socket that the kernel closes when its process ends. */
export interface Handle {
  close(): void;
  /** Disappears without telling the peer, as in a power loss. Default: `close`. */
  vanish?(): void;
}

interface ProcessEvent {
  readonly process: ProgramProcess;
  /** Undefined once cancelled. */
  action: (() => void) | undefined;
  readonly isTimer: boolean;
}

interface Origin {
  /** Names its random stream. */
  readonly name: string;
  readonly start: Program['start'];
  readonly exit: Machine['exit'];
}

export class ProgramProcess implements Runnable {
  readonly id: NodeId;
  readonly host: ProgramHost;
  readonly handles = new Set<Handle>();
  readonly running: RunningProgram;
  readonly origin: Origin;
  isAlive = true;
  private readonly children = new Set<ProgramProcess>();
  private spawns = 0;
  private held: ProcessEvent[] = [];
  /** The events that wait for the end of a stall. Undefined if there is none. */
  private delayed: ProcessEvent[] | undefined;

  constructor(host: ProgramHost, origin: Origin) {
    this.id = host.id;
    this.host = host;
    this.origin = origin;
    this.running = origin.start(createMachine(this));
  }

  spawn(start: Program['start'], exited: Machine['exit']): Child {
    const end = (): void => {
      if (this.children.delete(child)) child.end(false);
    };
    const exit: Machine['exit'] = (status, error) => {
      end();
      this.post(() => exited(status, error));
    };
    const child = new ProgramProcess(this.host, { name: `${this.origin.name}.${++this.spawns}`, start, exit });
    this.children.add(child);
    if (!this.isAlive) end();
    return { end, signal: (name) => child.signal(name) };
  }

  signal(name: string): void {
    this.post(() => this.running.signal(name));
  }

  /** Its own, and those of its threads and child processes. */
  allHandles(): Handle[] {
    return [...this.handles, ...[...this.children].flatMap((child) => child.allHandles())];
  }

  /** Schedules an event for the current time. */
  post(action: () => void): void {
    this.postAt(this.host.kernel.scheduler.now, action);
  }

  postAt(time: Nanos, action: () => void): void {
    if (this.isAlive) this.host.kernel.scheduler.at(time, dispatch, { process: this, action, isTimer: false });
  }

  after(delay: Nanos, action: () => void): Cancel {
    const event: ProcessEvent = { process: this, action, isTimer: true };
    const { kernel, clock } = this.host;
    if (this.isAlive && delay < Number.POSITIVE_INFINITY) kernel.scheduler.at(clock.due(delay), dispatch, event);
    return () => {
      event.action = undefined;
    };
  }

  waitFor<T>(work: Promise<T>, delay: Nanos, done: (result: PromiseSettledResult<T>) => void): void {
    let result: PromiseSettledResult<T> | undefined;
    const settled = work.then(
      (value) => {
        result = { status: 'fulfilled', value };
      },
      (reason: unknown) => {
        result = { status: 'rejected', reason };
      },
    );
    const event = { process: this, action: () => done(result as PromiseSettledResult<T>), isTimer: false };
    const { kernel, clock } = this.host;
    const whenDue = (): void => {
      if (result === undefined && this.isAlive) kernel.loop.waitFor(settled, () => dispatch(event));
      else dispatch(event);
    };
    kernel.scheduler.at(clock.due(delay), whenDue, undefined);
  }

  hold(event: ProcessEvent): void {
    this.held.push(event);
  }

  /** Returns whether the event has to wait for a stall, which may begin with it. */
  delay(event: ProcessEvent): boolean {
    const { scheduler } = this.host.kernel;
    if (this.delayed === undefined) {
      const length = this.host.stalls?.(scheduler.now) || this.host.throttle.waitAt(scheduler.now);
      if (length === 0) return false;
      const endStall = (events: readonly ProcessEvent[]): void => {
        this.delayed = undefined;
        for (const waiting of events) scheduler.at(scheduler.now, dispatch, waiting);
      };
      this.delayed = [];
      scheduler.at(scheduler.now + length, endStall, this.delayed);
    }
    this.delayed.push(event);
    return true;
  }

  /** Timers go first, as in an event loop that wakes up late. */
  resume(): void {
    const { scheduler } = this.host.kernel;
    const { held } = this;
    this.held = [];
    for (const event of held) if (event.isTimer) scheduler.at(scheduler.now, dispatch, event);
    for (const event of held) if (!event.isTimer) scheduler.at(scheduler.now, dispatch, event);
    for (const child of this.children) child.resume();
  }

  /** @param isSilent whether the peers of its connections learn nothing, as in a power loss */
  end(isSilent: boolean): void {
    this.isAlive = false;
    this.held = [];
    for (const child of this.children) child.end(isSilent);
    this.children.clear();
    for (const handle of [...this.handles]) {
      if (isSilent && handle.vanish !== undefined) handle.vanish();
      else handle.close();
    }
    // A process that exits in its own event still has ticks to drain.
    if (this.host.kernel.loop.current !== this) this.running.dispose();
  }

  left(): void {
    if (!this.isAlive) this.running.dispose();
  }
}

function dispatch(event: ProcessEvent): void {
  const { process, action } = event;
  if (action === undefined || !process.isAlive) return;
  const { host } = process;
  if (process.delay(event)) return;
  if (host.paused()) {
    process.hold(event);
    return;
  }
  if (event.isTimer) host.kernel.journal.timer(host);
  host.kernel.loop.enter(process, action);
}
