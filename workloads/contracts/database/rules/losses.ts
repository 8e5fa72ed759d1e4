/** No acknowledged write is lost, or only as many as the team accepts. */

import { maxBy, sumBy } from 'es-toolkit';
import { episodeAt, episodesOf } from '#harness/core/measure/episodes';
import { counted, formatCount, formatDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, measured, valid } from '#harness/core/model/verdict';
import { endOf, injected, successesOf } from '../../parts/history.ts';
import type { Database } from '../options.ts';
import { auditsIn, type Loss, lossesIn } from './audits.ts';
import { claimsIn } from './roles.ts';

const name = 'maxLoss';
/** Two lost writes are of separate losses if they are further apart than this, and a write between them was kept. */
const longestGap = seconds(1);

export const lostWrites = (database: Database): Checker => ({
  name,
  check(history) {
    const { maxLoss } = database;
    const last = auditsIn(history).at(-1);
    if (last === undefined) return abstained(name, 'the data was never read');
    const losses = lossesIn(history);
    const details = (span: Nanos) => ({ promised: maxLoss === 'any' ? null : maxLoss, measured: span, unit: 'time' });
    const worst = maxBy(losses, (loss) => spanOf(loss, history));
    if (worst === undefined) {
      const kept = counted(acknowledgedBefore(last.read, history).length, 'acknowledged write');
      return measured(valid(name, `none of ${kept} was lost.`, details(0)));
    }
    const breaches = losses.filter((loss) => isBreach(loss, history, database));
    const anomalies = breaches.flatMap((loss) => [
      lossOf(loss, history, database),
      ...splitOf(loss, history, database),
    ]);
    const ofWorst = details(spanOf(worst, history));
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because, ofWorst);
    const total = sumBy(losses, ({ writes }) => writes.length);
    const summary = describe(worst, history, database);
    const others = `${formatCount(total)} writes were lost in ${losses.length} losses. In the longest, `;
    return measured(valid(name, `${losses.length > 1 ? others : ''}${summary}.`, ofWorst));
  },
  misses: (history) => ({
    lost: lossesIn(history).flatMap(({ read, writes }) => writes.map((write) => ({ write, read }))),
  }),
});

const acknowledgedBefore = (read: Operation, history: History): Operation[] =>
  successesOf(history, 'add').filter((write) => endOf(write) <= read.calledAt);

/** A replica may fall behind by any time before its primary is lost, so a time limits only what one fault loses. */
const isAmidFaults = ({ read }: Loss, history: History): boolean =>
  episodeAt(episodesOf(history), read.calledAt)?.overlaps === true;

function isBreach(loss: Loss, history: History, { maxLoss }: Database): boolean {
  if (maxLoss === 'any') return false;
  return maxLoss === 0 || (spanOf(loss, history) > maxLoss && !isAmidFaults(loss, history));
}

/** The longest time whose writes are lost. Two crashes in a row lose adjacent writes, and each has its own budget. */
function spanOf({ read, writes }: Loss, history: History): Nanos {
  const lost = new Set(writes);
  const all = acknowledgedBefore(read, history).sort((a, b) => endOf(a) - endOf(b));
  const crashes = injected(history, 'kill', 'power', 'crash-point').map(({ from }) => from);
  let longest = 0;
  let run: { readonly from: Nanos; readonly to: Nanos } | undefined;
  for (const write of all) {
    const at = endOf(write);
    const previous = run?.to ?? at;
    if (crashes.some((crash) => previous < crash && crash <= write.calledAt)) run = undefined;
    if (lost.has(write)) run = { from: run?.from ?? at, to: at };
    else if (run !== undefined && at - run.to > longestGap) run = undefined;
    longest = Math.max(longest, run === undefined ? 0 : run.to - run.from);
  }
  return longest;
}

function describe(loss: Loss, history: History, { maxLoss }: Database): string {
  const all = counted(acknowledgedBefore(loss.read, history).length, 'acknowledged write');
  const count = `${formatCount(loss.writes.length)} of ${all} ${loss.writes.length === 1 ? 'is' : 'are'} gone`;
  const span = spanOf(loss, history);
  const ofTime = isAmidFaults(loss, history) ? ' for a single fault' : '';
  const accepted = maxLoss === 'any' ? 'any' : maxLoss === 0 ? 'none' : `${formatDuration(maxLoss)}${ofTime}`;
  return `${count}${span > 0 ? `, those of ${formatDuration(span)}` : ''} (\`maxLoss\`: ${accepted})`;
}

function lossOf(loss: Loss, history: History, database: Database): Anomaly {
  const { read, writes } = loss;
  const cited = [...new Set([writes[0], ...writes.slice(-1)])];
  return {
    name: 'lost-write',
    because: `Lost write: ${describe(loss, history, database)}.`,
    operations: [...cited, read].map(({ index }) => index),
    values: cited.map(({ input }) => input),
    at: read.calledAt,
  };
}

/** Names the cause if writes were lost while two members claimed to lead. */
function splitOf({ writes, read }: Loss, history: History, { leaderName }: Database): Anomaly[] {
  const claims = claimsIn(history);
  const leadersDuring = (write: Operation) =>
    claims.filter(({ from, to }) => from <= write.calledAt && endOf(write) <= to).map(({ node }) => node);
  const split = writes.filter((write) => leadersDuring(write).length > 1);
  return split.slice(0, 1).map((first) => ({
    name: 'split-brain',
    because: `Split brain: ${leadersDuring(first).join(' and ')} were both the ${leaderName} while ${formatCount(split.length)} of the lost writes were acknowledged.`,
    operations: [first.index, read.index],
    values: [first.input],
    at: read.calledAt,
  }));
}
