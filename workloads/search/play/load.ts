/** The requests and hooks of one round, which nothing waits for until its end. */

import { isOk } from '#harness/core/measure/outcomes';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { NodeId, Operation } from '#harness/core/model/types';
import type { Round } from '#harness/core/search/round';
import { createRandom, type Random } from '#harness/core/util/random';
import type { RandomHook } from '../background.ts';
import { someOf } from '../draws.ts';
import { defaultClients } from '../generation.ts';
import type { PlayState } from './state.ts';

export interface RoundLoad {
  /** Sends one operation of the load to a node. */
  send(node: NodeId | undefined, random: Random): void;
  /** Has `finish` wait for this work too. */
  track(work: Promise<unknown>): void;
  /** Ends the load and the hooks in the background. Returns whether there were any. */
  stop(): boolean;
  /** Stops, and waits for all answers. */
  finish(): Promise<void>;
}

/**
 * The share of operations with a long timeout (`isPatient`), of which each round picks one. Only such an operation sees
 * what a deposed leader answers. It makes a round longer, so most rounds have none.
 */
const longTimeoutShares = [0, 0, 0.3];
const pauseAfterError = milliseconds(200);

export function startLoad(
  search: PlayState,
  { rate, hooksEveryMs, stream }: Pick<Round, 'rate' | 'hooksEveryMs' | 'stream'>,
): RoundLoad {
  const { generation, leaders, clientNodes, sleep, now } = search;
  const { operate, clients = defaultClients, groupSizes, hooks, replicas } = generation;
  const random = createRandom(stream);
  const longTimeoutShare = random.pick(longTimeoutShares);
  const freeClients = new Set(Array.from({ length: clients }, (_, client) => client));
  const open = new Set<Promise<unknown>>();
  let isRunning = rate > 0 || hooksEveryMs !== undefined;
  let failure: { readonly error: unknown } | undefined;

  function track(work: Promise<unknown>): void {
    const tracked = work
      .catch((error: unknown) => {
        failure ??= { error };
      })
      .finally(() => open.delete(tracked));
    open.add(tracked);
  }
  const perform = (client: number, node: NodeId | undefined, draws: Random): Promise<Operation | undefined> =>
    operate(client, { node, isPatient: draws.chance(longTimeoutShare), random: draws });

  /** Sends a client's next operation. If there is a leader, one client stays at each node, and the rest follow it. */
  async function sendAs(client: number): Promise<void> {
    freeClients.delete(client);
    const followsLeader = replicas?.electsLeader === true && client >= clientNodes.length;
    const operation = await perform(client, followsLeader ? leaders.among(clientNodes) : undefined, random);
    if (operation !== undefined && !isOk(operation) && isRunning) await sleep(pauseAfterError);
    freeClients.add(client);
  }
  async function sendAtRate(): Promise<void> {
    for (let due = now(); isRunning;) {
      const size = groupSizes === undefined ? 1 : random.pick(groupSizes);
      due += random.exponential(seconds(size) / rate);
      if (due > now()) await sleep(due - now());
      for (let sent = 0; sent < size && isRunning && freeClients.size > 0; sent++)
        track(sendAs(random.pick([...freeClients])));
    }
  }
  /** A hook may begin while another one runs. */
  async function callHooks(everyMs: number): Promise<void> {
    const draws = random.split('hooks');
    const chosen = someOf(draws, hooks);
    const running = new Set<RandomHook>();
    while (isRunning && chosen.length > 0) {
      await sleep(draws.exponential(milliseconds(everyMs)));
      const hook = draws.pick(chosen);
      if (!isRunning || running.has(hook)) continue;
      running.add(hook);
      track(hook().finally(() => running.delete(hook)));
    }
  }
  if (rate > 0) void sendAtRate();
  if (hooksEveryMs !== undefined) void callHooks(hooksEveryMs);

  return {
    send: (node, draws) => track(perform(draws.int(0, clients - 1), node, draws)),
    track,
    stop() {
      const wasRunning = isRunning;
      isRunning = false;
      return wasRunning;
    },
    async finish() {
      isRunning = false;
      while (open.size > 0) await Promise.all(open);
      if (failure !== undefined) throw failure.error;
    },
  };
}
