/** Puts a difference into words. */

import { truncate } from '#harness/core/measure/format';
import { stepNameOf } from '#harness/core/model/flow-step';
import type { Anomaly } from '#harness/core/model/verdict';
import { defined } from '#harness/core/util/defined';
import { groupsOf } from '#harness/core/util/groups';
import type { Assessment, Compared } from '../check/assess.ts';
import { type Difference, isRowCount, isVisible, valuesIn } from '../check/rules.ts';
import { type Fact, type FlowPoint, type FlowRequest, isRace } from '../model.ts';
import { quotedName, requestNames } from '../plan/races.ts';
import { diagnose, remedies } from './diagnosis.ts';
import { statementsOf } from './statements.ts';

const maxRows = 12;
const maxOtherTables = 5;

const checkpoints = {
  'at once': '',
  retry: 'after a retry, ',
  later: 'after the later steps, ',
  again: 'when the flow runs again, ',
};

const nameOf = ({ source, subject, path }: Fact): string => {
  const name = source === 'client' ? stepNameOf(subject) : subject;
  // A field would look like a part of the route.
  return source === 'client' && name.includes('/') ? `${name} ${path}`.trimEnd() : name + path;
};

const changeOf = (fact: Fact, value: string): string =>
  value
    .split('\n')
    .map((one) => phraseOf(fact, one))
    .join(' for one client and ') + (value.includes('\n') ? ' for the other' : '');

function phraseOf({ source, path, aspect }: Fact, value: string): string {
  const size = Math.abs(Number(value));
  const noun = source === 'provider' ? 'request' : source === 'store' && path === '' ? 'row' : 'item';
  const none = {
    answer: 'is not sent',
    count: `got no new ${noun}`,
    shift: 'moved by no round time',
    sum: 'did not change',
    which: 'changed in at most one row',
    each: 'changed in at most one row',
    repeated: 'got different values',
    added: 'got no new value',
    removed: 'did not change',
  };
  if (value === '') return none[aspect];
  switch (aspect) {
    case 'answer':
      return value;
    case 'count':
      return `${Number(value) > 0 ? 'got' : 'lost'} ${size} ${noun}${size === 1 ? '' : 's'}`;
    case 'shift':
      return `moved ${size} minutes ${Number(value) > 0 ? 'later' : 'earlier'}`;
    case 'sum':
      return `${Number(value) > 0 ? 'rose' : 'fell'} by ${size}`;
    case 'which':
    case 'each':
      return `changed row by row (${truncate(value, 80)})`;
    case 'repeated':
      return 'got the same value more than once';
    case 'added':
      return `${value.includes(', ') ? 'got the values' : 'became'} ${truncate(value, 60)}`;
    case 'removed':
      return `is no longer ${truncate(value, 60)}`;
  }
}

/** The most telling first: what a provider saw, a column that a client sees too, and what only a client sees. */
export function ranked(differences: readonly Difference[]): readonly Difference[] {
  const fieldOf = ({ path }: Fact): string | undefined => /\w+(?=\W*$)/.exec(path)?.[0];
  const seen = new Set(differences.filter(isVisible).map(fieldOf));
  const tables = new Set(
    differences.filter((fact) => fact.path !== '' && seen.has(fieldOf(fact))).map(({ subject }) => subject),
  );
  const isSeen = (fact: Fact): boolean => (fact.path === '' ? tables.has(fact.subject) : seen.has(fieldOf(fact)));
  // A log table may have a field of the same name, which differs in another way than the one that the client reads.
  const changeIn = (fact: Difference): string => [fieldOf(fact), fact.aspect, fact.value, fact.expected].join();
  const seenChanges = new Set(differences.filter(isVisible).map(changeIn));
  const isNamesake = (fact: Difference): boolean =>
    fact.path !== '' && isSeen(fact) && !seenChanges.has(changeIn(fact));
  const sources = ['provider', 'store', 'client', 'unseen store'];
  const sourceOf = (fact: Fact): string => (isVisible(fact) || isSeen(fact) ? fact.source : 'unseen store');
  const aspects = ['answer', 'count', 'shift', 'sum', 'which', 'each', 'repeated', 'added', 'removed'];
  const by = (order: readonly string[], a: string, b: string): number => order.indexOf(a) - order.indexOf(b);
  return differences.toSorted(
    (a, b) =>
      by(Object.keys(checkpoints), a.checkpoint, b.checkpoint) ||
      by(sources, sourceOf(a), sourceOf(b)) ||
      Number(isNamesake(a)) - Number(isNamesake(b)) ||
      by(aspects, a.aspect, b.aspect),
  );
}

/** One for each column or field, without those that only follow from an extra row or item, or from a read's other answer. */
function inTheirOwnRight(differences: readonly Difference[]): readonly Difference[] {
  const whole = new Set(
    differences
      .filter(({ aspect }) => aspect === 'count' || aspect === 'answer')
      .map((fact) => fact.checkpoint + nameOf(fact)),
  );
  const follows = (fact: Fact): boolean =>
    [...fact.path.matchAll(/[.[]/g)].some(({ index }) =>
      whole.has(fact.checkpoint + nameOf({ ...fact, path: fact.path.slice(0, index) })),
    );
  return groupsOf(
    ranked(differences).filter((fact) => !follows(fact)),
    nameOf,
  ).map(([first]) => first);
}

/** Undefined if the baseline has not been run as far as the fact's checkpoint. */
const valueIn = ({ runs }: Compared, fact: Fact): string | undefined => valuesIn(runs, fact).at(-1);

/** What happened, and what happens otherwise. */
export function sentenceOf(point: FlowPoint, assessment: Assessment): string {
  const { happened, otherwise, wording } = diagnose(point, assessment);
  const all = ranked(assessment.differences);
  // A second row says more than the number of some element on a page.
  const isOfHeldTable = ({ subject }: Fact): boolean =>
    new RegExp(` ${subject.replace(/.*\W/, '')}\\b`).test(point.call);
  const row = all[0]?.source === 'client' && isRace(point) ? all.filter(isRowCount).find(isOfHeldTable) : undefined;
  const first = row ?? all[0];
  if (wording !== undefined) {
    if (first === undefined || wording.kind === 'duplicate-value') return wording.text;
    return `${wording.text} In this run, ${clauseOf(first)}; serially, it ${changeOf(first, first.expected)}.`;
  }
  if (first === undefined) return `${happened}. ${otherwise}, they get other answers, but leave the same data.`;
  const usual = assessment.all.flatMap((baseline) => valueIn(baseline, first) ?? []);
  const expected = !isRace(point) || usual.includes(first.value) ? [first.expected] : [...new Set(usual)];
  const refusal = assessment.wrongAnswer?.name === 'two-winners' ? 'the second is refused, and ' : '';
  const usualChanges = expected.map((value) => changeOf(first, value)).join(' or ');
  const contrast = `${happened}, but ${clauseOf(first)}. ${otherwise}, ${refusal}it ${usualChanges}.`;
  return contrast + aboutOtherTables(first, all) + aboutWhoSees(first, all);
}

const clauseOf = (fact: Difference): string =>
  `${checkpoints[fact.checkpoint]}\`${nameOf(fact)}\` ${changeOf(fact, fact.value)}`;

function aboutWhoSees(first: Difference, all: readonly Difference[]): string {
  const visible = all.find(isVisible);
  if (visible === undefined || visible === first) return '';
  return ` ${visible.source === 'client' ? 'A client' : 'A provider'} sees it: ${clauseOf(visible)}.`;
}

/** The table that a client reads may be a log, and the one that matters, such as that of the payments, another. */
function aboutOtherTables(first: Difference, all: readonly Difference[]): string {
  if (!isRowCount(first)) return '';
  const isAlike = ({ checkpoint, value, expected }: Difference): boolean =>
    checkpoint === first.checkpoint && value === first.value && expected === first.expected;
  const others = all.filter((other) => other !== first && isRowCount(other) && isAlike(other));
  const names = others.slice(0, maxOtherTables).map(({ subject }) => `\`${subject}\``);
  return names.length === 0 ? '' : ` The same goes for ${names.join(', ')}.`;
}

export function anomalyOf(point: FlowPoint, assessment: Assessment): Anomaly {
  const { id, name, requests, wording } = diagnose(point, assessment);
  const { tried, all: baselines } = assessment;
  const distinct = inTheirOwnRight(assessment.differences);
  const shown = [
    ...distinct.filter((fact) => !isVisible(fact)).slice(0, maxRows / 2),
    ...distinct.filter(isVisible).slice(0, maxRows / 2),
  ];
  const rows = shown.map((fact) => ({
    subject: `${checkpoints[fact.checkpoint]}${fact.source === 'client' ? 'answer of ' : ''}${nameOf(fact)}`,
    cells: [fact.value, ...baselines.map((baseline) => valueIn(baseline, fact))].map((value) =>
      value === undefined ? 'not tried' : changeOf(fact, value),
    ),
  }));
  return {
    name,
    id,
    point: point.id,
    because: sentenceOf(point, assessment) + aboutEffects(assessment.differences),
    operations: tried.operations.map(({ index }) => index),
    ...defined({ fault: tried.injected?.fault, at: tried.operations.at(-1)?.returnedAt }),
    comparison: {
      requests,
      statements: statementsOf(point, tried),
      runs: ['this run', ...baselines.map(({ baseline }) => baseline.name)],
      rows,
      remedy: remedies[wording?.kind ?? name],
    },
  };
}

export const pairName = (requests: readonly FlowRequest[]): string =>
  requestNames(requests).map(quotedName).join(' with ');

/** Names all pairs or steps that a finding covers, because accepting its ID accepts them all. */
export function covering(anomaly: Anomaly, points: readonly FlowPoint[]): Anomaly {
  const [, ...names] = new Set(points.map(({ schedule }) => pairName(schedule.requests)));
  return names.length === 0
    ? anomaly
    : { ...anomaly, because: `${anomaly.because} This finding also covers ${names.join(', and ')}.` };
}

function aboutEffects(differences: readonly Difference[]): string {
  const extra = differences.find(
    (fact) => isRowCount(fact) && isVisible(fact) && Number(fact.value) > Number(fact.expected),
  );
  return extra
    ? ` If \`${extra.subject}\` only reads, or another route undoes it, say so in the stub's \`effects\`.`
    : '';
}
