/** Short sequences, each on one lock. A replicated lock also gets the rounds of the search. */

import { formatCount } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Connection } from '#harness/core/model/target';
import type { Fault, History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Call, Given, PatternDefinition } from '../parts/definition.ts';
import { namesIn } from '../parts/dependency/keys.ts';
import { describeCancellation } from '../parts/guarded/answers.ts';
import { successesOf } from '../parts/history.ts';
import { never } from '../parts/intervals.ts';
import { transitMargin } from '../parts/limits.ts';
import { withFailoverHint } from '../parts/replicas/failover.ts';
import { generatedPattern } from '../parts/search.ts';
import {
  cancelTimeOf,
  lateCancellation,
  reachesCancellation,
  withCancellations,
} from '../parts/sequences/cancellation.ts';
import type { Player, Sequences } from '../parts/sequences/definition.ts';
import { usualLanes } from '../parts/sequences/definition.ts';
import { type MoveMix, someOf } from '../parts/sequences/draw.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { tryOut } from '../parts/try-out.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { isGrant, isRefusal } from './rules/holds.ts';
import { waitsIn } from './rules/queues.ts';
import { failover } from './scenarios/failover.ts';
import type { Locks, Use } from './scenarios/scenario.ts';
import { locksOf, tryOperations } from './scenarios/scenario.ts';

/** The pattern of a lock without `failsOver`. */
export const sequencesOnly = sequencesPattern({
  mechanism: 'lock',
  about:
    'Owners ask for a lock in bursts, at a steady pace and in the moment when its lease ends. Holders and former holders release it, renew it, or let it expire.',
  model,
  sequences,
});

export const generated: PatternDefinition<Promises> = {
  ...sequencesOnly,
  scenarios: [...generatedPattern('lock', failover).scenarios, ...sequencesOnly.scenarios],
};

type Move =
  | { readonly action: 'acquire'; readonly node: NodeId; readonly keeps: boolean; readonly cancelAfterMs?: number }
  | { readonly action: Use; readonly by: 'latest' | 'previous' };

/** Paces the sequences of a lock without a lease. */
const holdTime = milliseconds(600);
/** Long enough for a second grant to show. */
const shortHold = milliseconds(20);
/** Each waiter may block a thread of the service. With too many, none would be left for the release. */
const maxWaiters = 8;
/** For one lock. */
const maxOpen = { waits: 4, refuses: 8 };
const longestPatience = milliseconds(2500);

function sequences({ promises, service, has, timeout }: Given<Promises>): Sequences<Move> {
  const { lease, freedWithin, maxWait } = promises;
  const uses = (['release', 'renew', 'isHeld', 'write'] as const).filter(has);
  const others = uses.flatMap((action): Move[] => [
    { action, by: 'latest' },
    { action, by: 'previous' },
  ]);
  const moveMix: MoveMix<Move> = (random) => {
    const nodes = someOf(random, service.clientNodes);
    const keeps = someOf(random, [true, false]);
    const chosen = someOf(random, others);
    const requestShare = random.pick([0.3, 0.6, 1]);
    return () =>
      random.chance(requestShare)
        ? { action: 'acquire', node: random.pick(nodes), keeps: random.pick(keeps) }
        : random.pick(chosen);
  };
  return {
    times: [lease === 'none' ? holdTime : lease, freedWithin, maxWait && Math.min(maxWait, longestPatience)],
    count: 5,
    periods: 3,
    timingAnomalies: ['stuck-lock', 'late-answer'],
    // Only another node can grant a lock whose lease has ended during a pause.
    ...(lease !== 'none' && service.clientNodes.length > 1 && { pauses: [1.5 * lease] }),
    adapt: (call, connection) => canceling(call, connection, promises),
    shows: ['grantsWhenFree', 'handsOverWithin'],
    moveMix: has('acquireAndCancel') ? withCancellations(moveMix, canceled) : moveMix,
    describe: (move) =>
      move.action === 'acquire'
        ? `acquire${move.keeps ? '' : ' and release'} at ${move.node}${describeCancellation(move.cancelAfterMs)}`
        : `${move.action} by the ${move.by} holder`,
    async prepare(controls) {
      const locks = locksOf(controls, promises, has('write'));
      await tryOperations(locks);
      if (has('acquireAndCancel')) await tryCanceling(locks, timeout);
      const waits = !(await refusesSoon(locks));
      const room = { perLock: waits ? maxOpen.waits : maxOpen.refuses, left: waits ? maxWaiters : never };
      return {
        lanes: usualLanes,
        begin: async (newKey) => playerOf(locks, newKey(), room, Math.min(longestPatience, timeout / 2), has('isHeld')),
        reached(history) {
          const proof = reached(history, locks);
          return service.nodes.length > 1 && promises.failsOver === undefined ? withFailoverHint(locks, proof) : proof;
        },
      };
    },
  };
}

const canceled = (move: Move, cancelAfterMs: number): Move =>
  move.action === 'acquire' ? { ...move, cancelAfterMs } : move;

/** A canceled request may still reach a store, and leave the lock to expire. Without a lease, it must leave nothing behind. */
const canceling =
  (call: Call, connection: Connection, { lease }: Promises): Call =>
  async (invocation) => {
    if (cancelTimeOf(invocation) === undefined) return call(invocation);
    const calledAt = connection.now();
    const completion = await call({ ...invocation, action: 'acquireAndCancel' });
    const isGranted = completion.type === 'ok' && completion.output !== false;
    if (isGranted || lease === 'none') return completion;
    return reachesCancellation(invocation, connection.now() - calledAt)
      ? { type: 'info', error: 'canceled' }
      : completion;
  };

async function tryCanceling(locks: Locks, timeout: Nanos): Promise<void> {
  const input = { owner: 'owner-0', ...lateCancellation(timeout) };
  const answer = await tryOut(locks, () => ({ action: 'acquire', key: locks.newKey(), input }));
  if (isGrant(answer)) await locks.use('release', answer);
}

async function refusesSoon({ take, visit, use, sleep }: Locks): Promise<boolean> {
  const holder = await take();
  const contender = visit(holder.key);
  await Promise.race([contender, sleep(seconds(1) + transitMargin)]);
  await use('release', holder);
  return isRefusal(await contender);
}

/** How many requests may be open. All sequences share it. */
interface Room {
  readonly perLock: number;
  left: number;
}

/** @param patience after this wait, the holders make way, because nothing is known about a lock once a request has timed out */
function playerOf(locks: Locks, key: string, room: Room, patience: Nanos, canCheck: boolean): Player<Move> {
  const { ask, askAndCancel, use, visit, sleep, now, soFar, clientNodes, lease } = locks;
  const grants: Operation[] = [];
  const unreleased = new Set<Operation>();
  const lastCalls = new Map<Operation, Promise<Operation>>();
  let open = 0;
  let overdue = 0;
  let hasOutlastedLease = false;
  const pauseOf = (node: NodeId): Fault | undefined =>
    soFar().faults.find(({ nodes, until }) => until === undefined && nodes.includes(node));
  /** A pause may be longer than the timeout of a request, so clients turn to the other nodes. */
  const isAvoided = (node: NodeId): boolean => clientNodes.length > 1 && pauseOf(node) !== undefined;

  /** An owner makes one call at a time, as the libraries expect. */
  function act(action: Use, grant: Operation): Promise<Operation> {
    if (action === 'release') unreleased.delete(grant);
    const call = Promise.resolve(lastCalls.get(grant)).then(() => use(action, grant));
    lastCalls.set(grant, call);
    return call;
  }
  const releaseAll = (): Promise<Operation[]> => Promise.all([...unreleased].map((grant) => act('release', grant)));

  async function acquire(node: NodeId, keeps: boolean, cancelAfterMs?: number): Promise<Operation[]> {
    open++;
    room.left--;
    const request = cancelAfterMs === undefined ? ask(key, node) : askAndCancel(key, node, cancelAfterMs);
    const timelyAnswer = await Promise.race([request, sleep(patience)]);
    if (timelyAnswer === undefined) {
      overdue++;
      await Promise.all([releaseAll(), request]);
      overdue--;
    }
    open--;
    room.left++;
    const answer = await request;
    if (!isGrant(answer)) return [answer];
    grants.push(answer);
    unreleased.add(answer);
    if (keeps && overdue === 0) return [answer];
    await sleep(shortHold);
    return [answer, await act('release', answer)];
  }

  return {
    async play(move) {
      if (move.action === 'acquire')
        return open < room.perLock && room.left > 0 && !isAvoided(move.node)
          ? acquire(move.node, move.keeps, move.cancelAfterMs)
          : 'skipped';
      const grant = grants.at(move.by === 'latest' ? -1 : -2);
      return grant === undefined || isAvoided(grant.node) ? 'skipped' : [await act(move.action, grant)];
    },
    async beforeResume(paused) {
      const pause = pauseOf(paused);
      const other = clientNodes.find((node) => node !== paused);
      if (pause === undefined || other === undefined || now() - pause.from < lease) return;
      hasOutlastedLease = true;
      await Promise.all([...unreleased].filter(({ node }) => node !== paused).map((grant) => act('release', grant)));
      await acquire(other, false);
    },
    async finish() {
      if (hasOutlastedLease && canCheck) {
        // By then, the paused holders must know what they have lost.
        await sleep(lease + transitMargin);
        await Promise.all([...unreleased].map((grant) => act('isHeld', grant)));
      }
      await releaseAll();
      await visit(key, grants[0]?.node);
    },
  };
}

function reached(history: History, { promises, giveUp }: Locks): string {
  const inSequences = (operations: readonly Operation[]): number =>
    operations.filter(({ key = '' }) => namesIn('key', key).length > 0).length;
  const grants = inSequences(history.operations.filter(isGrant));
  const waits = inSequences(waitsIn(history, promises));
  const renewed = inSequences(successesOf(history, 'renew'));
  if (waits === 0) giveUp('no owner asked for a lock that was held');
  const proof = `${formatCount(grants)} requests were granted and ${formatCount(waits)} met a held lock`;
  return renewed === 0 ? proof : `${proof}, with ${formatCount(renewed)} renewals`;
}
