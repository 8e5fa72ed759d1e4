/** What every scenario must have seen to work, whatever its steps say. A service that answers nothing breaks no rule about answers. */

import { counted } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import type { Sought } from '#harness/core/measure/situation';
import type { Completion, History, NodeId, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { calledIn } from '#workloads/lib/timeline';
import { describeFailedHook } from '#workloads/search/witnesses/calls';
import { statusOf } from '../completions.ts';
import type { Plan } from '../definition.ts';
import { endOf, type Injected, isOk } from '../history.ts';
import { callsOf, hasSucceeded } from '../hooks.ts';
import { faultsOf, hooksOf, overlaps } from '../rows/timeline.ts';

/** With fewer requests during a fault, the scenario is not about them, and needs no answer to them. */
const minRequests = 3;

/** Lists the hooks that had to succeed, and the faults under which a request had to be answered. */
export function soughtEvidence(history: History, needsAnswer?: Plan['needsAnswer']): Sought[] {
  // These take no node away, so the service must be seen to work under them.
  const ofMildFaults = ['slow', 'clock'].flatMap((nemesis) => {
    const requests = requestsDuring(history, nemesis);
    const answered = `was answered under the fault \`${nemesis}\``;
    const because = `none of ${counted(requests.length, 'request')} ${answered}`;
    return answerTo(requests, { kind: 'no-evidence', because, goal: `no request ${answered}` });
  });
  // A correct service may wait for the node that is cut off, so it can still pass in part.
  const ofPartitions = groupsOf(requestsDuring(history, 'partition'), ({ action }) => action).flatMap((requests) => {
    const because = `no \`${requests[0].action}\` was answered during a partition, even on its larger side`;
    return answerTo(requests, { kind: 'not-tried', because });
  });
  return [...hooksIn(history), ...ofMildFaults, ...ofPartitions, ...neededAnswersIn(history, needsAnswer)];
}

/** Seeks one of the needed answers under each nemesis. A request does not count if another fault can explain its wait. */
function neededAnswersIn(history: History, needsAnswer: Plan['needsAnswer']): Sought[] {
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
    if (requests[0] === undefined) return [];
    const because = `no \`${requests[0].action}\` was answered under the fault \`${same[0].nemesis}\``;
    return { kind: 'no-witness', because, isSeen: requests.some(gotReply) };
  });
}

/** A server error is a reply, because that is how a service may say that its dependency is gone. */
const gotReply = ({ completion }: Operation): boolean => statusOf(completion) !== undefined || !isLost(completion);

const isLost = (completion: Completion): boolean =>
  hasErrorKind(completion, 'timeout') || hasErrorKind(completion, 'unreachable');

/** Seeks a success of each hook that was called while no fault was in place. */
function hooksIn(history: History): Sought[] {
  const faults = faultsOf(history);
  const isUndisturbed = ({ from, until: to }: Injected): boolean =>
    !faults.some((fault) => overlaps(fault, { from, to }));
  // A repeated write is sent as a hook, and may be refused.
  const operations = new Set(history.operations.map(({ action }) => action));
  const hooks = new Set(hooksOf(history).map(({ options }) => String(options.action)));
  return [...hooks]
    .filter((action) => !operations.has(action))
    .flatMap((action) => {
      const calls = callsOf(history, action);
      const isSeen = calls.some(hasSucceeded);
      return isSeen || calls.some(isUndisturbed)
        ? { kind: 'no-witness', because: describeFailedHook(action), isSeen }
        : [];
    });
}

function answerTo(requests: readonly Operation[], sought: Sought): Sought[] {
  const isSeen = requests.some(wasAnswered);
  return isSeen || requests.length >= minRequests ? [{ ...sought, isSeen }] : [];
}

/** Whether the service has answered, even if with a refusal. */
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

/** Returns the nodes on the larger side of a partition, or none unless it cuts off a minority. */
function largerSideOf({ nodes: side, options }: Injected, nodes: readonly NodeId[]): readonly NodeId[] {
  const others = nodes.filter((node) => !side.includes(node));
  return options.between === undefined && others.length > side.length ? others : [];
}

/**
 * Seeks a measurement of each promise that has a rule of its own. A search needs one of those that it is meant to test. The others
 * are only its goals, because scripted scenarios bring about their situations.
 */
export function measuredPromises(
  history: History,
  rules: readonly Checker[],
  promises: object,
  needed: readonly string[],
): Sought[] {
  const isSought = ({ name }: Checker): boolean => needed.includes(name) || history.header.changed?.isTrial === true;
  return rules
    .filter((rule) => Boolean(Reflect.get(promises, rule.name)) && isSought(rule))
    .map((rule) => ({
      ...(needed.includes(rule.name) ? { kind: 'no-witness', isOfSearch: true } : { kind: 'not-tried' }),
      because: `the promise \`${rule.name}\` was never measured`,
      isSeen: !rule.check(history).abstained,
    }));
}
