/** Names a step after what its request does: `createOrder`, `pay`, `orders`. */
import { graphqlOf } from './exchange.ts';
import type { Request } from './requests.ts';

export const singular = (word: string): string => word.replace(/ies$/, 'y').replace(/(?<!s)s$/, '');

const camelCase = (words: readonly string[]): string =>
  words
    .flatMap((word) => word.split(/[^a-z\d]+/i))
    .filter((word) => word !== '')
    .map((word, index) => (index === 0 ? word.charAt(0).toLowerCase() : word.charAt(0).toUpperCase()) + word.slice(1))
    .join('');

/** @param isValue whether a segment of the path is an ID or a name, as opposed to a word of the route */
export function nameOf(
  { exchange, isWrite }: Request,
  isValue: (segment: string) => boolean,
  taken: readonly string[],
): string {
  const segments = exchange.path
    .replace(/\?.*/, '')
    .split('/')
    .filter((segment) => !/^(|api|v\d+)$/.test(segment));
  const isWord = (segment: string): boolean => /^[a-z][a-z_.-]*$/i.test(segment) && !isValue(segment);
  const [last = 'page', before] = segments.filter(isWord).toReversed();
  const endsWithValue = !isWord(segments.at(-1) ?? '');
  const field = /\{\s*(?:\w+\s*:\s*)?(\w+)/.exec(graphqlOf(exchange) ?? '')?.[1];
  const verb = {
    POST: endsWithValue ? 'update' : 'create',
    PUT: exchange.status === 201 ? 'create' : 'put',
    PATCH: 'update',
    DELETE: 'delete',
  }[exchange.method];
  const isVerb = /^(add|new|create|change|edit|update|delete|remove)$/.test(last) && before !== undefined;
  const words = (): readonly string[] => {
    if (field !== undefined) return [field];
    if (!isWrite) return isVerb ? [singular(before ?? '')] : [endsWithValue ? singular(last) : last];
    if (isVerb) return [last, singular(before ?? '')];
    return exchange.method === 'POST' && !endsWithValue && singular(last) === last
      ? [last]
      : [verb ?? 'send', singular(last)];
  };
  const name = camelCase(words()).slice(0, 40) || 'request';
  const count = taken.filter((other) => other.replace(/\d+$/, '') === name).length;
  return count === 0 ? name : `${name}${count + 1}`;
}
