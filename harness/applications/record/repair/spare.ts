/** Which requests a flow may be tried without, and which reads it keeps to show its result. */
import { dirname } from 'node:path/posix';
import { preferring } from '#harness/core/util/preferring';
import { isHtml, withoutQuery } from '../capture/exchange.ts';
import { isAddressed } from '../check/differences.ts';
import { changesOf } from '../check/effects.ts';
import { renamesIn } from '../check/renames.ts';
import type { Trial } from '../check/trial.ts';
import type { PlannedRequest } from '../plan/model.ts';
import { sourcesOf, stepsIn } from '../plan/plan.ts';
import { isFromBrowser, lastOf } from '../plan/requests.ts';
import { cookiesSetBy } from '../plan/sessions.ts';

/** Reads, and the writes that a page seems to send by itself, unless another step takes a value from them. */
export function spareSteps({ plan }: Trial, kept: readonly PlannedRequest[] = []): PlannedRequest[] {
  const needed = new Set<number>();
  // A step can only need an earlier one, so one pass from the end finds all.
  return plan.steps
    .toReversed()
    .filter((step) => {
      const isFixed =
        needed.has(step.index) ||
        kept.includes(step) ||
        step === plan.login ||
        step === plan.setup ||
        plan.waits.get(step.index)?.until;
      if (!isFixed && (!step.isWrite || seemsAutomatic(step))) return true;
      for (const source of sourcesOf(plan, [step])) needed.add(source.step);
      return false;
    })
    .reverse();
}

/** A write may change what no answer and no observed store shows, such as a file. So any other write stays. */
function seemsAutomatic(step: PlannedRequest): boolean {
  const { headers, path, body } = step.exchange;
  const isNamed =
    /(\/|action=)(ping|heartbeat|keep-?alive|poll|telemetry|analytics|metrics|collect|beacon|socket\.io)\b/i.test(
      `${path} ${body}`,
    );
  const isPreview = step.exchange.changes?.length === 0 && /\bpreview\b/.test(`${path} ${body}`);
  // Only a browser sets these headers, and `sendBeacon` uses `no-cors`.
  return headers['sec-fetch-dest'] === 'empty' && (isNamed || isPreview || headers['sec-fetch-mode'] === 'no-cors');
}

/** It takes the session's cookie away or is named like that, and nothing is done in that session afterwards. */
export function isLogout(step: PlannedRequest, all: readonly PlannedRequest[]): boolean {
  const { exchange, session, index } = step;
  const isLast = !all.some((one) => one.session === session && one.index > index && one.isWrite);
  const clearsCookie = cookiesSetBy(exchange).some(
    (cookie) => /=(""|deleted)?$/.test(cookie) && cookie.split('=').length === 2,
  );
  return (
    isLast &&
    (/\b(log|sign)[-_]?out\b/i.test(exchange.path) ||
      (clearsCookie && /\b((log|sign)[-_]?off|sessions?)\b/i.test(exchange.path)))
  );
}

export function showsTask({ plan, replay }: Trial, step: PlannedRequest): boolean {
  const renames = renamesIn(plan, replay);
  const isAfterWrite = stepsIn(plan, 'flow').some(({ isWrite, index }) => isWrite && index < step.index);
  const isInNewSession =
    step.session !== undefined &&
    step.session !== plan.login?.session &&
    (step === plan.steps.at(-1) || !isFromBrowser(step));
  return isAfterWrite && (isAddressed(step, renames) || renames.isOwn(lastOf(step.hops).response) || isInNewSession);
}

/** Each read makes every point of `races` slower. */
const maxResults = 4;

/** The last reads that show what the flow has made. */
export function resultReads(trial: Trial): PlannedRequest[] {
  const { plan, replay } = trial;
  const renames = renamesIn(plan, replay);
  const steps = stepsIn(plan, 'flow');
  const reads = steps
    .slice(steps.findIndex(({ isWrite }) => isWrite))
    .filter(
      ({ isWrite, exchange, hops }) =>
        !isWrite &&
        !exchange.to &&
        lastOf(hops).response !== '' &&
        !/\/(add|new|delete)\/?$/.test(withoutQuery(exchange.path)),
    );
  const distinct = [
    ...new Map(
      reads.map((step) => [
        `${step.session} ${step.exchange.path.replace(/[?&](_|t|ts)=\d+/, '')}${step.exchange.body}`,
        step,
      ]),
    ).values(),
  ];
  // Only `/orders` shows a second order beside `/orders/7`.
  const isCollection = ({ exchange }: PlannedRequest): boolean =>
    !isHtml(exchange) &&
    steps.some(
      (other) =>
        isAddressed(other, renames) &&
        dirname(withoutQuery(other.exchange.path)) === withoutQuery(exchange.path).replace(/\/$/, ''),
    );
  const showing = preferring(
    distinct,
    (step) => showsTask(trial, step) || isCollection(step),
    // A page that lists what all runs of the flow have made grows until it is cut off.
    (step) => isAddressed(step, renames) || !isHtml(lastOf(step.hops)),
  );
  return steps.filter((step) => showing.includes(step)).slice(-maxResults);
}

/** A link such as `/reports/7/approve`. If no store is observed and nothing is read afterwards, no replay could miss it. */
export function mayWriteUnseen({ plan, replay }: Trial, step: PlannedRequest): boolean {
  const { exchange, isWrite } = step;
  const isLink = [302, 303].includes(exchange.status) || /token|nonce/i.test(exchange.path);
  const mayHaveWritten = exchange.changes === undefined || changesOf(step).length > 0;
  return !isWrite && isLink && mayHaveWritten && !exchange.to && isAddressed(step, renamesIn(plan, replay));
}
