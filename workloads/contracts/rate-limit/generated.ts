/** Each sequence is one user. */

import { isRejected } from '#checkers/traffic/admission';
import { counted, formatCount } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { commonestError } from '#harness/core/measure/serving';
import { untestedNote } from '#harness/core/model/steps';
import type { NodeId, Operation } from '#harness/core/model/types';
import type { Given } from '../parts/definition.ts';
import { describeCancellation } from '../parts/guarded/answers.ts';
import { isOk } from '../parts/history.ts';
import { cancelingWith, lateCancellation, mayBeCanceled, withCancellations } from '../parts/sequences/cancellation.ts';
import { type Player, type Sequences, usualLanes } from '../parts/sequences/definition.ts';
import { type MoveMix, someOf } from '../parts/sequences/draw.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { decisionsIn, model } from './model.ts';
import type { Promises } from './options.ts';
import { boundsOf } from './rules/bounds.ts';
import {
  type Limiter,
  namingDecisions,
  prepareLimiter,
  reachableLimit,
  tryDecision,
  waitsForRefill,
} from './scenarios/scenario.ts';

export const generated = sequencesPattern({
  mechanism: 'rate-limit',
  about: 'Users send bursts and steady streams, pause, and return in the moment when a window ends.',
  needs: [reachableLimit],
  model,
  sequences,
});

interface Move {
  readonly action: 'request' | 'consume' | 'remaining' | 'reset' | 'exhaust';
  readonly node: NodeId;
  readonly cost?: number;
  readonly cancelAfterMs?: number;
}

/** Single steps reach a limit up to this one. */
const smallLimit = 20;
/** Above this limit, one user who exhausts it keeps the host busy. */
const largeLimit = 100;
/** The chance of a move that undoes what the others have built up. */
const rarely = 0.05;
/** After an error it is unknown whether the request counted. Frequent errors would hide a wrong decision. */
const maxErrorShare = 0.25;

function sequences(given: Given<Promises>): Sequences<Move> {
  const { promises, service, has } = given;
  const { period, capacity, recovery } = boundsOf(promises);
  const hasRoomForUsers = promises.scope === 'user' && (capacity <= largeLimit || has('consume'));
  return {
    times: [period, promises.per],
    count: capacity,
    timingAnomalies: [],
    adapt: (call) => namingDecisions(cancelingWith('requestAndCancel', call)),
    moveMix: has('requestAndCancel') ? withCancellations(moveMixOf(given), canceled) : moveMixOf(given),
    describe({ action, cost, node, cancelAfterMs }) {
      const what = action === 'exhaust' ? 'request until rejected' : action;
      const where = service.clientNodes.length > 1 ? ` at ${node}` : '';
      return cost === undefined
        ? `${what}${where}${describeCancellation(cancelAfterMs)}`
        : `${what} ${formatCount(cost)}${where}`;
    },
    async prepare(controls) {
      const limiter = await prepareLimiter(controls, given);
      if (has('requestAndCancel')) {
        await tryDecision(controls, { action: 'request', key: 'first', input: lateCancellation(given.timeout) });
      }
      await limiter.exhaust('first');
      return {
        lanes: hasRoomForUsers ? usualLanes : 1,
        ...(promises.scope === 'user' && { visit: (user: string) => limiter.volley(user, 1) }),
        async begin(newUser) {
          if (promises.scope === 'global' && waitsForRefill(controls, given)) await controls.sleep(recovery);
          return playerOf(limiter, newUser());
        },
        reached(history) {
          const { operations } = history;
          const errors = operations.filter((one) => !isOk(one) && !isRejected(one) && !mayBeCanceled(one));
          if (errors.length === 0) return decisionsIn(history);
          const failed = `${formatCount(errors.length)} failed (${commonestError(errors)})`;
          if (errors.length > maxErrorShare * operations.length)
            controls.giveUp(`${decisionsIn(history)}, but ${failed}`);
          const unanswered = errors.filter(({ completion }) => hasErrorKind(completion, 'timeout'));
          if (unanswered.length > 0)
            controls.note(
              untestedNote,
              `${counted(unanswered.length, 'request')} got no answer, although there was no fault`,
            );
          return `${decisionsIn(history)}, and ${failed}`;
        },
      };
    },
  };
}

const canceled = (move: Move, cancelAfterMs: number): Move =>
  move.action === 'request' ? { ...move, cancelAfterMs } : move;

const moveMixOf =
  ({ promises, service, has }: Given<Promises>): MoveMix<Move> =>
  (random) => {
    const { capacity } = boundsOf(promises);
    const nodes = someOf(random, service.clientNodes);
    const usual = someOf(random, (['request', 'request', 'consume', 'remaining'] as const).filter(has));
    const rare: Move['action'][] = [];
    if (has('reset')) rare.push('reset');
    if (capacity > smallLimit && !has('consume')) rare.push('exhaust');
    const small = random.int(1, Math.ceil(capacity / 4));
    const costs = someOf(random, [small, small + 1, random.int(1, capacity), random.int(capacity, capacity + 1)]);
    return () => {
      const action = random.pick(rare.length > 0 && random.chance(rarely) ? rare : usual);
      return { action, node: random.pick(nodes), ...(action === 'consume' && { cost: random.pick(costs) }) };
    };
  };

function playerOf(limiter: Limiter, key: string): Player<Move> {
  const { send, volley, flood } = limiter;
  async function exhaust(node: NodeId): Promise<readonly Operation[]> {
    // One request is enough for a user who is already over the limit.
    const probe = await volley(key, 1, [node]);
    if (probe.some(isRejected)) return probe;
    return [...probe, ...(await flood(key, [node]))];
  }
  return {
    async play({ action, node, cost = null, cancelAfterMs }) {
      if (action === 'exhaust') return exhaust(node);
      return [await send({ action, key, node, input: cancelAfterMs === undefined ? cost : { cancelAfterMs } })];
    },
  };
}
