/**
 * The contract of a database that pitchpole knows. It is none of the twenty mechanisms: it asks of every database what its operators
 * do, and its scenarios follow from the layout. Clients only add new numbers to a set, so each lost write shows.
 */

import { z } from 'zod';
import type { DatabaseLayout } from '#harness/core/model/database';
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { contractOf } from '../parts/contract.ts';
import type { ContractDefinition, PatternDefinition, ScenarioDefinition } from '../parts/definition.ts';
import { readPromises } from '../parts/promises.ts';
import { generatedPattern } from '../parts/search.ts';
import { adviceOn } from './advice.ts';
import { generated } from './generated.ts';
import { type Database, type DatabaseOptions, type Promises, promises, roles } from './options.ts';
import { sameCopies } from './rules/copies.ts';
import { downtime, failsOver } from './rules/downtime.ts';
import { lostWrites } from './rules/losses.ts';
import { claimsIn } from './rules/roles.ts';
import { coordinatorsLost, followerCutOff } from './scenarios/absences.ts';
import { leaderCutOff, leaderDies, promotedRestarts } from './scenarios/failovers.ts';
import { powerLoss, recreate, restart } from './scenarios/restarts.ts';
import { type DatabaseScenario, planOf } from './scenarios/stage.ts';
import { recover } from './settle.ts';
import { causeOf, situationAt, situationLike, situations, wordsOf } from './situations.ts';

const mechanism = 'database';

const scenarios = [
  restart,
  leaderDies,
  leaderCutOff,
  promotedRestarts,
  followerCutOff,
  coordinatorsLost,
  powerLoss,
  recreate,
];

const numbers = z.array(z.number());

export function database(layout: DatabaseLayout, options: DatabaseOptions): Contract {
  const accepted = readPromises<Promises>(`\`${mechanism}\``, promises, { ...options });
  return contractOf(definitionOf({ ...layout, ...accepted }), options);
}

const definitionOf = (tested: Database): ContractDefinition<Promises> => ({
  mechanism,
  promises,
  operations: {
    findGap: { isRead: true, returns: z.string().nullable().describe('a clause, or null') },
    prepare: {},
    add: {},
    read: { isRead: true, returns: numbers.describe('a list of numbers') },
    readCopy: { isRead: true, returns: numbers.nullable().describe('a list of numbers, or null') },
    getRole: { isRead: true, returns: roles },
  },
  hooks: { promote: {} },
  timeout: () => seconds(1),
  model: () => [lostWrites(tested), sameCopies, failsOver, downtime(tested)],
  costs: {
    probes: ['findGap', 'prepare', 'getRole', 'readCopy'],
    remedies: ['promote'],
    isRouted: true,
    leaderName: tested.leaderName ?? 'leader',
    primariesIn: (history) => claimsIn(history).map(({ from, node }) => ({ at: from, node })),
    causeAt(history, at, general) {
      const name = situationAt(history, at) ?? situationLike(general);
      return name && causeOf(name, tested);
    },
    adviceOn: (row) => adviceOn(row, tested),
  },
  recover: (controls) => recover(controls, tested),
  patterns: [
    ...scenarios.filter((scenario) => scenario.appliesTo(tested)).map((scenario) => patternOf(scenario, tested)),
    generatedPattern(mechanism, generated(tested)),
  ],
  skeleton: { fields: '' },
});

function patternOf(scenario: DatabaseScenario, tested: Database): PatternDefinition<Promises> {
  const { name } = scenario;
  const words = wordsOf(tested);
  const title = situations[name].title(words);
  const lack = scenario.lacks?.(tested);
  const about = scenario.about(words, tested);
  const played: ScenarioDefinition<Promises> = {
    name,
    about,
    needs: lack === undefined ? [] : [{ text: lack, isMet: () => false }],
    plan: () => planOf(scenario, tested),
  };
  return {
    id: `${mechanism}/${name}`,
    title: `${title[0]?.toUpperCase()}${title.slice(1)}`,
    card: {
      section: 'The databases of a Compose file',
      symptoms: 'Acknowledged writes are gone, the copies differ, or writes fail for long.',
      detection: about,
    },
    symptoms: ['lost-write', 'split-brain', 'diverged-replicas', 'unavailable', 'no-recovery'],
    scenarios: [played],
  };
}
