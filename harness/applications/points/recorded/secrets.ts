/** Finds the secrets of a recorded or replayed request, because statements and log lines may quote them without a name. */

import { unescape as percentDecode } from 'node:querystring';
import { isOrdinary, isSecretName, secretsInText } from '#harness/core/secrets/classify';
import { type Exchange, isHtml } from '../../record/capture/exchange.ts';
import { isPasswordName, isTokenName, isUuid } from '../../record/plan/hints.ts';
import { cookiesSetBy, fieldsOf, segmentsOf } from './fields.ts';

const longWord = /^[\w+=.-]{20}[\w+=.-]*$/;
/** Digits, or a capital that starts no word: `k7TzQv` has three, and `lastLoginAt` has one. */
const irregularity = /\d+|[A-Z](?![a-z]{2})/g;
/** Such as `ORDER_WAS_NOT_ACCEPTED`. */
const constantName = /^[^a-z\d]*$/;
const startOfDate = /^\d{4}-\d\d-/;
const mongoId = /^[\da-f]{24}$/;
/** A shorter part of a cookie may be a time or a user's number, whose masking would hide ordinary data. */
const minCookiePart = 16;

/** Such a word may be the token of a link. UUIDs and MongoDB's IDs name rows, and stay readable. */
export function isLongRandom(word: string): boolean {
  if (!longWord.test(word) || constantName.test(word) || startOfDate.test(word)) return false;
  if (isUuid(word) || mongoId.test(word)) return false;
  const irregularities = word.match(irregularity) ?? [];
  return irregularities.length >= 2;
}

export function secretsOf(exchange: Exchange): readonly string[] {
  const { path, headers, body, response, responseHeaders } = exchange;
  const fields = fieldsOf(exchange);
  const inHeaders = [...Object.entries(headers), ...Object.entries(responseHeaders)].filter(
    ([name]) => isSecretName(name, 'header') && !name.endsWith('cookie'),
  );
  const named = [...inHeaders, ...fields.filter(([name]) => isTokenName(name)), ...cookiesSetBy(exchange)];
  const cookies = (headers.cookie ?? '').split(';').map((cookie) => cookie.slice(cookie.indexOf('=') + 1));
  const sent = [...segmentsOf(exchange), ...Object.values(headers), ...fields.map(([, value]) => value)];
  const likely = [
    ...named.map(([, value]) => value),
    ...cookies,
    // A signed cookie is stored without its signature.
    ...cookies.flatMap((cookie) => percentDecode(cookie).split(/[.:|]/)).filter((part) => part.length >= minCookiePart),
    ...sent.filter(isLongRandom),
    ...[path, body, isHtml(exchange) ? '' : response].flatMap((text) => secretsInText(text)),
  ];
  const passwords = fields.filter(([name]) => isPasswordName(name)).map(([, value]) => value);
  return [...passwords, ...likely.filter((value) => !isOrdinary(value))];
}
