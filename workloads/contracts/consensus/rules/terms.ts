/** Checks that terms only grow. Voters that forget their term need not repeat one, but they do elect a leader for an older one. */

import { type Reign, reignsOf } from '#checkers/coordination/leadership';
import { exempting } from '#harness/core/exemptions/exemptions';
import { episodesOf } from '#harness/core/measure/episodes';
import { formatDuration } from '#harness/core/measure/format';
import type { History, Observation, Operation } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, valid } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { maxOf } from '#harness/core/util/sorted';
import { isOk } from '../../parts/history.ts';
import { toleratedDamage } from '../../parts/minority.ts';
import type { Promises } from '../options.ts';
import { isUpdate } from './periods.ts';

const name = 'terms';

export const growingTerms: Checker = {
  name,
  check(history) {
    const reigns = reignsOf(history).filter(({ term, signs }) => term !== undefined && signs > 1);
    if (reigns.length === 0) return abstained(name, '`leads` gave no terms');
    const anomalies = reigns.flatMap((reign, index): Anomaly[] => {
      const newer = reigns.slice(0, index).find(({ term }) => Number(term) > Number(reign.term));
      // A claim alone may be that of a deposed leader.
      const write = newer && history.operations.find((operation) => isWriteOf(reign, operation));
      if (newer === undefined || write === undefined) return [];
      const seen = `${reign.node} acknowledged a write as the leader of term ${reign.term}`;
      const because = `Term regression: ${seen}, although ${newer.node} had led term ${newer.term} since ${formatDuration(newer.from)}.`;
      return [{ name: 'term-regression', because, operations: [write.index], at: write.calledAt }];
    });
    const [first] = anomalies;
    return first === undefined ? valid(name, 'no term went back') : invalid(name, anomalies, first.because);
  },
};

/** Hides from a rule that a damaged or erased node claims a term from before its damage. If that harms data, other rules fail. */
export const exceptForgottenTerms = (rule: Checker, promises: Promises): Checker =>
  exempting('forgotten-term', rule, (history) => {
    const damages = toleratedDamage(history, promises).map(({ nodes, from }) => {
      const terms = history.observations.filter(({ at }) => at < from).flatMap(({ leads }) => leads?.term ?? []);
      return { nodes, from, lastTerm: maxOf(terms) };
    });
    return withoutSamples(history, ({ node, at, leads }) =>
      damages.some(({ nodes, from, lastTerm }) => nodes.includes(node) && at > from && Number(leads?.term) <= lastTerm),
    );
  });

/**
 * Hides from a rule a second claim to a term, if the search stopped that leader before it could commit anything. A status page may give
 * the term of the last applied entry, as etcd's does, and such a leader then never shows its own.
 */
export const exceptUnprovenTerms = (rule: Checker, isWrite = isUpdate): Checker =>
  exempting('lagging-term', rule, (history) => {
    if (episodesOf(history)[0]?.round === undefined) return history;
    const unproven = groupsOf(
      reignsOf(history).filter(({ term }) => term !== undefined),
      ({ term }) => String(term),
    )
      .flatMap((ofTerm) => ofTerm.slice(1))
      .filter((reign) => !history.operations.some((operation) => isWriteOf(reign, operation, isWrite)));
    return withoutSamples(history, ({ node, leads }) =>
      unproven.some((reign) => reign.node === node && reign.term === leads?.term),
    );
  });

function withoutSamples(history: History, isHidden: (sample: Observation) => boolean): History {
  const observations = history.observations.filter((sample) => !isHidden(sample));
  return observations.length === history.observations.length ? history : { ...history, observations };
}

/** A sample is dated when its answer arrives, so the last one of a reign may describe an earlier moment. */
const isWriteOf = ({ node, from, until }: Reign, write: Operation, isWrite = isUpdate): boolean =>
  write.node === node &&
  isWrite(write) &&
  isOk(write) &&
  write.calledAt > from &&
  Number(write.returnedAt) < (from + until) / 2;
