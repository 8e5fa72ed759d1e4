/** One sequence runs at a time, so that the sampler sees its pauses. */

import { formatCount } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Given } from '../parts/definition.ts';
import { accepting202 } from '../parts/pipeline.ts';
import type { Player, Sequences } from '../parts/sequences/definition.ts';
import { someOf } from '../parts/sequences/draw.ts';
import { only } from '../parts/sequences/part.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { eventsOf, keptIn, tracesOf } from './rules/events.ts';
import { createEmitter, newTraceId } from './scenarios/emitter.ts';

export const generated = sequencesPattern({
  mechanism: 'sampling',
  about: 'Events come in bursts, in steady streams and after pauses, with changing nodes and error rates.',
  model,
  sequences,
});

/** Events that one client sends one after another. */
interface Series {
  readonly node: NodeId;
  readonly kind: 'success' | 'error' | 'event of one trace' | 'event with a parent';
}

/** A length that is drawn anew each time cannot fall in step with a sampler that counts. */
const longestSeries = 12;

/** These are also sent without their promises, but in few stretches, because they say little about the share. */
const traceKinds: readonly Series['kind'][] = ['event of one trace', 'event with a parent'];
const traceShare = 0.15;

/** A correct sample is empty less than once in 100 million runs that should have kept this many events. */
const surelyKept = 20;

function sequences(given: Given<Promises>): Sequences<Series> {
  const { promises, service } = given;
  const kinds: Series['kind'][] = ['success', 'error'];
  if (promises.consistent) kinds.push('event of one trace');
  if (promises.followsParent) kinds.push('event with a parent');
  return {
    times: [promises.visibleWithin, seconds(1)],
    count: 6,
    periods: 3,
    timingAnomalies: [],
    adapt: accepting202('emit'),
    shows: ['share', 'size'],
    moveMix(random) {
      const nodes = someOf(random, service.clientNodes);
      // A reservoir is checked by its size, for which each event must be left to chance.
      const addsTraces = promises.share !== undefined && random.chance(traceShare);
      const chosen = someOf(random, addsTraces ? traceKinds : kinds);
      return () => ({ node: random.pick(nodes), kind: random.pick(chosen) });
    },
    describe: ({ node, kind }) => `${kind} at ${node}, up to ${longestSeries} in a row`,
    async prepare(controls) {
      const { random, send, soFar, now, giveUp } = controls;
      const { eventOf, tryOperations, readUntil } = createEmitter(controls, promises);
      await tryOperations();
      const player: Player<Series> = {
        async play({ node, kind }) {
          const trace = kind === 'event of one trace' && { traceId: newTraceId(random) };
          const sent: Operation[] = [];
          for (let left = random.int(1, longestSeries); left > 0; left--) {
            const parent = kind === 'event with a parent' && { parentSampled: random.chance(0.5) };
            sent.push(await send(eventOf({ node, isError: kind === 'error', ...trace, ...parent })));
          }
          return sent;
        },
      };
      const end = now() + controls.duration;
      async function isFineSince(from: Nanos): Promise<boolean> {
        // The verdict on the whole history rests on the last read. Checking it after each would slow down a long run.
        const history = now() < end ? only(soFar(), { from, to: now() }) : soFar();
        return (
          eventsOf(history, promises).length > 0 && model(given).every((rule) => rule.check(history).valid === 'valid')
        );
      }
      return {
        lanes: 1,
        async begin() {
          const from = now();
          return { ...player, finish: () => readUntil(() => isFineSince(from)) };
        },
        reached(history) {
          const events = eventsOf(history, promises);
          if (events.length === 0) giveUp('no event was acknowledged `visibleWithin` before the sample was read');
          if (keptIn(events) === 0 && (promises.share ?? 1) * tracesOf(events).length >= surelyKept)
            giveUp('`sample` returned the `id` of no event');
          return `${formatCount(keptIn(events))} of ${formatCount(events.length)} events were kept`;
        },
      };
    },
  };
}
