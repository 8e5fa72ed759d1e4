/** The pattern `generated` of a workload. It has the rounds of a contract, and the workload's own operations, final reads and checkers. */

import { situation } from '#harness/core/measure/situation';
import { seconds } from '#harness/core/model/define';
import { onlyReads } from '#harness/core/model/effects';
import type { Pattern, Scenario } from '#harness/core/model/target';
import type { History, NodeId } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { repeatFailedReads } from '#harness/core/test/failed-reads';
import type { SearchedService } from '#harness/service/promises';
import { survivedCrashes } from '#workloads/search/faults';
import { moveDescriptions, nemesesOfReplicas, nemesesOfSearch, smallerMoves } from '#workloads/search/moves';
import { exceptUnprovenTerms } from '../../consensus/rules/terms.ts';
import { damagedMinority, nemesesOfDamage } from '../minority.ts';
import { asWritten, hashesOf } from '../promises.ts';
import { recovered, refusingNodes, servesAfterRounds, settlesAfterRounds } from '../recovery.ts';
import { defaultDuration, generatedHistories } from '../search.ts';
import { keptValues } from './kept-values.ts';
import { promisesOf, workloadPromises } from './promises.ts';
import { searchWorkload } from './steps.ts';

/** For a service whose tests under load do not wait for a recovery. A round cannot end without one. */
const usualRecoveryTime = seconds(60);
/** The workloads whose final reads wait until the nodes agree, which takes longer after a long outage. */
const eventuallyConsistent = ['broadcast', 'g-set', 'g-counter', 'pn-counter'];

export function workloadPattern(service: SearchedService, load: Scenario): Omit<Pattern, 'id' | 'worlds'> {
  const promises = promisesOf(service);
  const { liveness: _, varied: __, ...shared } = load;
  const recoverWithin = load.recoverWithin || usualRecoveryTime;
  const mayRefuse = (history: History): readonly NodeId[] => refusingNodes(history, promises);
  const scenario: Scenario = {
    ...shared,
    recoverWithin,
    workloadOptions: {
      ...(eventuallyConsistent.includes(load.workload) && { convergeWithinMs: recoverWithin / 1e6 }),
      ...load.workloadOptions,
    },
    duration: defaultDuration,
    concurrency: Math.max(load.concurrency, service.clientNodes.length),
    faults: [],
    checkCoverage: false,
    checkers: [
      situation,
      ...keptValues(service.promises, { ...load, recoverWithin }),
      recovered,
      servesAfterRounds(mayRefuse),
      settlesAfterRounds,
      ...load.checkers.map(amidElections),
    ],
    steps: {
      nemeses: [
        ...nemesesOfReplicas,
        ...nemesesOfSearch(service),
        'crash-point',
        ...nemesesOfDamage(promises),
        ...survivedCrashes(promises),
        ...(promises.toleratesClockJumps ? ['clock'] : []),
      ],
      run: (controls) =>
        searchWorkload(controls, {
          promises,
          hooks: service.hooks,
          groups: service.groups ?? [],
          tolerates: service.tolerates ?? [],
          scenario,
          recoverWithin,
        }),
      recover: repeatFailedReads,
      pacesWorkload: true,
      isOpenEnded: true,
      hasEpisodes: true,
      smallerMoves,
      moveDescriptions,
      mayRefuse,
      mayStayDown: (history) => damagedMinority(history, promises),
    },
  };
  const about = `The ${load.workload} workload meets drawn rounds of outages, crashes and hooks.`;
  return {
    ...generatedHistories,
    controls: [{ name: 'generated', about, scenario }],
    contract: {
      mechanism: load.workload,
      symptoms: [],
      skipped: [],
      promiseHashes: hashesOf(promises),
      promises: asWritten(service.promises, Object.keys(workloadPromises.shape)),
    },
  };
}

const amidElections = (checker: Checker): Checker =>
  checker.name === 'split-brain' ? exceptUnprovenTerms(checker, (operation) => !onlyReads({}, operation)) : checker;
