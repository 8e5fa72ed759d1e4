/** Names requests by their routes, so that a name does not depend on the IDs in a path or on the order of the tests. */

import { createHash } from 'node:crypto';
import type { Call } from '#harness/core/model/types';
import { isOrdinary } from '#harness/core/secrets/classify';
import { groupsOf } from '#harness/core/util/groups';
import { leavesOf } from '#harness/service/json';
import type { Exchange } from '../../record/capture/exchange.ts';
import { looksGenerated, operationOf, singular, wordsOf } from '../../record/plan/hints.ts';
import { statementOf, tableOf } from '../calls/traffic.ts';
import { fieldsOf, segmentsOf, wordWithDigit } from './fields.ts';
import type { Captured } from './model.ts';
import { secretsOf } from './secrets.ts';

/** Such as `v2`, `v1beta1`, `r0` or `3.1`. */
const isVersion = (segment: string): boolean => /^([vr]\d\w{0,7}|v?\d\.\d+)$/.test(segment);

/** Such as `orders`, `add-product`, `createRoom`, `oauth2` or `index.php`. */
function isWord(segment: string): boolean {
  const hasDigitOnlyAtEnd = /^[a-z_.@$:-]*\d?$/i.test(segment);
  const isNumberOrEmail = /^\d|.@/.test(segment);
  const stem = segment.replace(/\d$/, '');
  return hasDigitOnlyAtEnd && !isNumberOrEmail && !looksGenerated(stem);
}

/** Returns the route of each request, such as `POST /carts/:id/pay` or `POST /graphql addItem`. */
export function routesOf(requests: readonly Captured[]): readonly string[] {
  const stored = new Set<string>();
  // A route is a part of IDs and replay commands, which cannot be masked.
  const secrets = new Set(requests.flatMap(({ exchange }) => secretsOf(exchange)).filter((one) => !isOrdinary(one)));
  return requests.map((request) => {
    for (const { row } of [...request.seeded, ...request.changes]) {
      for (const [, leaf] of leavesOf(row)) stored.add(String(leaf));
    }
    const { exchange } = request;
    const path = `${exchange.to?.service ?? ''}${templateOf(request, stored, secrets)}`;
    return [exchange.method, path, operationOf(exchange) ?? []].flat().join(' ');
  });
}

/** A word is a parameter if a row has it, as it has the name of a project. */
function templateOf({ exchange, calls }: Captured, stored: ReadonlySet<string>, secrets: ReadonlySet<string>): string {
  const segments = segmentsOf(exchange);
  const first = segments.findIndex((segment) => segment !== '' && segment !== 'api' && !isVersion(segment));
  const last = segments.findLastIndex((segment) => segment !== '');
  const tables = new Set(calls.flatMap((call) => wordsOf(tableOf(call) ?? '')));

  function isParameter(segment: string, index: number): boolean {
    if (segment === '' || isVersion(segment)) return false;
    if (!isWord(segment) || secrets.has(segment)) return true;
    // Rows also store kinds and events, such as `issue` and `cancel`.
    const isKind = index <= first || tables.has(singular(segment)) || (index === last && exchange.method === 'POST');
    const isLookedUp = calls.some(({ request }) => request.includes(`'${segment}'`));
    return !isKind && (stored.has(segment) || isLookedUp);
  }
  return segments.map((segment, index) => (isParameter(segment, index) ? ':id' : segment)).join('/');
}

/** Requests of one route have the same shape if they have the same fields, and write with the same statements, once or more often. */
export function shapeOf(exchange: Exchange, writes: readonly Call[]): string {
  const statements = groupsOf(writes.map(statementOf), String).map((same) => same.slice(0, 2).join());
  const fields = fieldsOf(exchange).map(([name]) => name.replace(wordWithDigit, '#'));
  const parts = [...new Set([...fields, ...statements])].sort();
  return createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 4);
}
