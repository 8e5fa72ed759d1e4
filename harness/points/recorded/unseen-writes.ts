/** A POST that changed no store may still have written, to the application's memory or to a store that is not observed. */

import { stepIdOf, stepNameOf } from '../../core/model/flow-step.ts';
import { groupsOf } from '../../core/util/groups.ts';
import { isWrite as asksToWrite } from '../../record/capture/exchange.ts';
import { isAccepted } from '../../service/actions/answers.ts';
import { factsOf } from '../check/facts.ts';
import { whyRefused } from '../learn/pairs.ts';
import type { Fact, Snapshot, View } from '../model.ts';
import type { Recorded } from './model.ts';
import { type RecordedRunner, recordedInstance } from './runner.ts';
import { goBack, type Way } from './ways-back/ways.ts';

/** One of each shape. */
export function postedReadsAmong(requests: readonly Recorded[]): readonly Recorded[] {
  const posted = requests.filter(({ role, exchange }) => role === 'read' && asksToWrite(exchange));
  return groupsOf(posted, ({ step }) => stepIdOf(step)).map(([first]) => first);
}

/** Reads twice, sends the request, and reads again. Resolves to undefined if only that changed which changes anyway. */
export async function whyNoRead(flows: RecordedRunner, request: Recorded, way: Way): Promise<string | undefined> {
  const { step, route } = request;
  const unread = flows.stepsAround(step).filter((other) => stepNameOf(other) === route);
  flows.executor.progress(['step', `checking that \`${route}\` only reads`]);
  await goBack(flows, request, way);
  const first = await flows.view(recordedInstance, step, { unread });
  const second = await flows.view(recordedInstance, step, { unread });
  const operation = await flows.perform(recordedInstance, step);
  if (!isAccepted(operation)) return `after ${way.name}, ${whyRefused(operation)}`;
  const third = await flows.view(recordedInstance, step, { unread });

  const fieldOf = ({ subject, path }: Fact): string => subject + path;
  const restless = changesBetween(flows, first, second).map(fieldOf);
  const change = changesBetween(flows, second, third).find((fact) => !restless.includes(fieldOf(fact)));
  return change && `it changes the answer of \`${stepNameOf(change.subject)}\`, but no call of it was seen to write`;
}

function changesBetween(flows: RecordedRunner, before: View, after: View): readonly Fact[] {
  const snapshot: Snapshot = {
    checkpoint: 'at once',
    stores: [],
    providers: [],
    views: [[before, after]],
    answered: [],
  };
  const facts = factsOf({ ...flows.originOf([]), accepted: [], operations: [], calls: [], snapshots: [snapshot] });
  return [...facts.values()].filter(({ aspect }) => aspect !== 'answer');
}
