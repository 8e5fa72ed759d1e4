/** All calls share the pool, so one sequence runs at a time. Only the busiest backend fails, because another might be a standby. */

import { formatCount } from '#harness/core/measure/format';
import { wasServed } from '#harness/core/measure/stub-traffic';
import { defined } from '#harness/core/util/defined';
import type { Given } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency/dependency.ts';
import { forwardedTo } from '../parts/dependency/forwarding.ts';
import type { Sequences } from '../parts/sequences/definition.ts';
import { drawServerError } from '../parts/sequences/inputs.ts';
import { describeMove, type Move, moveMixOf, playerOf } from '../parts/sequences/moves.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { poolOf, removalTime } from './scenarios/scenario.ts';

export const generated = sequencesPattern({
  mechanism: 'proxy',
  about:
    'Calls come in bursts and steady streams, while one backend fails or holds its calls for short and long times.',
  model,
  sequences,
});

const most = { calls: 32, faults: 1 };

/** @param status Default: that of the nemesis, 503. */
const faultsWith = (status: number | undefined) => [
  { text: 'a backend closes its connections', options: { failure: 'close' } },
  { text: `a backend answers HTTP ${status ?? 503}`, options: defined({ status }) },
  { text: 'a backend holds its calls', options: { failure: 'hang', contains: 'key' } },
  { text: 'a backend loses its answers to calls', options: { failure: 'close-reply', contains: 'key' } },
];

/** These are shares of the time in which a backend is removed. */
const faultLengths = [0.05, 0.2, 0.5, 0.8];

function sequences({ promises, service }: Given<Promises>): Sequences<Move> {
  const { backends, recovery, checkInterval, ejectFor, maxRequests = 2 } = promises;
  const hosts = stubsOf(service, 'backends', backends).map(({ host }) => host);
  return {
    times: [recovery, checkInterval, ejectFor],
    count: maxRequests * hosts.length,
    periods: 3,
    timingAnomalies: ['dead-backend', 'health-flapping', 'slow-recovery', 'late-answer', 'overloaded-backend'],
    timeoutAnomalies: ['lost-affinity', 'unbalanced-load'],
    nemeses: ['dependency'],
    moveMix: moveMixOf(['call'], (random) => ({
      ...random.pick(faultsWith(drawServerError(random))),
      lasts: random.pick(faultLengths) * removalTime(promises),
    })),
    describe: describeMove,
    async prepare(controls) {
      const { busiest, call, untilUsed } = await poolOf(controls, promises, hosts);
      const aimed = (move: Move): Move =>
        typeof move === 'string' ? move : { ...move, options: { ...move.options, target: busiest } };
      return {
        lanes: 1,
        async begin() {
          // The model must see whether the calls are spread.
          for (let sent = 0; sent < 4 * hosts.length; sent++) await call();
          const { play } = playerOf(controls, most, call);
          return { play: (move) => play(aimed(move)), finish: () => untilUsed(busiest) };
        },
        reached(history) {
          const requests = forwardedTo(history, backends);
          const served = formatCount(requests.filter(wasServed).length);
          return `the backends served ${served} of ${formatCount(requests.length)} requests, with ${history.faults.length} faults of ${busiest}`;
        },
      };
    },
  };
}
