/** Names a step after what its request does: `createOrder`, `pay`, `setPriority`, `orders`. */
import { leavesOf } from '../../harness/service/json.ts';
import { graphqlOf, withoutQuery } from './exchange.ts';
import type { Request } from './requests.ts';

export const singular = (word: string): string => word.replace(/ies$/, 'y').replace(/(?<!s|alia|statu)s$/, '');

export const camelCase = (text: string): string =>
  (text.match(/[a-z][a-z\d]*/gi) ?? [])
    .map((word, index) => (index === 0 ? word.charAt(0).toLowerCase() : word.charAt(0).toUpperCase()) + word.slice(1))
    .join('');

/** `name`, or the first of `name2`, `name3` and so on that is free. */
export function unique(name: string, taken: readonly string[], separator = ''): string {
  let candidate = name;
  for (let count = 2; taken.includes(candidate); count++) candidate = `${name}${separator}${count}`;
  return candidate;
}

/** @param isValue whether a segment of the path is an ID or a name, as opposed to a word of the route */
export const nameOf = (request: Request, isValue: (segment: string) => boolean): string =>
  camelCase(graphqlFieldOf(request) ?? wordsFor(request, isValue)).slice(0, 40) || 'request';

const graphqlFieldOf = ({ exchange }: Request): string | undefined =>
  /(?:^|(?:query|mutation)\b[^{]*)\{\s*(?:\w+\s*:\s*)?(\w+)/.exec(graphqlOf(exchange) ?? '')?.[1];

function wordsFor({ exchange, isWrite, content }: Request, isValue: (segment: string) => boolean): string {
  const { method, path, status } = exchange;
  const segments = withoutQuery(path)
    .split('/')
    .filter((segment) => !/^(|api|v\d+)$/.test(segment));
  const isWord = (segment: string): boolean => /^[a-z][a-z_.-]*$/i.test(segment) && !isValue(segment);
  const [last = 'page', before] = segments.filter(isWord).toReversed();
  const endsWithValue = !isWord(segments.at(-1) ?? '');
  // As in `/groups/7/change`.
  if (before !== undefined && /^(add|new|create|change|edit|update|delete|remove|get)$/.test(last))
    return isWrite ? `${last} ${singular(before)}` : singular(before);
  const noun = singular(last);
  // As in `/admin/group/`, which would otherwise have the name of `/admin/group/7/`.
  if (!isWrite && !endsWithValue && noun === last && /<table\b/.test(exchange.response)) return `${noun} list`;
  if (!isWrite) return endsWithValue ? noun : last;
  if (method === 'DELETE') return `delete ${noun}`;
  // As in `/carts/7/pay`.
  if (method === 'POST' && !endsWithValue && noun === last) return last;
  if (status === 201 || (method === 'POST' && !endsWithValue)) return `create ${noun}`;
  const [only, ...others] = content.kind === 'json' ? leavesOf(content.value) : [];
  return only !== undefined && others.length === 0 ? `set ${only[0].at(-1)}` : `update ${noun}`;
}
