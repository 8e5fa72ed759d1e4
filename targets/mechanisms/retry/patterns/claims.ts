/** The specification's recommended resolution and claims for retries. */

import { percent } from '#harness/core/measure/format';
import { percentile } from '#harness/core/measure/latency';
import type { History, Operation } from '#harness/core/model/types';
import type { Claim, Resolution } from '#targets/catalogue/flaws';
import { numberField } from '../../parts/fields.ts';
import { changeSettings } from '../../parts/recovery.ts';
import { reference } from '../retry.ts';

export const breaker: Resolution = {
  quote: 'Stop the retries with a circuit breaker',
  about: 'attempts go through a circuit breaker (no help against abandoned attempts that are already queued)',
  act: changeSettings({ hasBreaker: true }, 'caller'),
};

const setting = ({ header }: History, name: 'maxAttempts' | 'attemptTimeoutMs'): number =>
  numberField(header.variant, name, reference[name]);

/**
 * Measured when attempts fail independently with a known probability and the retry budget is not exhausted. Read
 * literally, `retries` excludes the first attempt. The formula does not define `p`, so the more favourable meaning is
 * used.
 */
export const successFormula: Claim = {
  id: 'retry/success-formula',
  quote: 'A call succeeds with probability 1 − (1 − p)^n, where n counts its retries',
  measure({ fixed }) {
    const [fault] = fixed?.faults ?? [];
    const failing = numberField(fault?.options ?? null, 'failureRate', 0);
    if (fixed === undefined || fault === undefined || failing === 0 || failing === 1) return undefined;
    const { from, until = fixed.endedAt } = fault;
    const calls = fixed.operations.filter(
      ({ calledAt, returnedAt = Number.POSITIVE_INFINITY }) => calledAt > from && returnedAt < until,
    );
    const share = calls.filter(({ completion }) => completion.type === 'ok').length / calls.length;
    const attempts = setting(fixed, 'maxAttempts');
    const formula = (p: number, retries: number): number => 1 - (1 - p) ** retries;
    const asWritten = formula(1 - failing, attempts - 1);
    const chance = 4 * Math.sqrt((asWritten * (1 - asWritten)) / calls.length);
    // If nearly all calls succeed, one extra attempt makes no measurable difference and any reading would be confirmed.
    if (formula(1 - failing, attempts) - asWritten <= chance) return undefined;
    const measured = [
      `${percent(failing)} of all attempts failed, up to ${attempts} were made, and ${percent(share)} of ${calls.length} calls succeeded`,
      `with p as an attempt's success rate, the formula gives ${percent(asWritten)} for ${attempts - 1} retries`,
      `${percent(formula(1 - failing, attempts))} if the first attempt counts as a retry, which is correct`,
      `with p as its failure rate, it gives ${percent(formula(failing, attempts))}`,
    ].join('; ');
    return { measured, holds: Math.abs(share - asWritten) <= chance };
  },
};

export const addedLatency: Claim = {
  id: 'retry/added-latency',
  quote: 'Retries delay a call by at most three timeouts',
  measure({ fixed }) {
    if (fixed === undefined) return undefined;
    const timeout = setting(fixed, 'attemptTimeoutMs') * 1e6;
    const answered = fixed.operations.filter(({ completion }) => completion.type === 'ok');
    const usual = percentile(answered.filter((operation) => attemptsOf(operation) === 1).map(latencyOf), 0.5);
    const retried = answered.filter((operation) => attemptsOf(operation) > 1).map(latencyOf);
    const [median, slowest] = [
      percentile(retried, 0.5),
      retried.reduce((most, operation) => Math.max(most, operation), 0),
    ];
    if (usual === undefined || median === undefined) return undefined;
    const added = (latency: number): string => `${((latency - usual) / timeout).toFixed(1)} times`;
    const measured = `a retried call added ${added(median)} the timeout at the median, and ${added(slowest)} at most`;
    return { measured, holds: slowest - usual <= 3 * timeout };
  },
};

const attemptsOf = ({ completion }: Operation): number =>
  completion.type === 'ok' ? numberField(completion.output, 'attempts', 1) : 0;
const latencyOf = ({ calledAt, returnedAt = calledAt }: Operation): number => returnedAt - calledAt;
