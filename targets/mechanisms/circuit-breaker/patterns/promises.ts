/**
 * What the settings of a circuit breaker promise to the letter. Each of these may never happen, so one case convicts: it opened
 * on fewer calls than the minimum volume, closed before so many trials had succeeded, tried before the reset time or not after it, or
 * still refused calls when it had long been closed. Only the gradual re-enable is a share, and judged as one (`ramp`).
 *
 * Calls whose outcome the client never heard may have been counted by the breaker: they speak for it.
 */

import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { rates, type Sample } from '../../../../checkers/traffic/rates.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import type { Settings } from '../settings.ts';
import { type Call, callsOf, counts, isTrouble, lostCalls, type Move, movesOf, promisesOf } from './calls-index.ts';

/** A transition, and when the state began that it ended. */
interface Turn extends Move {
  readonly since: Nanos;
}

/** In the simulator times are exact but for the way to the client, and for stalls; a busy machine tells them late. */
const toleranceOf = (history: History): Nanos =>
  history.header.world === 'sim' ? milliseconds(5) + longestStall(history) : milliseconds(200);

function turnsOf(history: History): readonly Turn[] {
  const starts = history.events.filter(({ kind }) => kind === 'started');
  const last = new Map<string, Nanos>();
  return movesOf(history).map((move) => {
    const id = `${move.caller} ${move.circuit}`;
    const born = starts.findLast(({ node, at }) => node === move.caller && at <= move.at)?.at ?? 0;
    const since = Math.max(born, last.get(id) ?? 0);
    last.set(id, move.at);
    return { ...move, since };
  });
}

const isOn = ({ caller, circuit }: Move, call: Pick<Call, 'caller' | 'instance'>): boolean =>
  call.caller === caller && (circuit === '*' || call.instance === circuit);

/** What it may have counted without the client knowing. A call may have waited for a paused caller, even after its client had gone. */
function lostDuring(history: History, turn: Turn): number {
  let since = turn.since - toleranceOf(history);
  for (const { nemesis, nodes, from, until = history.endedAt } of history.faults.toReversed())
    if (nemesis === 'pause' && nodes.includes(turn.caller) && until >= since) since = Math.min(since, from);
  return lostCalls(history).filter((lost) => isOn(turn, lost) && lost.calledAt <= turn.at && lost.returnedAt >= since)
    .length;
}

type Judge = (history: History, settings: Settings, turn: Turn) => Omit<Anomaly, 'at'> | undefined;

const volume: Judge = (history, { windowMs, minimumVolume }, turn) => {
  if (turn.from !== 'Closed' || turn.to !== 'Open') return undefined;
  const from = Math.max(turn.since, turn.at - milliseconds(windowMs)) - toleranceOf(history);
  const seen = callsOf(history).filter(
    (call) => isOn(turn, call) && counts(call) && call.calledAt <= turn.at && call.returnedAt > from,
  );
  const most = seen.length + lostDuring(history, turn);
  if (most >= minimumVolume) return undefined;
  return {
    name: 'false-positive',
    because: `${circuitOf(turn)} opened at ${inMs(turn.at)} after at most ${most} ${most === 1 ? 'call' : 'calls'}; fewer than ${minimumVolume} prove nothing.`,
    operations: seen.slice(-5).map(({ index }) => index),
  };
};

const trialsPassed: Judge = (history, settings, turn) => {
  if (turn.from !== 'HalfOpen' || turn.to !== 'Closed') return undefined;
  const tried = callsOf(history).filter(
    (call) =>
      isOn(turn, call) && call.state === 'HalfOpen' && call.calledAt <= turn.at && call.returnedAt >= turn.since,
  );
  const passed = tried.filter((call) => call.outcome === 'ok');
  // Heard before it closed, of a trial that was begun in this very period.
  const failed = tried.find(
    (call) => counts(call) && isTrouble(call, settings) && call.calledAt >= turn.since && call.returnedAt < turn.at,
  );
  const most = passed.length + lostDuring(history, turn);
  if (most >= settings.trialCalls && failed === undefined) return undefined;
  const why =
    failed === undefined
      ? `after ${most} successful trials at most; ${settings.trialCalls} are needed`
      : `although a trial had failed or was slow (operation ${failed.index})`;
  return {
    name: 'closed-too-soon',
    because: `${circuitOf(turn)} closed at ${inMs(turn.at)} ${why}.`,
    operations: [...passed, ...(failed === undefined ? [] : [failed])].slice(-5).map(({ index }) => index),
  };
};

const resetTime: Judge = (history, { resetMs }, turn) => {
  const waited = turn.at - turn.since;
  if (turn.from !== 'Open' || waited >= milliseconds(resetMs) - toleranceOf(history)) return undefined;
  const because = `${circuitOf(turn)} was tried again ${inMs(waited)} after it had opened; the reset time is ${resetMs} ms.`;
  return { name: 'tried-too-soon', because, operations: [] };
};

/** Refused though the circuit had been closed for longer than the ramp. */
function* refusals(history: History, { rampMs }: Settings, turns: readonly Turn[]): Iterable<Anomaly> {
  for (const call of callsOf(history)) {
    if (call.outcome !== 'rejected' || call.state !== 'Closed') continue;
    const closed = turns.findLast((turn) => isOn(turn, call) && turn.at <= call.returnedAt);
    if (closed !== undefined && closed.to !== 'Closed') continue;
    if (closed !== undefined && call.calledAt <= closed.at + milliseconds(rampMs) + toleranceOf(history)) continue;
    const since = closed === undefined ? 'which never was open' : `closed since ${inMs(closed.at)}`;
    yield {
      name: 'refused-while-closed',
      because: `${call.caller} refused a call to ${call.instance} at ${inMs(call.calledAt)} by a circuit ${since}; all are let through after ${rampMs} ms.`,
      operations: [call.index],
      at: call.calledAt,
    };
  }
}

/** Refused by an open circuit, though its reset time was over. */
function* keptOpen(history: History, { resetMs }: Settings, turns: readonly Turn[]): Iterable<Anomaly> {
  const tolerance = toleranceOf(history);
  for (const call of callsOf(history)) {
    if (call.outcome !== 'rejected' || call.state !== 'Open') continue;
    const opened = turns.findLast(
      (turn) => turn.to === 'Open' && isOn(turn, call) && turn.at <= call.returnedAt + tolerance,
    );
    if (opened === undefined || call.calledAt <= opened.at + milliseconds(resetMs) + tolerance) continue;
    const because = `${circuitOf(opened)} refused a call ${inMs(call.calledAt - opened.at)} after it had opened; the reset time is ${resetMs} ms.`;
    yield { name: 'stuck-open', because, operations: [call.index], at: call.calledAt };
    return;
  }
}

/** The way from a client and back, at its slowest. */
const roundTrip = milliseconds(160);

/** A caller that is well ends each call in time, whatever becomes of the dependency. */
function* overdue(history: History, { callTimeoutMs }: Settings): Iterable<Anomaly> {
  const patience = milliseconds(callTimeoutMs) + roundTrip + 4 * toleranceOf(history);
  const faults = history.faults.filter(({ skipped }) => skipped === undefined);
  for (const { index, action, node, calledAt, returnedAt = calledAt } of history.operations) {
    if (action !== 'call' || returnedAt - calledAt <= patience) continue;
    if (
      faults.some(({ nodes, from, until = Infinity }) => nodes.includes(node) && from < returnedAt && until > calledAt)
    )
      continue;
    yield {
      name: 'overdue-call',
      because: `${node} left a call of ${inMs(calledAt)} open for ${inMs(returnedAt - calledAt)}; it gives up after ${callTimeoutMs} ms.`,
      operations: [index],
      at: returnedAt,
    };
  }
}

const judges: readonly Judge[] = [volume, trialsPassed, resetTime];

export const promises: Checker = {
  name: 'promises',
  check(history) {
    const settings = promisesOf(history);
    const turns = turnsOf(history);
    const anomalies: Anomaly[] = turns.flatMap((turn) =>
      judges.flatMap((judge) => {
        const anomaly = judge(history, settings, turn);
        return anomaly === undefined ? [] : [{ ...anomaly, at: turn.at }];
      }),
    );
    anomalies.push(...refusals(history, settings, turns), ...overdue(history, settings));
    // A busy machine may tell of a transition at any time.
    if (history.header.world === 'sim') anomalies.push(...keptOpen(history, settings, turns));
    anomalies.push(...ramp.check(history).anomalies, ...reopening.check(history).anomalies);
    const text = `${turns.length} transitions, ${anomalies.length} against the settings`;
    if (anomalies.length > 0) return invalid('promises', anomalies.slice(0, 10), `${text}. ${anomalies[0]?.because}`);
    return turns.length === 0 ? abstained('promises', 'not judged: no circuit moved') : valid('promises', text);
  },
};

/** Of the ramp; later nearly all are let through anyway. */
const early = 0.3;

/** "Recovery: Gradual re-enable": when a circuit has closed, few calls are let through at first. */
export const ramp: Checker = rates({
  name: 'ramp',
  anomaly: 'no-ramp',
  events: 'calls let through at once',
  because: 'though the circuit had only just closed',
  claim: { atMost: 0.475 },
  pooled: true,
  optional: true,
  samples(history) {
    const { rampFrom } = promisesOf(history);
    // Other settings, another share: the claim is that of the reference.
    return rampFrom + (1 - rampFrom) * early > 0.475 ? [] : letThrough(history, 0, early);
  },
});

/** And from the middle of the ramp on most are let through. */
const reopening: Checker = rates({
  name: 'ramp',
  anomaly: 'no-ramp',
  events: 'calls let through',
  because: 'though the circuit had been closed for half of its ramp',
  claim: { atLeast: 0.5 },
  pooled: true,
  optional: true,
  samples: (history) => letThrough(history, 0.5, 1, true),
});

/**
 * Of each ramp the calls from one share of its time to another.
 *
 * @param withOpen also those that may have been let through and ended later: refusals come back at once, and would outnumber them
 */
function letThrough(history: History, from: number, to: number, withOpen = false): Sample[] {
  const lasts = milliseconds(promisesOf(history).rampMs);
  const turns = turnsOf(history);
  return turns.flatMap((turn, place): Sample[] => {
    if (turn.from !== 'HalfOpen' || turn.to !== 'Closed') return [];
    const next = turns.slice(place + 1).find((one) => one.caller === turn.caller && one.circuit === turn.circuit);
    const until = Math.min(turn.at + to * lasts, next?.at ?? history.endedAt);
    const isIn = (call: Pick<Call, 'caller' | 'instance' | 'calledAt'>): boolean =>
      isOn(turn, call) && call.calledAt > turn.at + from * lasts && call.calledAt < until;
    const asked = callsOf(history).filter(
      (call) => isIn(call) && (call.returnedAt < until || (withOpen && call.outcome !== 'rejected')),
    );
    const passed = asked.filter(({ outcome }) => outcome !== 'rejected');
    const lost = withOpen ? lostCalls(history).filter(isIn).length : 0;
    if (asked.length === 0) return [];
    const what = `${circuitOf(turn)} after it closed at ${inMs(turn.at)}`;
    const operations = passed.slice(0, 5).map(({ index }) => index);
    return [{ what, events: passed.length + lost, trials: asked.length + lost, at: turn.at, operations }];
  });
}

const circuitOf = ({ caller, circuit }: Move): string =>
  `${caller}'s circuit ${circuit === '*' ? 'for all' : `of ${circuit}`}`;
const inMs = (time: Nanos): string => `${Math.round(time / 1e6)} ms`;
