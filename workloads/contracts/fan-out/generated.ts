/** All queries share the workers and their breakers, so one sequence runs at a time. */

import { formatCount } from '#harness/core/measure/format';
import type { JsonObject } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import type { Given } from '../parts/definition.ts';
import { nameOf } from '../parts/dependency/dependency.ts';
import { serverErrors } from '../parts/dependency/statuses.ts';
import { describeAnswer } from '../parts/guarded/answers.ts';
import type { Player, Sequences } from '../parts/sequences/definition.ts';
import { describeMove, moveMixOf, playerOf, type Move as SharedMove } from '../parts/sequences/moves.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { varied } from '../parts/sequences/varied.ts';
import { isComplete, model } from './model.ts';
import type { Promises } from './options.ts';
import { quietTime } from './rules/dispatch.ts';
import { type Coordinator, openCoordinator, queryKeys, queryOf, workersOf } from './scenarios/coordinator.ts';
import { askAlone, heldShare, slowLatencyMs } from './scenarios/scripts.ts';

export const generated = sequencesPattern({
  mechanism: 'fan-out',
  about:
    'Queries overlap while workers fail, hang, lose their answers, or answer just before or after the deadline. Others run alone, with another delay at each worker.',
  model,
  sequences,
});

/** A list is a query that runs alone, with the fault of each worker. Only then are its requests known. */
type Move = SharedMove | JsonObject[];

/** More queries would test the capacity of the service, about which nothing is promised. */
const most = { calls: 4, faults: 3 };

const failures = [
  ['error', 'answers HTTP 503'],
  ['close-reply', 'loses its answers'],
  ['hang', 'hangs'],
  ['hang-reply', 'holds its answers'],
] as const;

/** These are shares of the deadline. */
const faultLengths = [0.1, 0.3, 0.6, 1, 1.4];

function sequences(given: Given<Promises>): Sequences<Move> {
  const { deadline } = given.promises;
  return {
    times: [deadline],
    count: most.calls,
    periods: 2,
    timingAnomalies: ['late-answer', 'missing-result', 'late-request', 'leftover-request', 'too-many-requests'],
    nemeses: ['dependency'],
    moveMix: varied<Move>(
      moveMixOf(queryKeys, (random) => {
        const worker = random.pick(workersOf(given));
        const [failure, verb] = random.pick(failures);
        return {
          text: `${nameOf(worker)} ${verb}`,
          options: { ...worker, failure },
          lasts: random.pick(faultLengths) * deadline,
        };
      }),
      (random, move) => vary(random, move, given),
    ),
    describe,
    async prepare(controls) {
      const coordinator = await openCoordinator(controls, given);
      const { recover, sleep } = coordinator;
      return {
        lanes: 1,
        async begin() {
          // The model compares with two results without faults.
          await recover();
          await recover();
          await sleep(quietTime);
          return createPlayer(coordinator, given.promises);
        },
        reached({ operations, faults }) {
          const complete = formatCount(operations.filter(isComplete).length);
          return `${complete} of ${formatCount(operations.length)} queries had a complete result, with ${faults.length} faults`;
        },
      };
    },
  };
}

function describe(move: Move): string {
  if (Array.isArray(move))
    return `at the end, a query alone, whose workers give ${move.map(describeAnswer).join(', ')}`;
  return typeof move === 'string' ? `query ${move}` : describeMove(move);
}

const aloneShare = 0.1;

function vary(random: Random, move: Move, given: Given<Promises>): Move {
  if (!random.chance(aloneShare)) return move;
  const workers = workersOf(given);
  const longestMs = slowLatencyMs(given.promises.deadline, workers);
  const faulty = random.pick(workers);
  const fault = random.pick<JsonObject>([{}, { failure: 'hang-reply' }, { status: random.pick(serverErrors) }]);
  return workers.map((worker) => ({ ...worker, latencyMs: random.int(1, longestMs), ...(worker === faulty && fault) }));
}

/** The queries that run alone wait until the other moves have ended. */
function createPlayer(coordinator: Coordinator, { deadline }: Promises): Player<Move> {
  const shared = playerOf(coordinator, most, (key) => coordinator.send(queryOf(key)));
  const waiting: JsonObject[][] = [];
  return {
    async play(move) {
      if (!Array.isArray(move)) return shared.play(move);
      waiting.push(move);
      return [];
    },
    async finish() {
      if (waiting.length > 0) await coordinator.recover();
      for (const faults of waiting) await askAlone(coordinator, faults, heldShare * deadline);
    },
  };
}
