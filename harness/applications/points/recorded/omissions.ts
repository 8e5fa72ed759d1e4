/** Each recorded request that may write has points, has been seen to change nothing, or is a gap. */

import { isWrite } from '#harness/core/calls/effects';
import { stepIdOf } from '#harness/core/model/flow-step';
import type { Call } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { isWrite as asksToWrite } from '../../record/capture/exchange.ts';
import { suggestsLogin } from '../../record/plan/hints.ts';
import { linkOf, statementOf, tableOf } from '../calls/traffic.ts';
import { factsOfRows } from '../check/facts.ts';
import { isIgnored } from '../check/rules.ts';
import type { FlowRunner } from '../execute/flows.ts';
import type { Profile } from '../model.ts';
import { hasPassword } from './fields.ts';
import type { Recorded } from './model.ts';

export type Omission = {
  /** Its route. */
  readonly request: string;
  readonly because: string;
  /** It may have a bug that this run cannot find. */
  readonly isGap: boolean;
};

type Recording = Pick<FlowRunner, 'profile' | 'originOf'> & { readonly requests: readonly Recorded[] };

/**
 * @param planned the shapes that have a point
 * @param reasons by step: what a replay has shown to be in the way
 */
export function omissionsOf(
  recording: Recording,
  planned: ReadonlySet<string>,
  reasons: ReadonlyMap<string, string>,
): readonly Omission[] {
  const { requests } = recording;
  const reasonsByShape = new Map([...reasons].map(([step, reason]) => [stepIdOf(step), reason]));
  const routesOf = (some: readonly Recorded[]): ReadonlySet<string> => new Set(some.map(({ route }) => route));
  const writing = routesOf(requests.filter(({ role }) => role === 'write'));
  const accepted = routesOf(requests.filter(({ role }) => role !== 'refused'));

  function omissionOf(request: Recorded): Omission | undefined {
    const { role, step, route, exchange } = request;
    const gap = (because: string): Omission => ({ request: route, because, isGap: true });
    const reason = reasonsByShape.get(stepIdOf(step));
    if (role === 'write') return planned.has(stepIdOf(step)) ? undefined : gap(reason ?? 'the run did not come to it');
    if (role === 'reset') return gap('it empties a table, as a fixture does');
    if (hasChangedRows(recording, request)) {
      return gap(`data changed during it, although it ${role === 'refused' ? 'was refused' : 'looks like a read'}`);
    }
    if (request.hasChangedFiles) return gap('it changed only files, where no call can be held');
    if (!asksToWrite(exchange)) return undefined;
    if (exchange.status >= 500) return gap(`it got HTTP ${exchange.status}`);
    if (role === 'refused') return accepted.has(route) ? undefined : gap('it was always refused');
    if (reason !== undefined) return gap(reason);
    if (writing.has(route)) return undefined;
    if (role === 'read') return { request: route, because: 'it only reads', isGap: false };
    return { ...gap('it changed no database in a container and no stub'), isGap: !isLogin(request) };
  }

  const all = requests.flatMap((request) => omissionOf(request) ?? []);
  const withGaps = new Set(all.filter(({ isGap }) => isGap).map(({ request }) => request));
  const shown = all.filter(({ request, isGap }) => isGap || !withGaps.has(request));
  return groupsOf(shown, ({ request, because }) => request + because).map(([first]) => first);
}

/**
 * The writes of the recording that belong to no request, and that no replay has caused either. They may come from a WebSocket, from a
 * request for a file such as `pixel.png`, or from a job.
 */
export function strayWritesOf(
  between: readonly Call[],
  replayed: readonly Call[],
  { ignored }: Profile,
): readonly string[] {
  const known = new Set(replayed.map(statementOf));
  const strays = between.filter(
    (call) => isWrite(call) && !known.has(statementOf(call)) && !ignored.has(tableOf(call) ?? ''),
  );
  return [...new Set(strays.map((call) => `${linkOf(call)}: ${call.label}`))];
}

/** The effect of a login may be only its token. */
const isLogin = ({ exchange, gives }: Recorded): boolean =>
  suggestsLogin(exchange) ? gives.length > 0 || hasPassword(exchange) : gives.length > 0 && hasPassword(exchange);

/** Times do not count, and neither does what changes by itself. */
function hasChangedRows({ profile, originOf }: Recording, { calls, changes }: Recorded): boolean {
  return calls.some(isWrite) && factsOfRows(changes, originOf([])).some((fact) => !isIgnored(fact, profile));
}
