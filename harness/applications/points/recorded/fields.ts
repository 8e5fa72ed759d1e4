/** Reads the named values of a recorded request. */

import { unescape as percentDecode } from 'node:querystring';
import { memoized } from '#harness/core/util/memoized';
import { leavesOf } from '#harness/service/json';
import { type Exchange, jsonIn, typeOf, withoutQuery } from '../../record/capture/exchange.ts';
import { isIncidentalHeader, isPasswordName } from '../../record/plan/hints.ts';

const multipartField = /; name="([^"]*)"\r\n(?:[^\r\n]+\r\n)*\r\n([^\r\n]*)/g;

/** Those of its query, and of a JSON body or a form. */
export const fieldsOf = memoized((exchange: Exchange): readonly (readonly [name: string, value: string])[] => {
  const { path, headers, body } = exchange;
  const query = [...new URLSearchParams(path.slice(withoutQuery(path).length))];
  const json = jsonIn(body);
  if (json !== undefined) {
    return [...query, ...[...leavesOf(json)].map(([keys, leaf]) => [keys.join('.'), String(leaf)] as const)];
  }
  if (typeOf(headers) === 'multipart/form-data') {
    return [...query, ...[...body.matchAll(multipartField)].map(([, name = '', value = '']) => [name, value] as const)];
  }
  return typeOf(headers).endsWith('urlencoded') ? [...query, ...new URLSearchParams(body)] : query;
});

export const hasPassword = (exchange: Exchange): boolean => fieldsOf(exchange).some(([name]) => isPasswordName(name));

export const segmentsOf = ({ path }: Pick<Exchange, 'path'>): readonly string[] =>
  withoutQuery(path).split('/').map(percentDecode);

/** The cookies that the answer sets. The comma in a date is not followed by `name=`. */
export function cookiesSetBy({ responseHeaders }: Exchange): readonly (readonly [name: string, value: string])[] {
  const cookies = (responseHeaders['set-cookie'] ?? '').matchAll(/(?:^|, )([^\s;,=]+)=([^;,]*)/g);
  return [...cookies].map(([, name = '', value = '']) => [name, value]);
}

/** All that the request sends, as it is and decoded. */
export function sentTextOf(exchange: Exchange): string {
  const headers = Object.entries(exchange.headers).flatMap(([name, value]) =>
    isIncidentalHeader(name, value) ? [] : [value, percentDecode(value)],
  );
  const values = fieldsOf(exchange).map(([, value]) => value);
  return [percentDecode(exchange.path), ...headers, exchange.bytes ? '' : exchange.body, ...values].join('\n');
}

/** Such as `7` or `item-3f9a`, which is likely to be another one in the next recording. */
export const wordWithDigit = /[\w-]*\d[\w-]*/g;
