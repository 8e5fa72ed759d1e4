/** Lists the values in an answer, each with a place that is the same in a replay, such as `json order.id` or `cookie session`. */

import { unescape as percentDecode } from 'node:querystring';
import { leavesOf } from '#harness/service/json';
import { type Exchange, isHtml, jsonIn } from '../../record/capture/exchange.ts';
import { cookiesSetBy, wordWithDigit } from './fields.ts';

type Placed = readonly [place: string, value: string];

/** Such as `/orders/7` or `https://shop/confirm?key=abc`. */
const startOfLink = /^(https?:\/)?\/[\w.:-]+[/?]/;
const linkSeparator = /[/?&=#]/;
/** What surrounds the `abc` in `W/"abc"` and `Bearer abc`. */
const headerWrapping = /^(W\/)?"|"$|^Bearer /g;
const outerQuotes = /^"|"$/g;
const anyTag = /<[^<>]*>/g;
/** Such as `<input name="csrf" value="abc">` or `<a href="/orders/7">`. */
const tagWithValue = /<(input|meta|form|a)\s[^<>]*>/gi;
const valueAttribute = /\s(?:value|content|action|href)=["']([^"']*)/;
const nameAttribute = /\sname=["']([^"']*)/;
/** A page may show a key to copy, which is longer than any ordinary word. */
const longWord = /[\w-]{20}[\w-]*/g;

/** The second value at a place has the place `… 2`, and so on. */
export function valuesOfAnswer(exchange: Exchange): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  const counts = new Map<string, number>();
  for (const [place, value] of [...inHeaders(exchange), ...inBody(exchange)]) {
    const count = (counts.get(place) ?? 0) + 1;
    counts.set(place, count);
    values.set(count === 1 ? place : `${place} ${count}`, value);
  }
  return values;
}

function* inHeaders(exchange: Exchange): Iterable<Placed> {
  for (const [name, value] of cookiesSetBy(exchange)) yield [`cookie ${name}`, percentDecode(value)];
  for (const [name, value] of Object.entries(exchange.responseHeaders)) {
    if (name !== 'set-cookie') yield* inText(`header ${name}`, value.replace(headerWrapping, ''));
  }
}

function* inBody(exchange: Exchange): Iterable<Placed> {
  const json = jsonIn(exchange.response);
  if (json !== undefined) {
    for (const [keys, leaf] of leavesOf(json)) yield* inText(`json ${keys.join('.')}`, String(leaf));
  } else if (isHtml(exchange)) {
    yield* inPage(exchange.response);
  } else {
    yield ['text', exchange.response.trim().replace(outerQuotes, '')];
  }
}

function* inPage(html: string): Iterable<Placed> {
  for (const [tag] of html.matchAll(tagWithValue)) {
    const value = valueAttribute.exec(tag)?.[1] ?? '';
    // A link has no name, so its place is its URL without the IDs.
    const name = nameAttribute.exec(tag)?.[1] ?? value.replace(wordWithDigit, '');
    yield* inText(`page ${name}`, value);
  }
  for (const [word] of html.replace(anyTag, ' ').matchAll(longWord)) yield ['page text', word];
}

/** Each part of a link is a value of its own. */
function inText(place: string, text: string): readonly Placed[] {
  const parts = startOfLink.test(text) ? text.split(linkSeparator) : [text];
  return parts.map((part) => [place, part]);
}
