/** Says what became of each request of a suite. */

import { counted } from '#harness/core/measure/format';
import { stepIdOf, stepNameOf } from '#harness/core/model/flow-step';
import { concernsOf } from '#harness/core/test/decide';
import { groupsOf } from '#harness/core/util/groups';
import type { FlowPoint } from '../model.ts';
import { type Account, listed } from '../report/account.ts';
import type { Capture } from './capture.ts';
import { omissionsOf, strayWritesOf } from './omissions.ts';
import type { RecordedRewinding } from './restore/rewinding.ts';
import type { RecordedRunner } from './runner.ts';

interface Recording extends Pick<Capture, 'between' | 'end'> {
  /** The suite failed, and the user has not allowed that. */
  readonly isFailureUnexpected: boolean;
}

export function accountOfSuite(
  flows: RecordedRunner,
  rewinding: RecordedRewinding,
  planned: readonly FlowPoint[],
  { between, end: { failure, hasFailed, usedHttps }, isFailureUnexpected }: Recording,
): Account {
  const { requests, observer } = flows;
  const writes = requests.filter(({ role }) => role === 'write');
  const shapes = new Set(writes.map(({ step }) => stepIdOf(step))).size;
  const byMethod = groupsOf([...rewinding.replayed.values()], ({ method }) => method.name);
  const leftOut = omissionsOf(flows, new Set(planned.map(({ action }) => action)), rewinding.reasons);
  const unread = [...new Set([...rewinding.unread].map(stepNameOf))];
  const shortened = [...rewinding.replayed.values()].filter(({ method }) => method.omitsJobs);
  const unrewound = observer.unrewound();
  const withFiles = writes.filter(({ hasChangedFiles }) => hasChangedFiles).map(({ route }) => route);
  const limits = flows.unstaged.filter(({ variant }) => variant?.name === 'at-limit');
  const replayedCalls = [...rewinding.replayed.values()].flatMap(({ profile }) => profile.calls);
  const strays = strayWritesOf(between, replayedCalls, flows.profile);
  const omitted = (opening: string, areGaps: boolean): string[] =>
    groupsOf(
      leftOut.filter(({ isGap }) => isGap === areGaps),
      ({ because }) => because,
    ).flatMap((same) =>
      listed(
        `${opening}, because ${same[0].because}`,
        same.map(({ request }) => request),
      ),
    );
  const gaps = [
    ...(failure === undefined ? [] : [`${failure} What it did was tested`]),
    ...(usedHttps ? ['Not tested, because they cannot be recorded: the requests that used HTTPS'] : []),
    ...listed('Not tested, because no replayed request makes these writes', strays),
    ...omitted('Not tested', true),
    ...listed(
      'No read of the suite shows a change by these other than a time, so wrong data is only a suspicion',
      unread,
    ),
    ...listed('Replayed without some of their recorded writes, which were taken for those of a job', [
      ...new Set(shortened.map(({ request }) => request.route)),
    ]),
    ...listed('These change files, which are compared only as far as a read shows them', withFiles),
    ...listed(
      'The application stopped answering, as it does if it leaks connections, and was restarted at',
      rewinding.repairs.hangs,
    ),
    ...(limits.length === 0 ? [] : [`Not tested at a limit: ${counted(limits.length, 'pair')}`]),
  ];
  return {
    concerns: concernsOf('not-tried', gaps),
    account: [
      `Recorded ${counted(requests.length, 'request')}, with ${counted(writes.length, 'write')} of ${counted(shapes, 'shape')}.`,
      ...byMethod.map((same) => `Replayed ${counted(same.length, 'write')} after ${same[0].method.name}.`),
    ],
    notes: [...omitted('Left out', false), ...listed('Not rewound', unrewound)],
    details: {
      suite: {
        requests: requests.length,
        writes: writes.length,
        shapes,
        failure: failure ?? null,
        hasFailed,
        isFailureUnexpected,
        leftOut,
        unread,
        unrewound,
      },
    },
  };
}
