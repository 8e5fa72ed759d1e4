/** Tells the people of a recording apart. A request belongs to the receiver of its cookie or token. */
import { isSecretName } from '#harness/core/secrets/classify';
import type { Exchange } from '../capture/exchange.ts';

export const cookiesSentBy = ({ headers }: Exchange): string[] => headers.cookie?.split(/;\s*/) ?? [];

export const cookiesSetBy = ({ responseHeaders }: Exchange): string[] =>
  responseHeaders['set-cookie']?.split(/, (?=[^\s;,=]+=)|\n/).map((line) => line.replace(/;.*/s, '')) ?? [];

export const cookieNameOf = (cookie: string): string => cookie.replace(/=.*/s, '');

/** Some applications renew a signed cookie with every answer, also with those for static files, which are not recorded. */
function mostSimilar(cookie: string, known: ReadonlyMap<string, unknown>): string {
  if (known.has(cookie)) return cookie;
  const commonLength = (other: string): number => [...other, ''].findIndex((character, at) => character !== cookie[at]);
  const namesakes = [...known.keys()].filter((other) => cookieNameOf(other) === cookieNameOf(cookie));
  return namesakes.sort((a, b) => commonLength(a) - commonLength(b)).at(-1) ?? cookie;
}

const minTokenLength = 8;

const tokensSentBy = ({ headers }: Exchange): string[] =>
  Object.entries(headers)
    .filter(([name]) => name !== 'cookie' && isSecretName(name, 'header'))
    .map(([, value]) => value.replace(/^\w+ /, ''))
    .filter((token) => token.length >= minTokenLength);

/** For each exchange, the index of the one that began its session. Undefined if it is anonymous. */
export function sessionsOf(all: readonly Exchange[]): (number | undefined)[] {
  const sessions: (number | undefined)[] = all.map(() => undefined);
  const setters = new Map<string, number[]>();
  const producers = new Map<string, number>();
  function producerOf(token: string): number {
    const has = ({ response, responseHeaders }: Exchange): boolean =>
      [response, ...Object.values(responseHeaders)].some((text) => text.includes(token));
    if (!producers.has(token)) producers.set(token, all.findIndex(has));
    return producers.get(token) as number;
  }
  for (const [index, exchange] of all.entries()) {
    // A cookie such as `lang=en` is given to everybody, so the one with the fewest receivers decides.
    const [receivers] = cookiesSentBy(exchange)
      .map((cookie) => setters.get(mostSimilar(cookie, setters)) ?? [])
      .filter((some) => some.length > 0)
      .sort((a, b) => a.length - b.length);
    const tokenProducers = tokensSentBy(exchange).map(producerOf);
    const producer = receivers?.at(-1) ?? tokenProducers.find((one) => one >= 0 && one < index);
    if (producer !== undefined) {
      sessions[producer] ??= producer;
      sessions[index] = sessions[producer];
    }
    for (const cookie of cookiesSetBy(exchange)) setters.set(cookie, [...(setters.get(cookie) ?? []), index]);
  }
  return sessions;
}
