/** What every scenario must have seen to work, whatever its steps say. A service that answers nothing breaks no rule about answers. */

import { counted } from '../../../../harness/core/measure/format.ts';
import { hasErrorKind } from '../../../../harness/core/measure/outcomes.ts';
import type { Completion, History, NodeId, Operation } from '../../../../harness/core/model/types.ts';
import { type Concern, concernsOf } from '../../../../harness/core/test/decide.ts';
import { groupsOf } from '../../../../harness/core/util/groups.ts';
import { calledIn } from '../../../lib/timeline.ts';
import { describeFailedHook } from '../../../search/coverage.ts';
import { statusOf } from '../completions.ts';
import type { Plan } from '../definition.ts';
import { endOf, type Injected, isOk } from '../history.ts';
import { callsOf, hasSucceeded } from '../hooks.ts';
import { faultsOf, hooksOf, overlaps } from '../rows/timeline.ts';

/** Fewer requests were not what the scenario is about. */
const minRequests = 3;

/** Lists the hooks that never succeeded, and the faults under which no request was answered. */
export function missingEvidence(history: History, needsAnswer?: Plan['needsAnswer']): Concern[] {
  // These take no node away, so the service must be seen to work under them.
  const ofMildFaults = ['slow', 'clock'].flatMap((nemesis) => {
    const requests = requestsDuring(history, nemesis);
    return isSilence(requests)
      ? `none of ${counted(requests.length, 'request')} was answered under the fault \`${nemesis}\``
      : [];
  });
  // A correct service may wait for the node that is cut off, so it can still pass in part.
  const ofPartitions = groupsOf(requestsDuring(history, 'partition'), ({ action }) => action)
    .filter(isSilence)
    .map(([{ action }]) => `no \`${action}\` was answered during a partition, even on its larger side`);
  return [
    ...concernsOf('failed-hook', failedHooksIn(history).map(describeFailedHook)),
    ...concernsOf('no-evidence', ofMildFaults),
    ...concernsOf('not-tried', ofPartitions),
    ...concernsOf('not-tried', missingAnswersIn(history, needsAnswer)),
  ];
}

/** Names each nemesis under which none of the needed answers came. A request does not count if another fault can explain its wait. */
function missingAnswersIn(history: History, needsAnswer: Plan['needsAnswer']): string[] {
  if (needsAnswer === undefined) return [];
  const faults = faultsOf(history);
  const isNeeded = (request: Operation): boolean =>
    faults
      .filter((fault) => overlaps(fault, { from: request.calledAt, to: endOf(request) }))
      .every((fault) => needsAnswer(request, fault));
  return groupsOf(faults, ({ nemesis }) => nemesis).flatMap((same) => {
    const requests = same
      .flatMap(({ from, confirmedAt = from, until }) => calledIn(history.operations, { from: confirmedAt, to: until }))
      .filter(isNeeded);
    if (requests[0] === undefined || requests.some(gotReply)) return [];
    return `no \`${requests[0].action}\` was answered under the fault \`${same[0].nemesis}\``;
  });
}

/** A server error is a reply, because that is how a service may say that its dependency is gone. */
const gotReply = ({ completion }: Operation): boolean => statusOf(completion) !== undefined || !isLost(completion);

const isLost = (completion: Completion): boolean =>
  hasErrorKind(completion, 'timeout') || hasErrorKind(completion, 'unreachable');

/** The hooks that never succeeded, although they were called while no fault was in place. */
function failedHooksIn(history: History): string[] {
  const faults = faultsOf(history);
  const isUndisturbed = ({ from, until: to }: Injected): boolean =>
    !faults.some((fault) => overlaps(fault, { from, to }));
  return [...new Set(hooksOf(history).map(({ options }) => String(options.action)))].filter((action) => {
    const calls = callsOf(history, action);
    return !calls.some(hasSucceeded) && calls.some(isUndisturbed);
  });
}

const isSilence = (requests: readonly Operation[]): boolean =>
  requests.length >= minRequests && !requests.some(wasAnswered);

/** A refusal is an answer. */
const wasAnswered = ({ completion }: Operation): boolean => completion.type !== 'info' && !isLost(completion);

/** The requests that began and ended under one fault of this nemesis and no other. At a node that is cut off, only successes count. */
function requestsDuring(history: History, nemesis: string): Operation[] {
  const faults = faultsOf(history);
  return faults
    .filter((fault) => fault.nemesis === nemesis)
    .flatMap((fault) => {
      const interval = { from: fault.confirmedAt ?? fault.from, to: fault.until };
      const others = faults.filter((other) => other !== fault && overlaps(other, interval));
      const { nodes: all } = history.header;
      const nodes = nemesis === 'partition' ? largerSideOf(fault, all) : all;
      return calledIn(history.operations, interval)
        .filter((request) => nodes.includes(request.node) || isOk(request))
        .filter(
          ({ calledAt: from, returnedAt: to }) =>
            to !== undefined && to <= fault.until && !others.some((other) => overlaps(other, { from, to })),
        );
    });
}

/** Empty unless the partition cuts off a minority. */
function largerSideOf({ nodes: side, options }: Injected, nodes: readonly NodeId[]): readonly NodeId[] {
  const others = nodes.filter((node) => !side.includes(node));
  return options.between === undefined && others.length > side.length ? others : [];
}
