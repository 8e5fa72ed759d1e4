/**
 * A consensus group acts as one copy of its data, and serves while a majority of its nodes is connected. So reads and writes are
 * linearizable, and terms only grow and have one leader each. This history fails with `stale-read`:
 *
 *     n1  write k 1  ok
 *         n1 is cut off
 *     n2  write k 2  ok
 *     n1  read k     1
 */

import { crashesUnder } from '#checkers/availability/crashes';
import { linearizable } from '#checkers/consistency/linearizable';
import { splitBrain } from '#checkers/coordination/split-brain';
import type { History } from '#harness/core/model/types';
import { abstained, type Checker } from '#harness/core/model/verdict';
import { append } from '../../append.ts';
import type { Given } from '../parts/definition.ts';
import { successesOf } from '../parts/history.ts';
import { damagedMinority } from '../parts/minority.ts';
import { pastKnownStaleReads } from '../parts/rows/known-stale-reads.ts';
import { namingLosses } from '../parts/rows/losses.ts';
import { sameVersions } from '../parts/rows/versions.ts';
import { watches } from '../parts/watches/rule.ts';
import type { Promises } from './options.ts';
import { leaderChanges, stepDownTime } from './rules/leaders.ts';
import { failoverTime, majorityServes } from './rules/outages.ts';
import { exceptForgottenTerms, exceptUnprovenTerms, growingTerms } from './rules/terms.ts';

export const model = (given: Given<Promises>): Checker[] => [
  namingLosses(pastKnownStaleReads(linearizableKeys)),
  namingLosses(pastKnownStaleReads(linearizableLists), 'list'),
  sameVersions,
  ...(given.has('watch') ? [watches] : []),
  exceptForgottenTerms(exceptUnprovenTerms(splitBrain({ signs: 2 })), given.promises),
  exceptForgottenTerms(growingTerms, given.promises),
  noCrashes(given),
  majorityServes(given),
  failoverTime(given),
  stepDownTime(given),
  leaderChanges('stableLeader', given),
  leaderChanges('toleratedDelay', given),
];

/** Such a history records `list` as `read`, which is what the workload and the report call it. */
export const hasOnlyLists = ({ header }: History): boolean => header.model === append.model;

/** A history of hours has more operations than the default allows for. */
const searchBudget = ({ operations }: History): number => 4_000_000 + 100 * operations.length;

const linearizableKeys: Checker = {
  ...linearizable(),
  check(history) {
    const except = hasOnlyLists(history) ? [] : ['append', 'list', 'watch'];
    return linearizable({ except, configurations: searchBudget(history) }).check(history);
  },
};

/** Lists beside registers. */
const linearizableLists: Checker = {
  name: 'lists',
  check(history) {
    if (successesOf(history, 'list').length === 0) return abstained('lists', 'there were no lists beside registers');
    const renamed: Readonly<Record<string, string>> = { append: 'append', list: 'read' };
    const operations = history.operations.map((one) => ({ ...one, action: renamed[one.action] ?? 'other' }));
    const { check } = linearizable({ model: append.model, except: ['other'], configurations: searchBudget(history) });
    return { ...check({ ...history, operations }), checker: 'lists' };
  },
};

const noCrashes = ({ promises, service }: Given<Promises>): Checker =>
  crashesUnder({
    acceptedCrashes: service.scenario.acceptedCrashes,
    steps: { mayStayDown: (history) => damagedMinority(history, promises) },
  });
