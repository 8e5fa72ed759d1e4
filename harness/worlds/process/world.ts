/**
 * The process world: runs each node as a local process that speaks the Maelstrom protocol, in real time, connected by the
 * simulator's network.
 *
 * A seed determines the faults, delays and losses, but not how the processes are scheduled. A run can therefore be
 * repeated, but not replayed exactly.
 */

import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Json, JsonObject, Message, Nanos, NodeId } from '../../core/model/types.ts';
import type { World, WorldOptions } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import { createRandom } from '../../core/util/random.ts';
import { createDelay } from '../sim/network/delay.ts';
import { type NetworkOptions, networkDefaults } from '../sim/options.ts';
import { createCluster } from './cluster.ts';
import { Machine } from './machine.ts';
import { isClient } from './message.ts';
import { createRouter } from './router.ts';
import { createRpc } from './rpc.ts';
import { serviceNames } from './services.ts';
import { createTimerQueue } from './timer-queue.ts';
import { startWatchdog } from './watchdog.ts';

export interface ProcessOptions {
  /** Starts one node: an absolute path or a name in PATH, followed by its arguments. */
  readonly command: readonly [program: string, ...args: string[]];
  /** Path prefix of the nodes' standard error logs: `<logs>.<node>.log`. */
  readonly logs: string;
  /** Requests that each node gets after `init`, such as the topology. Each needs a response, which may be an error. */
  readonly setupMessages?: (node: NodeId, nodes: readonly NodeId[]) => readonly JsonObject[];
  /** Default: the simulator's network, with in-order delivery on each link. */
  readonly network?: Partial<NetworkOptions>;
}

/** The median one-way delay between a client and a node. It ignores `--latency`, because slow clients hide stale reads. */
const clientDelay: Nanos = 400_000;

/** @throws HarnessError if a node cannot be started or does not respond to `init` */
export async function createProcessWorld(options: WorldOptions & ProcessOptions): Promise<World> {
  const { roles, recorder, command } = options;
  const ids = Object.keys(roles);
  const random = createRandom(options.seed);
  const mark = randomBytes(8).toString('hex');
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-process-'));
  mkdirSync(join(options.logs, '..'), { recursive: true });
  const watchdog = startWatchdog(mark, folder);
  const timers = createTimerQueue();
  const machines = new Map<NodeId, Machine>();
  const loop = createRunLoop();
  // Anything that happens while the nodes start is recorded at time 0.
  let start = Number.POSITIVE_INFINITY;
  const runTime = (time: Nanos): Nanos => Math.max(0, time - start);
  const now = (): Nanos => runTime(timers.now);

  const drawDelay = createDelay(networkDefaults.delay, random.split('clients'));
  const localDelay = (): Nanos => drawDelay(clientDelay);
  const rpc = createRpc(timers, localDelay, loop.guard);
  const recordMessage = (message: Message): void => {
    if (!loop.isClosed()) recorder.message(message);
  };
  const record = options.messages ? recordMessage : undefined;
  const { network } = options;
  const router = createRouter({
    ids,
    machines,
    timers,
    random,
    network,
    localDelay,
    runTime,
    toClient: rpc.respond,
    record,
  });

  let closing: Promise<unknown> | undefined;
  const close = async (): Promise<void> => {
    timers.clear();
    rpc.close();
    loop.close();
    closing ??= Promise.all([...[...machines.values()].map((machine) => machine.close()), watchdog.finish()]);
    await closing;
  };

  try {
    for (const [index, id] of ids.entries()) {
      const machine: Machine = new Machine({
        id,
        index,
        command,
        mark,
        watchdog,
        folder: join(folder, id),
        logFile: `${options.logs}.${id}.log`,
        init: { type: 'init', node_id: id, node_ids: ids },
        setup: options.setupMessages?.(id, ids) ?? [],
        isKnown: (name) => machines.has(name) || serviceNames.includes(name) || isClient(name),
        onMessage: (envelope) => loop.guard(() => router.route(machine, envelope)),
        onEvent(kind, name) {
          if (!loop.isClosed()) recorder.event({ at: now(), node: id, kind, ...defined({ name }) });
        },
        onError: loop.fail,
        request: (body) => rpc.requestAsHarness(machine, body),
        resetRequests: () => rpc.reset(id),
      });
      machines.set(id, machine);
    }
    // Invalid output is a more useful error than the startup timeout that would follow it.
    await Promise.race([startAll([...machines.values()]), loop.failure]);
  } catch (error) {
    await close();
    throw error;
  }
  start = timers.now;

  return {
    kind: 'process',
    now,
    cluster: createCluster({
      roles,
      machines,
      router,
      now,
      sleep: (duration) => new Promise((resolve) => timers.at(timers.now + Math.max(0, duration), resolve, undefined)),
      leader: (since, except) => router.leader(since === undefined ? undefined : start + since, except),
      onChange: loop.wake,
    }),
    at: (time, action) => timers.at(start + time, loop.guard, action),
    connection: (process, node) => ({
      process,
      node,
      nodes: ids,
      random: random.split(`client:${process}`),
      now,
      after: (delay, action) => timers.at(timers.now + delay, loop.guard, action),
      request(to, body: Json, timeout, done) {
        const machine = machines.get(to);
        if (machine === undefined) throw new Error(`there is no node ${to}`);
        rpc.request(`c${process + 1}`, machine, body as JsonObject, timeout, done);
      },
      address: () => {
        throw new Error(
          'nodes in the process world have no addresses: they communicate over standard input and output',
        );
      },
    }),
    run: loop.run,
    close,
  };
}

async function startAll(machines: readonly Machine[]): Promise<void> {
  await Promise.all(machines.map((machine) => machine.boot()));
  await Promise.all(machines.map((machine) => machine.setUp()));
}

/** Implements `World.run`, and turns errors in callbacks into its rejection. */
function createRunLoop() {
  let closed = false;
  let failed = false;
  let reject: (error: unknown) => void = () => {};
  let checkFinished: (() => void) | undefined;
  /** Rejects with the first error. */
  const failure = new Promise<never>((_resolve, rejectFailure) => {
    reject = rejectFailure;
  });
  failure.catch(() => {});
  const wake = (): void => checkFinished?.();
  const fail = (error: unknown): void => {
    failed = true;
    reject(error);
    wake();
  };
  return {
    failure,
    fail,
    wake,
    isClosed: () => closed,
    guard(action: () => void): void {
      if (closed) return;
      try {
        action();
      } catch (error) {
        fail(error);
      }
      wake();
    },
    run: (finished: () => boolean): Promise<void> =>
      new Promise((resolve) => {
        // Nemeses make progress through promises, which do not call `wake`, so poll as well.
        const poll = setInterval(wake, 5);
        checkFinished = () => {
          if (!failed && !closed && !finished()) return;
          clearInterval(poll);
          checkFinished = undefined;
          resolve(failed ? failure : undefined);
        };
        wake();
      }),
    close(): void {
      closed = true;
      wake();
    },
  };
}
