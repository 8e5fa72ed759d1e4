/** All calls share the queue of copies, so one sequence runs at a time. */

import { formatCount } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import { defined } from '#harness/core/util/defined';
import type { Given } from '../parts/definition.ts';
import { callerThrough, callsOf, forwardedTo } from '../parts/dependency/forwarding.ts';
import type { Sequences } from '../parts/sequences/definition.ts';
import { drawDelay, drawServerError } from '../parts/sequences/inputs.ts';
import { describeMove, type Move, moveMixOf, playerOf } from '../parts/sequences/moves.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { isSmall, model } from './model.ts';
import type { Promises } from './options.ts';
import { callInBulk } from './scenarios/bulk.ts';

export const generated = sequencesPattern({
  mechanism: 'shadow',
  about: 'Calls overlap while the shadow fails, hangs and works again, or while one version is slower than the other.',
  model,
  sequences,
});

/** More calls would test the capacity of the service, about which nothing is promised. */
const most = { calls: 8, faults: 1 };
/** How long a copy may wait in a queue behind the one before it. */
const copyTime = seconds(1);
const slowAnswer = milliseconds(100);

function sequences({ promises }: Given<Promises>): Sequences<Move> {
  const { production, shadow, share, addedDelay } = promises;
  const time = seconds(0.5) + addedDelay;
  const faultsWith = (status: number | undefined, latencyMs: number) => [
    { text: `the shadow answers HTTP ${status ?? 503}`, options: { ...shadow, ...defined({ status }) } },
    { text: 'the shadow closes its connections', options: { ...shadow, failure: 'close' } },
    { text: 'the shadow hangs', options: { ...shadow, failure: 'hang' } },
    { text: 'the shadow is slow', options: { ...shadow, latencyMs } },
    { text: 'production is slow', options: { ...production, latencyMs } },
  ];
  return {
    times: [time],
    count: most.calls,
    timingAnomalies: ['late-answer', 'too-many-copies', 'wrong-share', 'production-affected'],
    nemeses: ['dependency'],
    moveMix: moveMixOf(['call'], (random) => {
      const status = drawServerError(random);
      const delay = drawDelay(random, slowAnswer);
      return {
        ...random.pick(faultsWith(status, delay / milliseconds(1))),
        lasts: random.pick([0.2, 0.7, 1.5]) * time,
      };
    }),
    describe: describeMove,
    async prepare(controls, newKey) {
      const { soFar, sleep, giveUp } = controls;
      const call = await callerThrough(controls, production, newKey);
      const copies = (): number => callsOf(forwardedTo(soFar(), shadow)).length;
      if (isSmall(share)) await callInBulk(call, share, () => copies() > 0);
      async function finish(): Promise<void> {
        let seen: number;
        do {
          seen = copies();
          await sleep(copyTime);
        } while (copies() > seen);
      }
      return {
        lanes: 1,
        async begin() {
          // The model compares with calls that met a healthy shadow, at the same concurrency.
          await call();
          await Promise.all(Array.from({ length: most.calls }, call));
          return { ...playerOf(controls, most, call), finish };
        },
        reached(history) {
          const { length } = forwardedTo(history, shadow);
          if (length === 0) giveUp('no call was copied');
          return `${formatCount(history.operations.length)} calls had ${formatCount(length)} copies, with ${history.faults.length} faults`;
        },
      };
    },
  };
}
