/** Chooses the requests that become steps. */
import { dirname } from 'node:path/posix';
import { preferring } from '../../harness/core/util/preferring.ts';
import { Code, usesOf } from './code.ts';
import { isHtml, typeOf, withoutQuery } from './exchange.ts';
import { isCsrfName } from './forms.ts';
import type { Request } from './requests.ts';
import type { Step } from './translate.ts';

/** Of the reads that only show the result. Each one makes every point slower. */
const maxReads = 4;

/**
 * Every write, each read that a later step needs, and the last reads that show what the flow made.
 *
 * @param names the recorded values that the fresh name replaces
 */
export function chooseRequests(all: readonly Step[], names: readonly string[]): readonly Request[] {
  const chosen = new Set([...all.filter(({ request }) => request.isWrite), ...resultsAmong(all, names)].map(requestOf));
  // A step can only need an earlier one, so one pass from the end finds all.
  for (const { request, needs } of all.toReversed()) {
    if (chosen.has(request)) for (const needed of needs) chosen.add(needed);
  }
  return all.map(requestOf).filter((request) => chosen.has(request));
}

const requestOf = ({ request }: Step): Request => request;

function resultsAmong(all: readonly Step[], names: readonly string[]): readonly Step[] {
  const afterFirstWrite = all.slice(all.findIndex(({ request, isLogin }) => request.isWrite && !isLogin));
  const reads = afterFirstWrite.filter(
    ({ request }) => !request.isWrite && hasContent(request) && !isBlankForm(request),
  );
  // A poll counts once, at its last place.
  const distinct = [...new Map(reads.map((step) => [identityOf(step.request), step])).values()];
  const isOwn = ({ path, needs, headers }: Step): boolean =>
    path instanceof Code || needs.size > 0 || usesOf(headers).includes('key');
  const showsName = ({ request }: Step): boolean =>
    names.some((name) => name.length >= 3 && request.exchange.response.includes(name));
  // Only `/orders` shows a second order beside `/orders/7`.
  const isOwnCollection = ({ request: { exchange } }: Step): boolean =>
    !isHtml(exchange) &&
    all.some(
      (other) =>
        isOwn(other) &&
        dirname(withoutQuery(other.request.exchange.path)) === withoutQuery(exchange.path).replace(/\/$/, ''),
    );
  const showing = preferring(
    distinct,
    (step) => isOwn(step) || showsName(step) || isOwnCollection(step),
    // The page of something that is gone often redirects to a dashboard, which shows the work of other runs.
    (step) => !isHtml(step.request.exchange) || !isDeletedIn(all, step),
    // A page that lists what all runs of the flow have made grows until it is cut off.
    (step) => isOwn(step) || !isHtml(step.request.exchange),
  );
  return all.filter((step) => showing.includes(step)).slice(-maxReads);
}

const isDeletedIn = (all: readonly Step[], { needs }: Step): boolean =>
  all.some((step) => /^(delete|remove)/.test(step.name) && [...needs].some((creation) => step.needs.has(creation)));

const hasContent = ({ exchange }: Request): boolean => typeOf(exchange.responseHeaders) !== '';

const isBlankForm = ({ exchange }: Request): boolean => /\/(add|new|delete)\/?$/.test(withoutQuery(exchange.path));

const identityOf = ({ exchange: { path, body } }: Request): string =>
  path.replace(/[?&](_|t|ts|_?since|timestamp)=[^&]*/g, '') + body;

/** The read that gave the client the CSRF cookie which a write repeats in a header. A form loads its own page. */
export function cookieReadFor(write: Request, all: readonly Request[]): Request | undefined {
  if (write.form !== undefined || !Object.keys(write.exchange.headers).some(isCsrfName)) return undefined;
  return all
    .slice(0, all.indexOf(write))
    .find(({ isWrite, exchange }) => !isWrite && isCsrfName(exchange.responseHeaders['set-cookie'] ?? ''));
}
