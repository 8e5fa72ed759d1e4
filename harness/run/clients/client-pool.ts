/**
 * Runs a generator's operations. Each thread has its own client and one operation at a time (`client-list.ts`).
 *
 * Load faults act on the pool through `LoadControl`, mainly by changing the speed of the generator's clock (`load-clock.ts`).
 */

import type { Completed, Generator, Step } from '../../core/generators/generator.ts';
import { applyUpdate } from '../../core/generators/generators.ts';
import type { Skew } from '../../core/generators/skew.ts';
import { type Recorder, stillOpen } from '../../core/history/history.ts';
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import type { Client, Connection } from '../../core/model/target.ts';
import type { Completion, Invocation, Nanos, NodeId } from '../../core/model/types.ts';
import type { World } from '../../core/model/world.ts';
import { assert } from '../../core/util/errors.ts';
import type { Random } from '../../core/util/random.ts';
import { createFailover, type Failover } from '../failover.ts';
import { createLoadClock, type LoadClock } from '../load-clock.ts';
import { evenlySpreadNode } from '../recovery/spread.ts';
import { assertCompletion, assertNotReturned, clientError, guardedConnection } from './client-error.ts';
import { type ClientList, createClientList, type Thread } from './client-list.ts';
import { createDirectClients, type DirectClients } from './direct-clients.ts';

export interface ClientPool {
  /** Runs the generator. Calls `done` when it is exhausted and all threads are free. */
  play(generator: Generator, phase: 'main' | 'final', done?: () => void): void;
  /** Starts no more operations. Those in flight may still complete. */
  stop(): void;
  /** Sets the generator with which `resume` continues. */
  resumeWith(generator: Generator): void;
  /** Continues the load where `stop` left it, with its clients spread evenly over the nodes. */
  resume(): void;
  /** Frees the threads of open operations. If those complete later, they are still recorded. */
  abandon(): void;
  /** Closes all clients. Later completions are not recorded. */
  close(): void;
  /** Describes how an open-loop load fell short of its rate for lack of clients, if it did. */
  saturation(): string | undefined;
  /** For operations beside the generator's. They are closed with the pool. */
  readonly direct: DirectClients;
  /** For load faults (`load.ts`), all of which are healed before the final reads. */
  readonly control: LoadControl;
}

export interface LoadControl {
  /** The number of threads that accept operations. */
  threads(): number;
  /** The number of operations in flight. */
  busy(): number;
  /**
   * Sets the maximum number of threads. They are added on demand, or immediately if `atOnce` is set.
   *
   * @returns how many threads were removed, and how many of those still have an operation in flight
   */
  allow(max: number, atOnce: boolean): { readonly dismissed: number; readonly busy: number };
  /** Sets the speed of the load's clock. At 0, only `go` starts operations. */
  pace(factor: number): void;
  skew(skew: Skew | undefined): void;
  /** While the pace is 0, starts one operation on every free thread, up to `limit`. Returns how many were started. */
  go(limit?: number): number;
  /** Reports every invocation until the returned function is called. */
  watch(listener: (invocation: Invocation) => void): () => void;
}

export interface ClientPoolOptions {
  readonly world: World;
  readonly recorder: Recorder;
  readonly concurrency: number;
  /** The nodes that clients are bound to, round-robin. */
  readonly clientNodes: readonly NodeId[];
  /** See `Scenario.failover`. */
  readonly failover?: boolean;
  readonly random: Random;
  open(connection: Connection): Client;
  /** Receives errors caused by a bug in a generator or client. */
  failed(error: unknown): void;
}

export const createClientPool = (options: ClientPoolOptions): ClientPool => new Pool(options);

/** A generator that is being run. */
interface Session {
  generator: Generator;
  readonly phase: 'main' | 'final';
  readonly random: Random;
  readonly clock: LoadClock;
  done: (() => void) | undefined;
  exhausted: boolean;
  /** The next operation is due whether or not a client is free. */
  openLoop: boolean;
}

type InvokeStep = Extract<Step, { kind: 'invoke' }>;

/** The client limit of an open-loop load. If a system has this many requests outstanding, one more adds nothing. */
const maxClients = 1000;

class Pool implements ClientPool {
  readonly direct: DirectClients;
  readonly #options: ClientPoolOptions;
  readonly #clients: ClientList;
  readonly #failover: Failover | undefined;
  readonly #threadChoice: Random;
  readonly #listeners = new Set<(invocation: Invocation) => void>();
  #session: Session | undefined;
  /** The session of the load, which is kept after `stop`. */
  #load: Session | undefined;
  #continuation: Generator | undefined;
  #resumedAt: Nanos | undefined;
  #dispatching = false;
  #dispatchAgain = false;
  #wakeAt = Number.POSITIVE_INFINITY;
  #closed = false;
  #skew: Skew | undefined;
  /** Whether an open-loop load is at `maxClients`, how many operations have waited for that reason, and the longest wait. */
  readonly #queue = { saturated: false, count: 0, longestWait: 0 };
  /** Set while the pace is 0: how many operations may start, and how often the clock may jump ahead for them. */
  #hold: { operations: number; jumps: number } | undefined;

  constructor(options: ClientPoolOptions) {
    this.#options = options;
    this.#threadChoice = options.random.split('threads');
    this.#clients = createClientList(options.concurrency);
    this.direct = createDirectClients(options, this.#clients.newProcess);
    this.#failover = options.failover === true ? createFailover(options.clientNodes, options.world.now) : undefined;
  }

  play(generator: Generator, phase: 'main' | 'final', done?: () => void): void {
    const random = this.#options.random.split(`workload:${phase}`);
    const clock = createLoadClock(this.#options.world.now);
    this.#session = { generator, phase, random, clock, done, exhausted: false, openLoop: false };
    if (phase === 'main') this.#load = this.#session;
    this.#dispatch();
  }

  stop(): void {
    this.#session?.clock.pace(0);
    this.#session = undefined;
  }

  resumeWith(generator: Generator): void {
    this.#continuation = generator;
  }

  resume(): void {
    if (this.#load !== undefined && this.#continuation !== undefined)
      this.#load = { ...this.#load, generator: this.#continuation, exhausted: false };
    if (this.#load === undefined || this.#load.exhausted) return;
    this.#resumedAt = this.#options.world.now();
    this.abandon();
    this.#session = this.#load;
    this.#session.done = undefined;
    this.control.pace(1);
  }

  abandon(): void {
    const open = this.#clients.abandon();
    if (this.#resumedAt !== undefined || this.#load === undefined) return;
    // The generator may be waiting for these operations when the load resumes.
    for (const [thread, invocation] of open) update(this.#load, { invocation, completion: stillOpen, thread });
  }

  close(): void {
    this.#closed = true;
    this.#session = undefined;
    this.#clients.closeAll();
    this.direct.close();
  }

  saturation(): string | undefined {
    const { count, longestWait } = this.#queue;
    if (count === 0) return undefined;
    return `${formatCount(count)} operations waited up to ${formatDuration(longestWait)} for a free client: all ${formatCount(maxClients)} were busy`;
  }

  readonly control: LoadControl = {
    threads: () => this.#clients.active(),
    busy: () => this.#clients.busy(),
    allow: (max, atOnce) => {
      const removed = this.#clients.allow(max);
      if (atOnce) while (this.#clients.add());
      this.#dispatch();
      return removed;
    },
    pace: (factor) => {
      this.#hold = factor === 0 ? { operations: 0, jumps: 0 } : undefined;
      this.#session?.clock.pace(factor);
      this.#dispatch();
    },
    skew: (skew) => {
      this.#skew = skew;
    },
    go: (limit = Number.POSITIVE_INFINITY) => {
      const hold = this.#hold ?? { operations: 0, jumps: 0 };
      let started = 0;
      const unwatch = this.control.watch(() => started++);
      hold.operations = Math.min(limit, this.#clients.free().length);
      // The bound stops a generator that only ever waits.
      hold.jumps = 4 * hold.operations + 16;
      this.#dispatch();
      hold.operations = 0;
      unwatch();
      return started;
    },
    watch: (listener) => {
      this.#listeners.add(listener);
      return () => void this.#listeners.delete(listener);
    },
  };

  /** Starts operations until none is due. A synchronous completion requests another pass instead of recursing. */
  #dispatch(): void {
    this.#dispatchAgain = true;
    if (this.#dispatching) return;
    this.#dispatching = true;
    try {
      while (this.#dispatchAgain) {
        this.#dispatchAgain = false;
        while (this.#step());
      }
    } catch (error) {
      this.#session = undefined;
      this.#options.failed(error);
    } finally {
      this.#dispatching = false;
    }
  }

  /** Advances the generator by one step. Returns whether to continue right away. */
  #step(): boolean {
    const session = this.#session;
    const clients = this.#clients;
    if (session === undefined || this.#closed) return false;
    if (session.exhausted) {
      if (clients.busy() > 0) return false;
      this.#session = undefined;
      session.done?.();
      return false;
    }
    if (this.#hold?.operations === 0) return false;
    // Final reads have their own pauses, and must reach every node.
    const failover = session.phase === 'main' && this.#resumedAt === undefined ? this.#failover : undefined;
    const retryAt = failover?.nextRetryAt();
    if (retryAt !== undefined) this.#wakeUpAt(retryAt);
    if (failover?.isAllDown() === true) return false;
    const free = failover?.available(clients.free()) ?? clients.free();
    if (free.length === 0) {
      if (clients.add() || (session.openLoop && clients.add(maxClients))) return true;
      this.#queue.saturated = session.openLoop;
      return false;
    }
    const { generator, random, clock } = session;
    const now = clock.now();
    const { nodes } = this.#options.world.cluster;
    const step = generator.next({ now, random, free, threads: clients.width(), nodes, skew: this.#skew });
    if (step.kind === 'invoke') {
      if (step.at !== undefined && step.at > now) return this.#waitUntil(step.at, clock);
      session.generator = step.next;
      if (this.#hold !== undefined) this.#hold.operations--;
      this.#invoke(step, step.thread ?? this.#threadChoice.pick(free), session);
      return true;
    }
    if (step.kind === 'wait') {
      session.generator = step.next;
      session.openLoop = step.open === true;
      this.#queue.saturated = false;
      if (step.until !== undefined) {
        assert(step.until > now, () => `a generator waits until ${step.until}, but the time is already ${now}`);
        return this.#waitUntil(step.until, clock);
      }
      // With no time to wait for and nothing in flight, nothing could wake the generator, so it counts as exhausted.
      if (clients.busy() > 0 || retryAt !== undefined) return false;
    }
    session.exhausted = true;
    return true;
  }

  /** Returns true if the load's clock has reached `time`. Otherwise schedules a dispatch for then. */
  #waitUntil(time: Nanos, clock: LoadClock): boolean {
    if (this.#hold !== undefined) {
      if (this.#hold.jumps-- <= 0) return false;
      clock.leap(time);
      return true;
    }
    const wakeAt = clock.await(time);
    if (wakeAt === undefined) return true;
    this.#wakeUpAt(wakeAt);
    return false;
  }

  #wakeUpAt(wakeAt: Nanos): void {
    if (wakeAt >= this.#wakeAt) return;
    this.#wakeAt = wakeAt;
    this.#options.world.at(wakeAt, () => {
      if (this.#wakeAt === wakeAt) this.#wakeAt = Number.POSITIVE_INFINITY;
      this.#dispatch();
    });
  }

  #invoke(step: InvokeStep, number: number, session: Session): void {
    const { world, recorder, failed } = this.#options;
    const { phase, clock } = session;
    const thread = this.#clients.take(number);
    const { invocation } = step;
    const node = this.#bind(thread, number, invocation);
    thread.invocation = invocation;
    const { process, turn } = thread;
    for (const listener of this.#listeners) listener(invocation);
    const index = recorder.invoke(
      invocation,
      process,
      invocation.node ?? node,
      world.now(),
      phase,
      this.#overdueSince(step, clock),
    );
    let completed = false;
    const complete = (completion: Completion): void => {
      assert(!completed, () => `the client of process ${process} completed operation ${index} twice`);
      completed = true;
      if (this.#closed) return;
      assertCompletion(completion, invocation);
      recorder.complete(index, completion, world.now());
      if ((invocation.node ?? node) === node) this.#failover?.completed(node, completion);
      // An abandoned operation no longer has a thread to release.
      if (thread.turn === turn) this.#release(session, { invocation, completion, thread: number });
    };
    const onClientError = (error: unknown): void => failed(clientError(error, invocation));
    try {
      thread.client ??= this.#options.open(guardedConnection(world.connection(process, node), onClientError));
      const result: unknown = thread.client.invoke(invocation, (completion) => {
        try {
          complete(completion);
        } catch (error) {
          failed(error);
        }
      });
      const checkResult = (value: unknown): void => {
        if (!completed) assertNotReturned(value, invocation);
      };
      // An async `invoke` reports its errors through its promise.
      if (result instanceof Promise) result.then(checkResult).catch(onClientError);
      else if (result !== undefined) checkResult(result);
    } catch (error) {
      onClientError(error);
    }
  }

  /** Chooses the node of the thread's client. */
  #bind(thread: Thread, number: number, invocation: Invocation): NodeId {
    const { world, clientNodes, concurrency } = this.#options;
    if (this.#resumedAt === undefined || invocation.node !== undefined) {
      if (thread.client !== undefined) return thread.node as NodeId;
      thread.node = this.#failover?.nodeOf(number) ?? (clientNodes[thread.process % clientNodes.length] as NodeId);
      return thread.node;
    }
    // A timeout retires a process, so the clients have drifted away from a node that hangs.
    const node = evenlySpreadNode(clientNodes, number, concurrency, world.now() - this.#resumedAt);
    if (thread.client !== undefined && thread.node !== node) this.#clients.retire(thread);
    thread.node = node;
    return node;
  }

  /** When the operation was due, if that was before now. */
  #overdueSince({ due }: InvokeStep, clock: LoadClock): Nanos | undefined {
    if (due === undefined) return undefined;
    const dueAt = clock.worldTime(due);
    const waited = this.#options.world.now() - dueAt;
    if (waited <= 0) return undefined;
    const queue = this.#queue;
    if (queue.saturated) {
      queue.count++;
      queue.longestWait = Math.max(queue.longestWait, waited);
    }
    return dueAt;
  }

  #release(session: Session, completed: Omit<Completed, 'at'>): void {
    this.#clients.release(completed.thread, completed.completion.type === 'info');
    update(session, completed);
    this.#dispatch();
  }
}

function update(session: Session, { invocation, completion, thread }: Omit<Completed, 'at'>): void {
  session.generator = applyUpdate(session.generator, { invocation, completion, at: session.clock.now(), thread });
}
