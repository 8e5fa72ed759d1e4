/**
 * Carries a generator's operations, each by a thread with a client of its own and one operation at a time (`client-list.ts`).
 *
 * How time passes for the generator may be bent (`load-clock.ts`). That is all that a load fault does to it.
 */

import type { Generator, Step } from '../core/generators/generator.ts';
import { told } from '../core/generators/generators.ts';
import type { Skew } from '../core/generators/skew.ts';
import type { Recorder } from '../core/history/history.ts';
import type { Client, Connection } from '../core/model/target.ts';
import type { Completion, Invocation, Nanos, NodeId } from '../core/model/types.ts';
import type { World } from '../core/model/world.ts';
import { assert } from '../core/util/errors.ts';
import type { Random } from '../core/util/random.ts';
import { assertCompletion, assertNotReturned, clientError, guardedConnection } from './client-error.ts';
import { createClientList } from './client-list.ts';
import { createLoadClock, type LoadClock } from './load-clock.ts';

export interface ClientPool {
  /** Carries all that the generator gives; `done` when there is no more and every thread is free again. */
  play(generator: Generator, phase: 'main' | 'final', done?: () => void): void;
  /** Nothing new from now on; what is under way may still come back. */
  stop(): void;
  /** Takes the threads away from operations that are still open; these come back to the history alone, if they do. */
  abandon(): void;
  /** Closes all clients; what comes back later is not recorded. */
  close(): void;
  /** Why the load was not the one that was asked for: an open loop whose operations waited for clients. */
  doubt(): string | undefined;
  /** For the faults of load (`load.ts`); all of it is healed before the final reads. */
  readonly pressure: Pressure;
}

export interface Pressure {
  /** Threads that carry or may carry operations. */
  threads(): number;
  /** Those among them whose operation is under way. */
  busy(): number;
  /**
   * Lets there be up to so many threads, one more whenever none is free, or all `atOnce`. Those beyond are dismissed: how
   * many, and how many of them still carry something.
   */
  allow(most: number, atOnce: boolean): { readonly dismissed: number; readonly busy: number };
  /** How fast the load's time passes; at 0 nothing is asked for but by `go`. */
  pace(factor: number): void;
  skew(skew: Skew | undefined): void;
  /** While it is paced at 0: one operation for every free thread, now. Returns how many went. */
  go(): number;
  /** Tells of every invocation, until the returned is called. */
  watch(listener: (invocation: Invocation) => void): () => void;
}

export interface ClientPoolOptions {
  readonly world: World;
  readonly recorder: Recorder;
  readonly concurrency: number;
  /** Whom clients are bound to, in turn; all where nothing is said. */
  readonly clientNodes?: readonly NodeId[];
  readonly random: Random;
  open(connection: Connection): Client;
  /** Told of what only a bug of a generator or client can cause. */
  failed(error: unknown): void;
}

interface Playing {
  generator: Generator;
  readonly phase: 'main' | 'final';
  readonly random: Random;
  readonly clock: LoadClock;
  exhausted: boolean;
  /** What comes next comes whether or not a client is free. */
  open: boolean;
}

/** So many clients an open loop gets at most: who answers none of a thousand is not tested by one more. */
const mostClients = 1000;

export function createClientPool(options: ClientPoolOptions): ClientPool {
  const { world, recorder, failed } = options;
  const { nodes } = world.cluster;
  const { clientNodes = nodes } = options;
  const choice = options.random.split('threads');
  const clients = createClientList(options.concurrency);
  let playing: Playing | undefined;
  let done: (() => void) | undefined;
  let asking = false;
  let askAgain = false;
  let wake = Number.POSITIVE_INFINITY;
  let closed = false;
  /** Of an open loop: operations that waited because there could be no more clients, and for how long at most. */
  let queued = 0;
  let longestWait: Nanos = 0;
  let crowded = false;
  let skew: Skew | undefined;
  /** Nobody goes but when all are let go: so many may then, and so often may time leap for them. */
  let held = false;
  let quota = 0;
  let leaps = 0;
  const listeners = new Set<(invocation: Invocation) => void>();

  const nodeOf = (process: number): string => clientNodes[process % clientNodes.length] as string;

  /** Asks until there is nothing to do for now. Completions within it only ask for another round: no recursion. */
  const ask = (): void => {
    askAgain = true;
    if (asking) return;
    asking = true;
    try {
      while (askAgain) {
        askAgain = false;
        while (askOnce());
      }
    } catch (error) {
      playing = undefined;
      failed(error);
    } finally {
      asking = false;
    }
  };

  const askOnce = (): boolean => {
    if (playing === undefined || closed) return false;
    if (playing.exhausted) {
      if (clients.busy() === 0) finish();
      return false;
    }
    if (held && quota === 0) return false;
    if (clients.free().length === 0 && !clients.add() && !(playing.open && clients.add(mostClients))) {
      crowded = playing.open;
      return false;
    }
    const { generator, random, clock } = playing;
    const now = clock.now();
    const step = generator.next({ now, random, free: clients.free(), threads: clients.width(), nodes, skew });
    if (step.kind === 'done') {
      playing.exhausted = true;
      return true;
    }
    if (step.kind === 'wait') {
      playing.generator = step.next;
      playing.open = step.open === true;
      crowded = false;
      if (step.until !== undefined) {
        assert(step.until > now, () => `a generator waits until ${step.until}, which is past at ${now}`);
        return isTime(step.until, clock);
      }
      if (clients.busy() > 0) return false;
      // Nothing is under way and no time was named: nothing could ever wake it.
      playing.exhausted = true;
      return true;
    }
    if (step.at !== undefined && step.at > now) return isTime(step.at, clock);
    playing.generator = step.next;
    if (held) quota--;
    carry(step);
    return true;
  };

  /** Whether the load's time is, or now becomes, what a generator waits for; else it is asked again then. */
  const isTime = (time: Nanos, clock: LoadClock): boolean => {
    if (held) {
      if (leaps-- <= 0) return false;
      clock.leap(time);
      return true;
    }
    const when = clock.await(time);
    if (when === undefined) return true;
    wakeAt(when);
    return false;
  };

  const wakeAt = (time: Nanos): void => {
    if (time >= wake) return;
    wake = time;
    world.at(time, () => {
      if (wake === time) wake = Number.POSITIVE_INFINITY;
      ask();
    });
  };

  const carry = (step: Extract<Step, { kind: 'invoke' }>): void => {
    const number = step.thread ?? choice.pick(clients.free());
    const thread = clients.take(number);
    const { invocation } = step;
    const { process, turn } = thread;
    const node = nodeOf(process);
    const phase = playing?.phase ?? 'main';
    for (const listener of listeners) listener(invocation);
    const index = recorder.invoke(invocation, process, invocation.node ?? node, world.now(), phase, lateSince(step));
    let returned = false;
    const returns = (completion: Completion): void => {
      assert(!returned, () => `the client of process ${process} completed operation ${index} twice`);
      returned = true;
      if (closed) return;
      assertCompletion(completion, invocation);
      recorder.complete(index, completion, world.now());
      // An abandoned operation has no thread any more: the history alone is told.
      if (thread.turn === turn) release(number, invocation, completion);
    };
    const broke = (error: unknown): void => failed(clientError(error, invocation));
    try {
      thread.client ??= options.open(guardedConnection(world.connection(process, node), broke));
      const pending: unknown = thread.client.invoke(invocation, (completion) => {
        try {
          returns(completion);
        } catch (error) {
          failed(error);
        }
      });
      // One that is written as an async function tells of its mistakes by a promise.
      const checked = (given: unknown): void => {
        if (!returned) assertNotReturned(given, invocation);
      };
      if (pending instanceof Promise) pending.then(checked).catch(broke);
      else if (pending !== undefined) checked(pending);
    } catch (error) {
      broke(error);
    }
  };

  /** When it was due, where that was earlier than now. */
  const lateSince = ({ due }: Extract<Step, { kind: 'invoke' }>): Nanos | undefined => {
    if (due === undefined || playing === undefined) return undefined;
    const dueAt = playing.clock.worldTime(due);
    const waited = world.now() - dueAt;
    if (waited <= 0) return undefined;
    if (crowded) {
      queued++;
      longestWait = Math.max(longestWait, waited);
    }
    return dueAt;
  };

  const release = (number: number, invocation: Invocation, completion: Completion): void => {
    clients.release(number, completion.type === 'info');
    if (playing !== undefined) {
      const at = playing.clock.now();
      playing.generator = told(playing.generator, { invocation, completion, at, thread: number });
    }
    ask();
  };

  const finish = (): void => {
    playing = undefined;
    const tell = done;
    done = undefined;
    tell?.();
  };

  const watch: Pressure['watch'] = (listener) => {
    listeners.add(listener);
    return () => {
      listeners.delete(listener);
    };
  };

  return {
    play(generator, phase, whenDone) {
      const random = options.random.split(`workload:${phase}`);
      playing = { generator, phase, random, clock: createLoadClock(world.now), exhausted: false, open: false };
      done = whenDone;
      ask();
    },
    stop() {
      playing = undefined;
      done = undefined;
    },
    abandon: clients.abandon,
    close() {
      closed = true;
      playing = undefined;
      clients.closeAll();
    },
    doubt() {
      if (queued === 0) return undefined;
      const waited = `${Math.round(longestWait / 1e6)} ms`;
      return `${queued} operations waited for a client, up to ${waited}: ${mostClients} were waiting for answers already`;
    },
    pressure: {
      threads: clients.employed,
      busy: clients.busy,
      allow(most, atOnce) {
        const left = clients.allow(most);
        if (atOnce) while (clients.add());
        ask();
        return left;
      },
      pace(factor) {
        held = factor === 0;
        playing?.clock.pace(factor);
        ask();
      },
      skew(next) {
        skew = next;
      },
      go() {
        let went = 0;
        const stop = watch(() => went++);
        quota = clients.free().length;
        // A generator that only ever waits is not followed for ever.
        leaps = 4 * quota + 16;
        ask();
        quota = 0;
        stop();
        return went;
      },
      watch,
    },
  };
}
