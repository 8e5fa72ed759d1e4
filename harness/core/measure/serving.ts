/**
 * Whether the clients got anything done. Every run has this checker, since a history in which nothing succeeded breaks no rule:
 * such a run is unknown, never valid. So is one at whose end, with all faults healed, nobody was served any more.
 *
 * A target that serves nobody is convicted only where it has no excuse: it never served before the first fault, or stopped
 * before it, and either that time was long or nothing succeeded after all faults were healed either.
 */

import type { History, Nanos, Operation } from '../model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../model/verdict.ts';
import { neverSwapped } from './comparing.ts';
import { isServed, type Outage, outageInCalm, unservedAtTheEnd } from './outages.ts';

export interface ServingOptions {
  /** The least share of the load's operations that must succeed (0.05). */
  readonly least?: number;
  /**
   * Clients reach the target by sockets of their own, and what they are told may be their own mistake, such as a wrong path.
   * Then only time-outs convict.
   */
  readonly ownSockets?: boolean;
}

const name = 'serving';
const usualShare = 0.05;
/** An action that was asked for so often, and never succeeded, was not tested. */
const oftenAsked = 20;

export const serving = (options: ServingOptions = {}): Checker => ({
  name,
  check: (history) => judge(history, options),
});

/** Which share of the load's operations succeeded; undefined where there was none. */
export function servedShare({ operations }: Pick<History, 'operations'>): number | undefined {
  const load = operations.filter(({ phase }) => phase !== 'final');
  return load.length === 0 ? undefined : load.filter(isServed).length / load.length;
}

function judge(history: History, { least = usualShare, ownSockets = false }: ServingOptions): Verdict {
  const { operations } = history;
  const load = operations.filter(({ phase }) => phase !== 'final');
  if (load.length === 0) return unknown(name, 'no operation was made: give the load more time, or a higher rate');
  const served = load.filter(isServed).length;
  const counted = `${served} of ${load.length} operations of the load succeeded`;
  const details = { served, asked: load.length };

  const outage = outageInCalm(history, load);
  if (outage?.operations.every((operation) => isTargetsFault(operation, ownSockets))) {
    const anomaly = anomalyOf(outage);
    return invalid(name, [anomaly], `${counted}. ${anomaly.because}`, details);
  }
  if (served === 0) {
    return unknown(
      name,
      `none of ${load.length} operations succeeded (${reasonOf(load)}): look at what the client asks for, and where`,
      details,
    );
  }
  const untested = [...new Set(load.map(({ action }) => action))]
    .map((action) => load.filter((operation) => operation.action === action))
    .find((all) => all.length >= oftenAsked && !all.some((operation) => isServed(operation) || isLacking(operation)));
  if (untested !== undefined) {
    const of = `none of ${untested.length} operations \`${untested[0]?.action}\` succeeded (${reasonOf(untested)})`;
    return unknown(name, `${counted}, but ${of}`, details);
  }
  const refused = neverSwapped(load);
  if (refused !== undefined) {
    const of = `all ${refused} compare-and-sets were refused (precondition), though some had expected what was there`;
    return unknown(name, `${counted}, but ${of}: look how the target compares`, details);
  }
  if (served < least * load.length) {
    const share = `${percent(served / load.length)}, and ${percent(least)} are needed to prove anything`;
    return unknown(name, `only ${counted} (${share}; \`leastSuccess\` of the scenario)`, details);
  }
  const late = least === 0 ? [] : unservedAtTheEnd(history);
  if (late.length > 0) {
    const of = `none of the last ${late.length} (${reasonOf(late)})`;
    return unknown(name, `${counted}, but ${of}, with all faults healed: look whether it still runs`, details);
  }
  return valid(name, counted, details);
}

function anomalyOf({ operations, from, until, forGood, stopped }: Outage): Anomaly {
  const when = `from ${seconds(from)} to ${seconds(until)}, ${stopped ? 'though it had served until then, and ' : ''}before any fault`;
  const later = forGood ? ', nor did any after all faults were healed' : '';
  return {
    name: 'unavailable',
    because: `None of ${operations.length} operations succeeded ${when}${later} (${reasonOf(operations)}).`,
    operations: operations.slice(0, 10).map(({ index }) => index),
    at: until,
  };
}

function isTargetsFault({ completion }: Operation, ownSockets: boolean): boolean {
  if (completion.type === 'ok') return false;
  if (ownSockets) return /time[d\s-]*out|no answer/i.test(completion.error);
  return !clientsMistake.test(completion.error);
}

/** The question was wrong, says the target: so the workload is, or the client (the 4xx of HTTP). */
const clientsMistake =
  /^(not-supported|malformed-request)|(^|http|status|code|error)\W{0,3}4\d\d\b|not found|bad request|unauthori[sz]ed|forbidden/i;

const isLacking = ({ completion }: Operation): boolean =>
  completion.type === 'fail' && completion.error.startsWith('not-supported');

/** What most of them were told. */
function reasonOf(operations: readonly Operation[]): string {
  const counts = new Map<string, number>();
  for (const { completion } of operations) {
    if (completion.type !== 'ok') counts.set(completion.error, (counts.get(completion.error) ?? 0) + 1);
  }
  const [most = ['no reason was given', 0] as const] = [...counts].sort(([, a], [, b]) => b - a);
  const [text, times] = most;
  const short = text.length > 120 ? `${text.slice(0, 119)}…` : text;
  return times === operations.length ? short : `${times} times: ${short}`;
}

const percent = (share: number): string => `${Number((100 * share).toPrecision(2))} %`;
const seconds = (time: Nanos): string => `${(time / 1e9).toFixed(2)} s`;
