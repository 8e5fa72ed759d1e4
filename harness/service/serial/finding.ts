/** Puts a difference into words, and reads the findings of a history. */
import { truncate } from '../../core/measure/format.ts';
import { stepNameOf } from '../../core/model/flow-step.ts';
import type { JsonObject } from '../../core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../core/model/verdict.ts';
import { defined } from '../../core/util/defined.ts';
import { type Fact, keyOf } from './facts.ts';
import type { Point, Trial } from './point.ts';
import { type Assessment, type Difference, isVisible, type Reference, valuesOf } from './references.ts';

/** The notes in the history: one for each confirmed finding, and one at the end with the number of points that were compared. */
export const notes = { finding: 'finding', compared: 'compared' } as const;

const maxRows = 12;

const stages = {
  'at once': '',
  retry: 'after a retry, ',
  later: 'after the later steps, ',
  again: 'when the flow runs again, ',
};

const nameOf = ({ source, subject, path }: Fact): string =>
  (source === 'client' ? stepNameOf(subject) : subject) + path;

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
    sum: 'did not change',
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
    case 'sum':
      return `${Number(value) > 0 ? 'rose' : 'fell'} by ${size}`;
    case 'repeated':
      return 'got the same value more than once';
    case 'added':
      return `${value.includes(', ') ? 'got the values' : 'became'} ${truncate(value, 60)}`;
    case 'removed':
      return `is no longer ${truncate(value, 60)}`;
  }
}

/** The most telling first: what a provider saw, a column that a client sees too, and what only a client sees. */
function ranked(differences: readonly Difference[]): readonly Difference[] {
  const fieldOf = ({ path }: Fact): string | undefined => /\w+(?=\W*$)/.exec(path)?.[0];
  const seen = new Set(differences.filter(isVisible).map(fieldOf));
  const tables = new Set(
    differences.filter((fact) => fact.path !== '' && seen.has(fieldOf(fact))).map(({ subject }) => subject),
  );
  const isSeen = (fact: Fact): boolean => (fact.path === '' ? tables.has(fact.subject) : seen.has(fieldOf(fact)));
  const rankOf = (fact: Fact): number =>
    40 * Object.keys(stages).indexOf(fact.stage) +
    { provider: 0, store: isSeen(fact) ? 10 : 30, client: 20 }[fact.source] +
    ['answer', 'count', 'sum', 'repeated', 'added', 'removed'].indexOf(fact.aspect);
  return differences.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Undefined if the reference has not been run as far as the fact's stage. */
function valueIn({ runs }: Reference, fact: Fact): string | undefined {
  const run = runs.findLast((one) => one.stages.includes(fact.stage));
  return run && (valuesOf(run).get(keyOf(fact)) ?? '');
}

/** What happened, and what happens otherwise. */
export function sentenceOf(point: Point, trial: Trial, assessment: Assessment): string {
  const { happened, otherwise, isOfNearest } = point.diagnose(trial, assessment);
  const all = ranked(assessment.differences);
  const [first] = all;
  if (first === undefined) return `${happened}. ${otherwise}, they get other answers, but leave the same data.`;
  const usual = point.references(trial).flatMap((reference) => valueIn(reference, first) ?? []);
  const expected = isOfNearest || usual.includes(first.value) ? [first.expected] : [...new Set(usual)];
  const visible = all.find(isVisible);
  const witness =
    visible === undefined || visible === first
      ? ''
      : ` ${visible.source === 'client' ? 'A client' : 'A provider'} sees it: ${stages[visible.stage]}\`${nameOf(visible)}\` ${changeOf(visible, visible.value)}.`;
  return `${happened}, but ${stages[first.stage]}\`${nameOf(first)}\` ${changeOf(first, first.value)}. ${otherwise}, it ${expected.map((value) => changeOf(first, value)).join(' or ')}.${witness}`;
}

export function anomalyOf(point: Point, trial: Trial, assessment: Assessment): Anomaly {
  const { id, anomaly: name, requests, remedy } = point.diagnose(trial, assessment);
  const references = point.references(trial).filter(({ runs }) => runs.length > 0);
  const facts = ranked(assessment.differences);
  // One row for each column or field.
  const distinct = facts.filter((fact, index) => facts.findIndex((other) => nameOf(other) === nameOf(fact)) === index);
  const shown = [
    ...distinct.filter((fact) => !isVisible(fact)).slice(0, maxRows / 2),
    ...distinct.filter(isVisible).slice(0, maxRows / 2),
  ];
  const rows = shown.map((fact) => ({
    subject: `${stages[fact.stage]}${fact.source === 'client' ? 'answer of ' : ''}${nameOf(fact)}`,
    cells: [fact.value, ...references.map((reference) => valueIn(reference, fact))].map((value) =>
      value === undefined ? 'not tried' : changeOf(fact, value),
    ),
  }));
  return {
    name,
    id,
    point: point.id,
    because: sentenceOf(point, trial, assessment),
    operations: trial.operations.map(({ index }) => index),
    ...defined({ fault: trial.fault, at: trial.operations.at(-1)?.returnedAt }),
    comparison: {
      requests,
      statements: trial.statements,
      runs: ['this run', ...references.map((reference) => reference.name)],
      rows,
      remedy,
    },
  };
}

/** A finding takes many runs with the stores at hand, so the history has the result of the comparison. */
export const findingsChecker = (name: string): Checker => ({
  name,
  check({ events }) {
    const noted = (note: string) => events.filter((event) => event.name === note).map(({ data }) => data);
    const anomalies = noted(notes.finding) as unknown as readonly Anomaly[];
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    const [end] = noted(notes.compared) as readonly JsonObject[];
    return end === undefined
      ? unknown(name, 'the test ended before its last point')
      : valid(name, `no harm at ${end.points} points`);
  },
});
