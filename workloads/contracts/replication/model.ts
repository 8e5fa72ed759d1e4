/**
 * One primary orders the writes, and every replica ends with its data. A write is lost only with its primary, before every replica
 * has it, and within `maxLoss`. This history fails with `lost-write`, whatever was promised:
 *
 *     n1  write k 1   ok
 *         n1, n2 and n3 each return k = 1
 *         n1 is killed, and n2 becomes the primary
 *     n2  read k      null, even after `catchUpWithin`
 */

import { splitBrain } from '#checkers/coordination/split-brain';
import type { History } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import type { Given } from '../parts/definition.ts';
import { limit } from '../parts/limits.ts';
import { type Read, readsOf, staleReads, writtenValues } from '../parts/rows/reads.ts';
import { sameVersions } from '../parts/rows/versions.ts';
import { waitsOf } from '../parts/rows/waits.ts';
import { membersOf, type Promises } from './options.ts';
import { catchUp } from './rules/catch-up.ts';
import { lostWrites, onePrimary, possiblyLost } from './rules/losses.ts';
import { failoverTime } from './rules/primaries.ts';
import { isInTurmoil } from './rules/turmoil.ts';
import { writePause } from './rules/write-pause.ts';

export function model(given: Given<Promises>): Checker[] {
  const { promises, service } = given;
  const members = membersOf(given);
  return [
    writtenValues,
    sameVersions,
    staleReads(promises.maxStaleness, (history) => possiblyLost(history, promises), readsOutsideTurmoil),
    onePrimary(promises, members),
    failoverTime(given),
    lostWrites(promises, members),
    catchUp(promises),
    othersServe(promises),
    ...(promises.maxWritePause === undefined ? [] : [writePause(given)]),
    ...(service.hasLeads ? [splitBrain({ signs: 2 })] : []),
  ];
}

/** A former primary and its replicas cannot know that they are behind. */
const readsOutsideTurmoil = (history: History): Read[] =>
  readsOf(history).filter(({ calledAt }) => !isInTurmoil(history, calledAt));

export const othersServe = ({ othersServeWithin }: Promises): Checker =>
  limit({
    promise: 'othersServeWithin',
    atMost: othersServeWithin,
    unit: 'time',
    anomaly: 'spread-failure',
    measure: (history) => waitsOf(history, 'in another shard', 'writeElsewhere'),
  });
