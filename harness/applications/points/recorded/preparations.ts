/** A suite lets a second customer log in and fill a cart only after the first has paid. To race the two, that must come earlier. */

import { fieldsOf, hasPassword } from './fields.ts';
import type { GivenValue, Recorded } from './model.ts';

const maxPreparations = 8;

/** The requests between the two that the later one builds on, in their order. None of them builds on the earlier one. */
export function preparationsOf(requests: readonly Recorded[], earlier: Recorded, later: Recorded): readonly Recorded[] {
  const between = requests.slice(earlier.position + 1, later.position);
  // A cookie that changes with every answer links requests that have nothing else in common.
  const isLink = ({ producer, place }: GivenValue): boolean => {
    const { needs, exchange } = requests[producer] as Recorded;
    const isRotated =
      place.startsWith('cookie') && needs.some((need) => need.place === place) && !hasPassword(exchange);
    return producer >= earlier.position && !isRotated;
  };
  const userOf = ({ exchange }: Recorded): string | undefined => exchange.headers.authorization;
  const otherUser = userOf(later) === userOf(earlier) ? undefined : userOf(later);
  const loginsOf = ({ exchange }: Recorded): readonly string[] =>
    hasPassword(exchange)
      ? fieldsOf(exchange)
          .filter(([name]) => /name|mail|login/i.test(name))
          .map(([, value]) => value)
      : [];

  const links = new Set<GivenValue | string>(later.needs.filter(isLink));
  const found: Recorded[] = [];
  for (const request of between.toReversed()) {
    const isWrite = request.role === 'write';
    const values = [...request.gives, ...(isWrite ? [...request.needs, ...loginsOf(request)] : [])];
    const isOfOtherUser = isWrite && otherUser !== undefined && userOf(request) === otherUser;
    if (!isOfOtherUser && !values.some((value) => links.has(value))) continue;
    found.unshift(request);
    for (const link of [...request.needs.filter(isLink), ...loginsOf(request)]) links.add(link);
  }
  const needsEarlier = earlier.gives.some((given) => links.has(given));
  return needsEarlier || found.length > maxPreparations ? [] : found;
}
