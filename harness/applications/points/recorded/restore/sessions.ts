/** Gives recorded requests other session tokens, for an application that keeps its sessions in memory. */

import { randomInt } from 'node:crypto';
import { unescape as percentDecode } from 'node:querystring';
import { isTokenName, suggestsLogin } from '#harness/applications/record/plan/hints';
import { isSecretName } from '#harness/core/secrets/classify';
import { hasPassword } from '../fields.ts';
import type { GivenValue, Recorded } from '../model.ts';
import type { RecordedRunner } from '../runner.ts';

/** The earlier values that a write and the requests around it send to say who they are. */
export function sessionsAt(flows: RecordedRunner, write: Recorded): readonly GivenValue[] {
  const tokens = flows.neighbours.around(write).flatMap(tokensOf);
  return [...new Set(tokens)].filter(({ producer }) => producer < write.position);
}

function tokensOf({ exchange, needs }: Recorded): readonly GivenValue[] {
  const secret = Object.entries(exchange.headers).filter(([name]) => isSecretName(name, 'header'));
  const text = percentDecode(secret.join());
  return needs.filter(({ value, nouns }) => nouns === undefined && text.includes(value));
}

/** A character is replaced within its group, so that a hexadecimal token stays one. */
const alphabets = ['0123456789', 'abcdef', 'ghijklmnopqrstuvwxyz', 'ABCDEF', 'GHIJKLMNOPQRSTUVWXYZ'];
/** Only the end changes, because the start may name the kind of token or its user. */
const renamedLength = 12;

/** With a new token of the same format, in the rows and in the requests, a cache that is keyed by the token misses. */
export function renamed(tokens: readonly GivenValue[]): Map<GivenValue, string> {
  function another(character: string): string {
    const alphabet = alphabets.find((one) => one.includes(character)) ?? character;
    return alphabet.charAt(randomInt(alphabet.length));
  }
  const rename = (value: string): string =>
    value.slice(0, -renamedLength) + value.slice(-renamedLength).replace(/./g, another);
  return new Map(tokens.map((token) => [token, rename(token.value)]));
}

/** A cookie that changes with every answer would lead back through the whole suite. */
const maxLoginRequests = 10;

/** The requests that gave these tokens, logged in with them, or gave a form that belongs to them, in their order. */
export function loginsFor(flows: RecordedRunner, write: Recorded): readonly Recorded[] {
  const tokens = new Set(sessionsAt(flows, write));
  const logins = new Set<Recorded>();
  const formsOf = ({ needs }: Recorded): readonly GivenValue[] => needs.filter(({ place }) => isTokenName(place));
  for (const form of formsOf(write)) tokens.add(form);
  for (const request of flows.requests.slice(0, write.position).toReversed()) {
    const isLogin = request.role !== 'refused' && hasPassword(request.exchange) && suggestsLogin(request.exchange);
    const values = isLogin ? [...request.gives, ...request.needs] : request.gives;
    if (!values.some((value) => tokens.has(value))) continue;
    logins.add(request);
    for (const token of [...tokensOf(request), ...formsOf(request)]) tokens.add(token);
  }
  return logins.size > maxLoginRequests ? [] : [...logins].toReversed();
}
