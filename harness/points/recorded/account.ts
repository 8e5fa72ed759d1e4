/** Says what became of each request of a suite. */

import { counted } from '../../core/measure/format.ts';
import { stepIdOf, stepNameOf } from '../../core/model/flow-step.ts';
import { groupsOf } from '../../core/util/groups.ts';
import { isWrite as asksToWrite } from '../../record/capture/exchange.ts';
import { suggestsLogin } from '../../record/plan/hints.ts';
import { type Account, listed } from '../report/account.ts';
import { hasPassword } from './fields.ts';
import type { Recorded } from './model.ts';
import type { RecordedRewinding } from './rewinding.ts';
import type { RecordedRunner } from './runner.ts';

interface Omission {
  readonly request: string;
  readonly because: string;
  /** It may have a bug that this run cannot find. */
  readonly isGap: boolean;
}

export function accountOfSuite(
  flows: RecordedRunner,
  rewinding: RecordedRewinding,
  failure: string | undefined,
): Account {
  const { requests, observer } = flows;
  const writes = requests.filter(({ role }) => role === 'write');
  const shapes = new Set(writes.map(({ step }) => stepIdOf(step))).size;
  const byWay = groupsOf([...rewinding.replayed.values()], ({ way }) => way.name);
  const leftOut = omissionsOf(flows, rewinding);
  const unread = [...new Set([...rewinding.unread].map(stepNameOf))];
  const shortened = [...rewinding.replayed.values()].filter(({ way }) => way.omitsJobs);
  const unrewound = observer.unrewound();
  return {
    partial: failure !== undefined || unread.length + shortened.length > 0 || leftOut.some(({ isGap }) => isGap),
    account: [
      `Recorded ${counted(requests.length, 'request')}, with ${counted(writes.length, 'write')} of ${counted(shapes, 'shape')}.`,
      ...byWay.map((same) => `Replayed ${counted(same.length, 'write')} after ${same[0].way.name}.`),
    ],
    notes: [
      ...(failure === undefined ? [] : [`${failure} What it did was tested`]),
      ...groupsOf(leftOut, ({ because }) => because).flatMap((same) =>
        listed(
          `Left out, because ${same[0].because}`,
          same.map(({ request }) => request),
        ),
      ),
      ...listed(
        'No read of the suite shows a change by these other than a time, so wrong data is only a suspicion',
        unread,
      ),
      ...listed('Replayed without some of their recorded writes, which were taken for those of a job', [
        ...new Set(shortened.map(({ request }) => request.route)),
      ]),
      ...listed('Not rewound', unrewound),
    ],
    details: {
      suite: {
        requests: requests.length,
        writes: writes.length,
        shapes,
        failure: failure ?? null,
        leftOut: leftOut.map(({ request, because }) => ({ request, because })),
        unread,
        unrewound,
      },
    },
  };
}

function omissionsOf({ requests }: RecordedRunner, { replayed, reasons }: RecordedRewinding): readonly Omission[] {
  const tested = new Set([...replayed.keys()].map(stepIdOf));
  const failed = new Map([...reasons].map(([step, reason]) => [stepIdOf(step), reason]));
  const writingRoutes = new Set(requests.filter(({ role }) => role === 'write').map(({ route }) => route));

  function omissionOf({ role, step, route, exchange, gives }: Recorded): Omit<Omission, 'request'> | undefined {
    if (role === 'write' && !tested.has(stepIdOf(step))) {
      return { because: failed.get(stepIdOf(step)) ?? 'the run did not come to it', isGap: true };
    }
    // With an ID, it is more likely to delete something that has a table of its own.
    if (role === 'reset') return { because: 'it empties a table, as a fixture does', isGap: route.includes('/:id') };
    if (writingRoutes.has(route) || !asksToWrite(exchange)) return undefined;
    if (role === 'refused') return { because: 'it was always refused', isGap: false };
    if (role === 'read') return { because: 'it only reads', isGap: false };
    const isLogin = hasPassword(exchange) || (suggestsLogin(exchange) && gives.length > 0);
    return { because: 'it changed no database in a container and no stub', isGap: !isLogin };
  }

  const all = requests.flatMap((request) => {
    const omission = omissionOf(request);
    return omission === undefined ? [] : { ...omission, request: request.route };
  });
  return groupsOf(all, ({ request, because }) => request + because).map(([first]) => first);
}
