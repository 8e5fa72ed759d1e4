/** Finds the requests that only ask for something, also in an API that sends every request as a POST. */

import { isWrite } from '#harness/core/calls/effects';
import { groupsOf } from '#harness/core/util/groups';
import { isWrite as asksToWrite } from '../../record/capture/exchange.ts';
import { statementOf } from '../calls/traffic.ts';
import type { Captured } from './model.ts';

/** A route that ends in `getTask`, `ListUsers` or `documents.search`. */
const namesLookup = /[ /.]([gG]et|[lL]ist|[sS]earch|[fF]ind|[iI]s)([A-Z_]\w*)?$/;
/** A write that this many such routes make, such as a log of the login, is not the work of any of them. */
const minSharingRoutes = 3;

const writesOf = ({ calls }: Captured): readonly string[] => calls.filter(isWrite).map(statementOf);

/** A name alone is not enough: `getNextTicket` has a write of its own. */
export function lookupsAmong(requests: readonly Captured[], routes: readonly string[]): ReadonlySet<Captured> {
  const named = requests
    .map((request, position) => ({ request, route: routes[position] as string }))
    .filter(({ request, route }) => request.exchange.method === 'POST' && namesLookup.test(route));
  const byRoute = groupsOf(named, ({ route }) => route).map((same) => same.map(({ request }) => request));
  const oncePerRoute = byRoute.flatMap((same) => [...new Set(same.flatMap(writesOf))]);
  const shared = new Set(
    groupsOf(oncePerRoute, String).flatMap((same) => (same.length >= minSharingRoutes ? same : [])),
  );

  const calling = byRoute.filter((same) => {
    const writes = same.flatMap(writesOf);
    return writes.length > 0 && writes.every((write) => shared.has(write));
  });
  const getting = requests.filter(({ exchange }) => !asksToWrite(exchange));
  return new Set([...getting, ...calling.flat()].filter(({ calls }) => calls.length > 0));
}
