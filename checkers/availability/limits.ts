/**
 * What a service may cost its clients: the share of errors and the 99th percentile of latency, in calm, under faults and after them.
 * It measures always, and convicts where a limit is given and passed.
 *
 * A compare-and-set whose expectation was wrong is an answer, and no error. Calls that waited for a free client have waited for
 * the service, so their time counts from when they were due.
 */

import type { Fault, History, Operation } from '../../harness/core/model/types.ts';
import {
  type Anomaly,
  type Checker,
  invalid,
  measured,
  unknown,
  type Verdict,
  valid,
} from '../../harness/core/model/verdict.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';

export interface Limit {
  /** From 0 to 1. */
  readonly errors?: number;
  readonly p99Ms?: number;
}

export interface LimitsOptions {
  /** Before the first fault. */
  readonly calm?: Limit;
  readonly faults?: Limit;
  /** Once a fault is healed, until the next one. */
  readonly after?: Limit;
  /** How long after a heal the fault still counts as standing (1000). */
  readonly recoveryMs?: number;
}

const phases = ['calm', 'faults', 'after'] as const;
export type Phase = (typeof phases)[number];
const words: Readonly<Record<Phase, string>> = { calm: 'in calm', faults: 'under faults', after: 'after faults' };
const name = 'limits';

export interface Service {
  readonly phase: Phase;
  readonly operations: number;
  /** Share of all. */
  readonly errors: number;
  /** Of those that were answered; absent where none was. */
  readonly p99Ms?: number;
}

/** @throws HarnessError for a limit that there is not: nobody would notice that it is never passed */
export function limits(options: LimitsOptions = {}): Checker {
  refuseUnknown(options, [...phases, 'recoveryMs']);
  for (const phase of phases) refuseUnknown(options[phase] ?? {}, ['errors', 'p99Ms']);
  return { name, check: (history) => judge(history, options) };
}

function refuseUnknown(given: object, known: readonly string[]): void {
  const stranger = Object.keys(given).find((key) => !known.includes(key));
  if (stranger === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The checker \`limits\` knows no \`${stranger}\`.`,
    hint: `It takes ${known.join(', ')} there.`,
  });
}

function judge(history: History, options: LimitsOptions): Verdict {
  const found = serviceOf(history, options.recoveryMs);
  const text = found.map(serviceText).join('; ');
  const unseen = phases.find((phase) => options[phase] !== undefined && !found.some((one) => one.phase === phase));
  const anomalies = found.flatMap((one) => passed(one, options[one.phase] ?? {}));
  const details = Object.fromEntries(found.map(({ phase, ...rest }) => [phase, { ...rest }]));
  if (anomalies.length > 0) return measured(invalid(name, anomalies, text, details));
  if (unseen !== undefined)
    return measured(unknown(name, `no operation was called ${words[unseen]}; ${text}`, details));
  return measured(valid(name, text, details));
}

export const serviceText = ({ phase, errors, p99Ms }: Service): string =>
  `${words[phase]} ${percent(errors)} errors${p99Ms === undefined ? '' : `, 99 % within ${inMs(p99Ms)}`}`;

/** How clients were served in each phase that there was. */
export function serviceOf({ operations, faults }: History, recoveryMs = 1000): readonly Service[] {
  const real = faults.filter(({ skipped }) => skipped === undefined);
  const load = operations.filter(({ phase }) => phase !== 'final');
  const at = load.map((operation) => phaseOf(operation, real, recoveryMs * 1e6));
  return phases.flatMap((phase): Service[] => {
    const its = load.filter((_, index) => at[index] === phase);
    if (its.length === 0) return [];
    const times = its
      .filter(isAnswered)
      .map(latencyOf)
      .sort((a, b) => a - b);
    const p99 = times[Math.ceil(times.length * 0.99) - 1];
    const errors = 1 - its.filter(isAnswered).length / its.length;
    return [{ phase, operations: its.length, errors, ...(p99 === undefined ? {} : { p99Ms: p99 / 1e6 }) }];
  });
}

function phaseOf({ calledAt, returnedAt = calledAt }: Operation, faults: readonly Fault[], recovery: number): Phase {
  const stands = faults.some(({ from, until = Infinity }) => from <= returnedAt && calledAt <= until + recovery);
  if (stands) return 'faults';
  return faults.some(({ from }) => from <= calledAt) ? 'after' : 'calm';
}

const isAnswered = ({ completion }: Operation): boolean =>
  completion.type === 'ok' || (completion.type === 'fail' && completion.error === 'precondition');

const latencyOf = ({ calledAt, dueAt = calledAt, returnedAt = calledAt }: Operation): number => returnedAt - dueAt;

function passed({ phase, errors, p99Ms = 0 }: Service, limit: Limit): Anomaly[] {
  const anomaly = (kind: string, because: string): Anomaly => ({ name: kind, because, operations: [] });
  return [
    ...(errors > (limit.errors ?? 1)
      ? [
          anomaly(
            'too-many-errors',
            `${percent(errors)} of the operations failed ${words[phase]}, and ${percent(limit.errors ?? 1)} may`,
          ),
        ]
      : []),
    ...(p99Ms > (limit.p99Ms ?? Infinity)
      ? [
          anomaly(
            'too-slow',
            `99 % of the answers came within ${inMs(p99Ms)} ${words[phase]}, and it may be ${inMs(limit.p99Ms ?? 0)}`,
          ),
        ]
      : []),
  ];
}

const percent = (share: number): string => `${(share * 100).toFixed(share > 0 && share < 0.1 ? 2 : 1)} %`;
const inMs = (time: number): string => `${time < 10 ? time.toFixed(1) : Math.round(time)} ms`;
