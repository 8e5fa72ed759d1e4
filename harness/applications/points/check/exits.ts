/** A service that exits at a point, and that nothing starts again, is a finding if it does so twice. */

import { describeExit, detailsOf, isFatal, signatureOf } from '#harness/core/exemptions/fatal-exits';
import { serviceOf } from '#harness/core/faults/topology';
import { isRestarted } from '#harness/core/measure/deaths';
import { truncate } from '#harness/core/measure/format';
import type { NodeEvent } from '#harness/core/model/types';
import type { Anomaly } from '#harness/core/model/verdict';
import { defined } from '#harness/core/util/defined';
import { answerOf } from '#harness/service/actions/answers';
import { type Execution, type FlowPoint, injectionOf, isRace } from '../model.ts';
import { requestNames } from '../plan/races.ts';
import { statementsOf } from '../report/statements.ts';

const maxOutputLength = 200;

/** @param accepted the nodes and services that may exit */
export function fatalExitIn({ exits = [] }: Execution, accepted: readonly string[] = []): NodeEvent | undefined {
  return exits.find(
    (exit) =>
      (!isRestarted(exit) || isFatal(exit)) &&
      !accepted.includes(exit.node) &&
      !accepted.includes(serviceOf(exit.node)),
  );
}

export const hasUnanswered = ({ operations }: Execution): boolean =>
  operations.some(({ completion }) => ['unknown', 'error'].includes(answerOf(completion)));

export function anomalyOfExit(point: FlowPoint, tried: Execution, exit: NodeEvent): Anomaly & { readonly id: string } {
  const service = serviceOf(exit.node);
  const names = requestNames(point.schedule.requests);
  const when = isRace(point) ? `with ${point.window}` : `in \`${names[0]}\`, after ${point.window}`;
  const output = truncate(describeExit(exit), maxOutputLength).replace(/\.$/, '');
  const isDown = !isRestarted(exit) && detailsOf(exit).process === undefined;
  return {
    name: 'node-crashed',
    // A service that cannot handle a lost connection exits in every step, for one cause. Each fatal crash is another one.
    id: `node-crashed/${isRace(point) ? point.place : service}${isFatal(exit) ? `/${signatureOf(exit)}` : ''}`,
    point: point.id,
    because: `Crash: ${service} ${isDown ? `exited ${when}, and has no restart policy` : `crashed ${when}`} (from its log: ${output}).`,
    operations: tried.operations.map(({ index }) => index),
    ...defined({ fault: tried.injected?.fault, at: exit.at }),
    comparison: {
      requests: injectionOf(point)?.request === 0 ? names : names.toReversed(),
      statements: statementsOf(point, tried),
      runs: ['this run', 'undisturbed'],
      rows: [{ subject: service, cells: ['exits', 'keeps running'] }],
      remedy:
        'Handle the error, also on a connection that is idle or in a transaction. If the service is meant to exit, give it the `restart` policy that it has in production.',
    },
  };
}
