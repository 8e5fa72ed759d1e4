/** Says what a test has observed, and what it has left out. */

import { isWrite } from '#harness/core/calls/effects';
import { serviceOf } from '#harness/core/faults/topology';
import { formatCount, formatDuration, truncate } from '#harness/core/measure/format';
import { shownNameOf, stepIdOf } from '#harness/core/model/flow-step';
import type { History, JsonObject, Nanos, Operation } from '#harness/core/model/types';
import type { Anomaly } from '#harness/core/model/verdict';
import { mapStrings } from '#harness/core/secrets/records';
import { type Concern, concernsOf } from '#harness/core/test/decide';
import { type Sweep, suspicionNote } from '#harness/core/test/points';
import { groupsOf } from '#harness/core/util/groups';
import { refusalOf } from '#harness/service/actions/answers';
import type { Observer } from '../../changes/observer.ts';
import { isIgnored, isRowCount, unevenIn } from '../check/rules.ts';
import type { FlowRunner } from '../execute/flows.ts';
import { type Coverage, describeOmissions, effectOf } from '../learn/coverage.ts';
import type { Fact, FlowPoint, Profile, StepProfile } from '../model.ts';
import { pairName } from './finding.ts';

/** What a run says about itself. Its `notes` do not affect the result. */
export interface Account extends Pick<Sweep, 'account' | 'notes' | 'details'> {
  /** They are printed before the notes. */
  readonly concerns: readonly Concern[];
}

/** What a point of a flow showed. Only a `finding` fails it. */
export type Result =
  | { readonly kind: 'same'; readonly hasError: boolean; readonly newRefusal: Operation | undefined }
  /** A read showed an old value, but not for longer than it may. */
  | { readonly kind: 'expired'; readonly staleFor: Nanos }
  | { readonly kind: 'inconclusive'; readonly because: string }
  | { readonly kind: 'suspicion'; readonly id: string; readonly sentence: string; readonly reason: NoFinding }
  | { readonly kind: 'finding'; readonly id: string; readonly anomaly: Anomaly };

const whyNoFinding = {
  hidden: ' No read shows it.',
  answers: '',
  healed: ' A retry repairs it.',
  repaired: ' The application repaired it, or it did not recur.',
  once: ' It did not recur in the same way in every try.',
  unconfirmed: ' The run ended before it was confirmed.',
};
export type NoFinding = keyof typeof whyNoFinding;

const maxNames = 12;

export function listed(text: string, items: Iterable<string> = []): string[] {
  const names = [...new Set(items)];
  const more = names.length > maxNames ? `, and ${formatCount(names.length - maxNames)} more` : '';
  return names.length === 0 ? [] : [`${text}: ${names.slice(0, maxNames).join(', ')}${more}`];
}

/** The tables and fields that are not compared exactly, by the reason. */
function ignoredIn(
  { ignored, replaced }: Profile,
  varying: readonly Fact[],
): Record<'background' | 'times' | 'generated', string[]> {
  const isInIgnoredTable = (name: string): boolean =>
    [...name.matchAll(/\./g)].some(({ index }) => ignored.has(name.slice(0, index)));
  const named = (reason: string): string[] =>
    [...new Map<string, string>([...replaced, ...ignored])].flatMap(([name, why]) =>
      why === reason && !isInIgnoredTable(name) ? name : [],
    );
  // A counter has another value in every run, but how much it rises is compared.
  const generated = varying.filter(
    ({ aspect, value }) => aspect === 'sum' || (aspect === 'added' && /[^-\d., \n]/.test(value)),
  );
  return {
    background: named('background'),
    times: named('time'),
    generated: [...new Set([...named('id'), ...generated.map(({ subject, path }) => shownNameOf(subject) + path)])],
  };
}

/** The exits that no kill caused, each with the point before it. */
export function exitsIn({ events, faults }: History): readonly string[] {
  const exits = events.filter(({ kind }) => kind === 'crashed');
  return groupsOf(exits, ({ node, name }) => node + name).map(([{ node, at, name = 'no reason given' }, ...others]) => {
    const point = faults.findLast(({ from }) => from <= at)?.options.point;
    const when = point === undefined ? 'before the first point' : `after the point ${point}`;
    return `${node} exited by itself ${others.length > 0 ? `${others.length + 1} times, first ` : ''}${when}: ${truncate(name, 200)}`;
  });
}

export function accountOfFlows(
  flows: FlowRunner,
  steps: readonly StepProfile[],
  byPoint: ReadonlyMap<FlowPoint, Result>,
): Account {
  const { observer, profile, executor } = flows;
  const mask = (text: string): string => executor.controls.mask(text).replace(/\s+/g, ' ');
  const results = [...byPoint].map(([{ id }, result]) => ({ ...result, point: id }));
  const suspicions = groupsOf(
    results.filter((result) => result.kind === 'suspicion'),
    ({ id }) => id,
  )
    .filter(([{ id }]) => !results.some((other) => other.kind === 'finding' && other.id === id))
    .map(([{ id, point, sentence, reason }]) => ({ id, point, because: mask(sentence) + whyNoFinding[reason] }));
  const same = results.filter((result) => result.kind === 'same');
  const errors = same.filter(({ hasError }) => hasError).length;
  const refusals = groupsOf(
    same.flatMap(({ newRefusal }) => newRefusal ?? []),
    ({ action }) => action,
  );
  const varying = [...profile.varying.values()]
    .flatMap((facts) => [...facts.values()])
    .filter((fact) => !isIgnored(fact, profile));
  const atOnce = varying.filter(({ checkpoint }) => checkpoint === 'at once');
  const unsteady = [...atOnce.filter(isRowCount).map(({ subject }) => subject), ...unevenIn(atOnce)];
  const ignored = mapStrings(ignoredIn(profile, varying), mask);
  const unobserved = gapsOf(observer, steps).map(mask);
  const unstaged = flows.unstaged.map(({ requests, because }) => ({
    steps: requests.map(({ step }) => stepIdOf(step)),
    because,
  }));
  const expired = [...byPoint].flatMap(([{ schedule }, result]) =>
    result.kind === 'expired' ? `${pairName(schedule.requests)} (allowed: ${formatDuration(result.staleFor)})` : [],
  );
  const notes = [
    ...new Set(
      flows.unstaged.map(
        ({ requests, variant, because }) =>
          `Not raced${!variant || variant.name === 'late' ? '' : ` (${variant.name})`}: ${pairName(requests)}, because ${because}`,
      ),
    ),
    ...groupsOf([...flows.unlimited], ([, tries]) => String(tries)).flatMap((same) =>
      listed(
        `No limit found within ${formatCount(same[0][1])} tries${executor.application.suite ? '' : " (the flow's `limitTries`)"}`,
        same.map(([step]) => step),
      ),
    ),
    ...listed('A read showed an old value, and then repaired itself', expired),
    ...listed(
      'Not compared, because they change without a step',
      ignored.background.filter((name) => !flows.changedByReads.has(name)),
    ),
    ...listed(
      'Compared only when two reads race, because reads change them',
      ignored.background.filter((name) => flows.changedByReads.has(name)),
    ),
    ...listed('Taken for times, because they follow the clock', ignored.times),
    ...listed('Taken for generated values, because they differ in every run', ignored.generated),
    ...listed('Not checked here, because these tests repeat and reorder requests', executor.application.skipped),
    ...groupsOf(
      refusals.map(([first]) => first),
      answerText,
    ).map(
      (same) =>
        `${[...new Set(same.map(({ action }) => `\`${shownNameOf(action)}\``))].join(' or ')} was refused without harm, although no serial run refuses it: ${answerText(same[0])}`,
    ),
    ...(errors === 0
      ? []
      : [
          `At ${errors} ${errors === 1 ? 'point' : 'points'}, a request got a server error or no answer, and left the data right`,
        ]),
  ];
  const gaps = [
    ...listed('Not observed', unobserved),
    ...listed('Not compared, because the same requests do not always change them in the same way', unsteady),
  ];
  return {
    concerns: [...concernsOf('suspicion', suspicions.map(suspicionNote)), ...concernsOf('not-tried', gaps.map(mask))],
    account: observer.account,
    notes: notes.map(mask),
    details: { suspicions, unobserved, ignored, unstaged, unlimited: Object.fromEntries(flows.unlimited) },
  };
}

function answerText(operation: Operation): string {
  const { status, body } = Object(operation.completion.output);
  return typeof body === 'string' ? `HTTP ${status} ${body}`.trim() : refusalOf(operation);
}

function gapsOf(observer: Observer, steps: readonly StepProfile[]): readonly string[] {
  const calls = steps.flatMap((step) => step.calls);
  // What a service does with a request shows in the stores behind it, and a message shows in the work that it causes.
  const relays = new Set(calls.flatMap(({ from, to, isPoll }) => (isPoll ? [from, to] : [from])).map(serviceOf));
  const written = calls.filter(isWrite).map(({ to, isToStub }) => (isToStub ? to : serviceOf(to)));
  const others = [...new Set(written)].filter((service) => !observer.observed.has(service) && !relays.has(service));
  return [
    ...observer.gaps(),
    ...steps
      .filter(({ tables }) => tables.size === 0)
      .map(({ step }) => `the expiring keys of ${shownNameOf(step)} (except through reads)`),
    ...others.filter((service) => !observer.failed.has(service)),
  ];
}

export function accountOfCalls(calls: Coverage, watched: Nanos, remarks: readonly string[]): Account {
  const { recorded, withPoints, background, reads, leftOut, omissions } = calls;
  const counts = [
    `${formatCount(withPoints)} with points`,
    `${formatCount(background)} in the background`,
    `${formatCount(reads)} for the invariants`,
    `${formatCount(leftOut)} left out`,
  ];
  const harmless = omissions.filter((omission) => effectOf(omission) === 'none');
  const gaps = omissions.filter((omission) => effectOf(omission) !== 'none');
  return {
    concerns: concernsOf('not-tried', describeOmissions(gaps)),
    account: [
      `Recorded ${formatCount(recorded)} ${recorded === 1 ? 'call' : 'calls'}: ${counts.join(', ')}.`,
      ...(watched === 0 ? [] : [`Watched ${formatDuration(watched)} for late effects.`]),
    ],
    notes: [...describeOmissions(harmless), ...remarks],
    details: { calls: calls as unknown as JsonObject, watchedMilliseconds: Math.round(watched / 1e6) },
  };
}
