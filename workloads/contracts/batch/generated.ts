/** All items share the batches, so one sequence runs at a time. */

import { formatCount } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { History } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import type { Given } from '../parts/definition.ts';
import { serverErrors } from '../parts/dependency/statuses.ts';
import { never } from '../parts/intervals.ts';
import type { Player, Sequences } from '../parts/sequences/definition.ts';
import { describeMove, type Move, moveMixOf, playFault, type TimedFault } from '../parts/sequences/moves.ts';
import { only } from '../parts/sequences/part.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { varied } from '../parts/sequences/varied.ts';
import { tryOut } from '../parts/try-out.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { batchesOf, disturbancesOf, itemsOf, owedItems } from './rules/items.ts';
import { drain } from './scenarios/drain.ts';
import {
  flushCall,
  fullSizeOf,
  largestBurst,
  longestDelay,
  openProducer,
  type Producer,
  readingAcknowledgements,
} from './scenarios/producer.ts';
import { findCachedKey, repeatKey, withRepeats } from './scenarios/repeats.ts';

export const generated = sequencesPattern({
  mechanism: 'batch',
  about:
    'Items come in bursts, in steady streams and in the moment of a flush, while the sink is fast, slow or failing.',
  model,
  sequences,
});

/** The share of failures among the faults. It is small, because little is promised about the items near one. */
const failureShare = 0.15;
/** Some protocols, such as OTLP, forbid sending a batch again after HTTP 500. */
const transientErrors = serverErrors.filter((status) => status !== 500);
/** A breaker may be open for a while. */
const longestBackoff = seconds(60);

function sequences({ promises, has }: Given<Promises>): Sequences<Move> {
  return {
    times: [promises.maxWait],
    count: Math.min(fullSizeOf(promises), largestBurst),
    timingAnomalies: ['late-flush', 'early-flush', 'unanswered-call', 'too-many-batches'],
    // `redeliversWithin` is about one failure, and a timeout may be the second.
    timeoutAnomalies: ['lost-item'],
    nemeses: ['dependency'],
    adapt: (call) => withRepeats(readingAcknowledgements(call, promises)),
    moveMix: varied<Move>((random) => {
      const next = moveMixOf(['submit'], () => drawFault(random, promises))(random);
      const flushShare = has('flush') ? random.pick([0, 0, 0.2]) : 0;
      return () => (random.chance(flushShare) ? 'flush' : next());
    }, vary),
    describe: describeMove,
    async prepare(controls, newKey) {
      const producer = await openProducer(controls, promises, newKey);
      if (has('flush')) await tryOut(controls, () => flushCall);
      const cachedKey = await findCachedKey(producer, promises);
      return {
        lanes: 1,
        begin: async () => createPlayer(producer, promises, cachedKey),
        reached(history) {
          const items = itemsOf(history, promises).filter(({ taken }) => taken.length > 0);
          if (items.length === 0) controls.giveUp('the sink took no item');
          return `${formatCount(items.length)} items reached the sink in ${formatCount(batchesOf(items).length)} batches, with ${history.faults.length} faults`;
        },
      };
    },
  };
}

function drawFault(random: Random, { dependency, maxWait }: Promises): TimedFault {
  const lasts = random.pick([0.3, 1.1, 1.6]) * Math.min(maxWait, longestDelay);
  if (random.chance(failureShare)) {
    const failure = random.pick(['error', 'close-reply']);
    const text = `one batch may ${failure === 'error' ? 'get HTTP 503' : 'lose its answer'}`;
    return { text, options: { ...dependency, failure, times: 1 }, lasts };
  }
  const latencyMs = Math.ceil((random.pick([0.3, 0.9]) * lasts) / 1e6);
  return { text: `the sink takes ${latencyMs} ms per batch`, options: { ...dependency, latencyMs }, lasts };
}

const submitAmongRepeats = 'submit, and repeat an old key if the service has cached it';
const repeatShare = 0.25;

function vary(random: Random, move: Move): Move {
  if (move === 'submit') return random.chance(repeatShare) ? submitAmongRepeats : move;
  if (typeof move === 'string' || move.options.failure !== 'error') return move;
  const status = random.pick(transientErrors);
  return { ...move, text: `one batch may get HTTP ${status}`, options: { ...move.options, status } };
}

function createPlayer(producer: Producer, promises: Promises, cachedKey: string | undefined): Player<Move> {
  const { submit, newKeys, send, now, until, sleep } = producer;
  const from = now();
  // Polling the whole history would slow down a long run.
  const soFar = (): History => only(producer.soFar(), { from, to: now() });
  let hasFailed = false;
  let slowUntil = 0;
  let backlog = 0;
  const hasResumed = (): boolean => disturbancesOf(soFar(), itemsOf(soFar(), promises)).every(({ to }) => to < never);
  return {
    async play(move) {
      if (move === 'flush') return [await send(flushCall)];
      if (typeof move === 'string') {
        // A queue may drop what it has no room for.
        backlog = now() < slowUntil ? backlog + 1 : 0;
        if (backlog > 2 * fullSizeOf(promises)) return 'skipped';
        if (move !== submitAmongRepeats || cachedKey === undefined) return submit(newKeys(1));
        const sent = await Promise.all([submit(newKeys(1)), repeatKey(producer, promises, cachedKey)]);
        return sent.flat();
      }
      const { latencyMs } = move.options;
      if (latencyMs === undefined) {
        // `redeliversWithin` is about a batch that has failed once.
        if (hasFailed) return 'skipped';
        hasFailed = true;
      } else {
        // Latencies would add up.
        if (now() < slowUntil) return 'skipped';
        slowUntil = now() + move.lasts + milliseconds(Number(latencyMs));
      }
      return playFault(producer, move);
    },
    async finish() {
      await sleep(Math.max(0, slowUntil - now()));
      await drain({ ...producer, soFar }, promises);
      // A new item could flush those that are stuck, and so hide them from the model.
      if (owedItems(soFar(), promises).length > 0 || hasResumed()) return;
      await until(longestBackoff, 'no new item reached the sink after a fault', async () => {
        await submit(newKeys(1));
        await drain({ ...producer, soFar }, promises, hasResumed);
        return hasResumed();
      });
    },
  };
}
