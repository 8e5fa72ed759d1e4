/** All queries share the workers and their breakers, so one sequence runs at a time. */

import { formatCount } from '../../../harness/core/measure/format.ts';
import type { Given } from '../parts/definition.ts';
import { nameOf } from '../parts/dependency.ts';
import type { Sequences } from '../parts/sequences/definition.ts';
import { describeMove, type Move, paletteOf, playerOf } from '../parts/sequences/moves.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { isComplete, model } from './model.ts';
import type { Promises } from './options.ts';
import { quietTime } from './rules/dispatch.ts';
import { openCoordinator, queryKeys, queryOf, workersOf } from './scenarios/coordinator.ts';

export const generated = sequencesPattern({
  mechanism: 'fan-out',
  about: 'Queries overlap while workers fail, hang, lose their answers, or answer just before or after the deadline.',
  model,
  sequences,
});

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
    palette: paletteOf(queryKeys, (random) => {
      const worker = random.pick(workersOf(given));
      const [failure, verb] = random.pick(failures);
      return {
        text: `${nameOf(worker)} ${verb}`,
        options: { ...worker, failure },
        lasts: random.pick(faultLengths) * deadline,
      };
    }),
    describe: (move) => (typeof move === 'string' ? `query ${move}` : describeMove(move)),
    async prepare(controls) {
      const { recover, send, sleep } = await openCoordinator(controls, given);
      return {
        lanes: 1,
        async begin() {
          // The model compares with two results without faults.
          await recover();
          await recover();
          await sleep(quietTime);
          return playerOf(controls, most, (key) => send(queryOf(key)));
        },
        reached: ({ operations, faults }) =>
          `${formatCount(operations.filter(isComplete).length)} of ${formatCount(operations.length)} queries had a complete result, with ${faults.length} faults`,
      };
    },
  };
}
