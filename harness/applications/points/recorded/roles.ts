/** Tells from its calls what each recorded request is good for. */

import { isWrite } from '#harness/core/calls/effects';
import { recordedStep } from '#harness/core/model/flow-step';
import type { Call } from '#harness/core/model/types';
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import type { Change } from '../../changes/source.ts';
import { isWrite as asksToWrite, hasFailed } from '../../record/capture/exchange.ts';
import { mayWrite } from '../calls/batches.ts';
import { signatureOf, statementOf, tableOf } from '../calls/traffic.ts';
import { factsOfRows } from '../check/facts.ts';
import { followsRead } from '../plan/holds.ts';
import { createsMissingRow, updatedIn } from '../plan/order.ts';
import type { Capture } from './capture.ts';
import { hasPassword } from './fields.ts';
import { needsOf } from './given-values.ts';
import { lookupsAmong } from './lookups.ts';
import type { Captured, Recorded, Role } from './model.ts';
import { resetsAmong } from './resets.ts';
import { routesOf, shapeOf } from './routes.ts';

/** Sets a GET that is used as a read apart from the same GET as a write. */
const shapeOfRead = '0000';

export function recordingOf({ requests, between }: Pick<Capture, 'requests' | 'between'>): readonly Recorded[] {
  const routes = routesOf(requests);
  const needs = needsOf(requests, routes);
  const gives = groupBy(new Set(needs.flat()), ({ producer }) => producer);

  const lookups = lookupsAmong(requests, routes);
  const resets = resetsAmong(requests, routes);
  const routine = routineOf([...lookups]);
  const workOf = ({ calls }: Captured): readonly Call[] =>
    calls.filter((call) => isWrite(call) && !routine.has(statementOf(call)));
  // A job that is seen outside the writes may also have run during one of them, by chance.
  const ofLookups = [...lookups].flatMap(({ calls }) => calls);
  const incidental = new Set([...between, ...ofLookups].filter(isWrite).map(statementOf));
  const lateWrites = requests.flatMap((request) => workOf(request).filter(({ sentAt }) => sentAt > request.answeredAt));
  const late = new Set(lateWrites.map(statementOf));
  const withJobs = new Set([...between.filter(isWrite), ...lateWrites].map(({ from }) => from));
  const shared = sharedByRoutes(requests.map(workOf), routes);
  const writingRoutes = new Set(routes.filter((_, position) => workOf(requests[position] as Captured).length > 0));

  return requests.map((request, position) => {
    const route = routes[position] as string;
    const work = workOf(request);
    const own = work.filter((call) => !incidental.has(statementOf(call)));
    // The job that one request has started may run during the next.
    const prompt = own.filter((call) => !late.has(statementOf(call)));
    const writes = [...new Set((prompt.length > 0 ? prompt : own).map(signatureOf))];
    const isPostedLookup = lookups.has(request) && asksToWrite(request.exchange);
    const role = isPostedLookup ? 'read' : roleOf(request, work, writingRoutes.has(route));
    return {
      ...request,
      position,
      route,
      step: recordedStep(route, shapeOf(request.exchange, own), position),
      role: resets.has(request) ? 'reset' : role,
      writes,
      incidental,
      mayHaveJobs: own.some((call) => withJobs.has(call.from) || shared.has(statementOf(call))),
      gives: gives.get(position) ?? [],
      needs: needs[position] ?? [],
    };
  });
}

/** The statements that were recorded during the requests of several routes. */
function sharedByRoutes(work: readonly (readonly Call[])[], routes: readonly string[]): ReadonlySet<string> {
  const uses = work.flatMap((calls, position) => calls.map((call) => ({ call, route: routes[position] })));
  const byStatement = groupsOf(uses, ({ call }) => statementOf(call));
  const shared = byStatement.filter((same) => same.some(({ route }) => route !== same[0].route));
  return new Set(shared.map(([{ call }]) => statementOf(call)));
}

/** The writes that most reads make, such as the touch of a session. */
function routineOf(lookups: readonly Captured[]): ReadonlySet<string> {
  const statements = lookups.flatMap(({ calls }) => [...new Set(calls.filter(isWrite).map(statementOf))]);
  const common = groupsOf(statements, String).filter(({ length }) => length > Math.max(1, lookups.length / 2));
  return new Set(common.flat());
}

function roleOf(request: Captured, work: readonly Call[], isWritingRoute: boolean): Role {
  const { exchange, calls, changes } = request;
  if (!asksToWrite(exchange)) return isWritingGet(request, work) ? 'write' : 'read';
  if (hasFailed(exchange)) return 'refused';
  const hasUnseenWrite = changes.length > 0 && !calls.some(isWrite);
  if (work.length > 0 || hasUnseenWrite) return 'write';
  return !isWritingRoute && isPostedQuery(request) ? 'read' : 'idle';
}

function isWritingGet({ exchange, calls, changes }: Captured, work: readonly Call[]): boolean {
  if (hasFailed(exchange)) return false;
  const beyondSession = work.filter(({ label }) => !label.toLowerCase().includes('session'));
  return beyondSession.some((call) => createsMissingRow(call, calls) || changesReadRow(call, calls, changes));
}

/** Such as `POST /search`, but not a login. */
function isPostedQuery({ exchange, calls }: Captured): boolean {
  if (exchange.method !== 'POST' || calls.length === 0 || hasPassword(exchange)) return false;
  const hasUnclearCall = calls.some((call) => mayWrite(call) && !isWrite(call));
  return !hasUnclearCall;
}

/** As a link counts its visits, or is used up. The time of the last visit is no such change. */
function changesReadRow(write: Call, calls: readonly Call[], changes: readonly Change[]): boolean {
  if (write.from !== calls[0]?.from || !followsRead(write, calls)) return false;
  const updated = updatedIn(factsOfRows(changes, { keys: [], clock: Date.now(), constants: new Map() }));
  return [...updated].some((table) => withoutSchema(table) === withoutSchema(tableOf(write)));
}

const withoutSchema = (table: string | undefined): string | undefined => table?.split('.').at(-1);

/** A GET that writes still shows the effects of other requests. Any other request stays as it is. */
export const asRead = memoized((request: Recorded): Recorded => {
  if (request.role !== 'write' || asksToWrite(request.exchange)) return request;
  return { ...request, role: 'read', step: recordedStep(request.route, shapeOfRead, request.position) };
});
