/** What libraries that try again have in common: the same load, the same budget around them, and the same two findings. */

import { crashes } from '../../../checkers/availability/crashes.ts';
import { goodput } from '../../../checkers/availability/goodput.ts';
import { amplification } from '../../../checkers/traffic/amplification.ts';
import { deadline } from '../../../checkers/traffic/deadline.ts';
import { defineFlaw, definePattern } from '../../../harness/core/model/define.ts';
import type { Environment } from '../../../harness/core/model/node.ts';
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { Documentation, Scenario } from '../../../harness/core/model/target.ts';
import type { VariantSettings } from '../../../harness/core/model/types.ts';
import { type Guard, sendWithin } from './caller.ts';
import { hangingDependency, slowDependency } from './scenarios.ts';

export const reference = {
  retries: 5,
  firstPauseMs: 20,
  longestPauseMs: 400,
  /** The library's own limit for a call as a whole. */
  mostMs: 1000,
  attemptMs: 150,
  /** The dependencies have a worker each, and little room to spare. */
  workers: 1,
  serviceMs: 10,

  /** Only calls earn retries: a tenth of one each. */
  hasBudget: true,
  /** Each attempt has a time limit of its own. */
  limitsAttempts: true,
} as const;

export type Settings = SettingsOf<typeof reference>;

/** @param run makes attempts by way of the library, for as long as `mayRetry` says so */
export function retryingGuard(
  environment: Environment,
  variant: VariantSettings,
  run: (attempt: () => Promise<void>, mayRetry: () => boolean, settings: Settings) => Promise<void>,
): Guard {
  const settings = readSettings(reference, variant);
  const most = 10;
  let budget = most;
  const mayRetry = (): boolean => {
    if (!settings.hasBudget) return true;
    if (budget < 1) return false;
    budget--;
    return true;
  };
  return {
    call(request) {
      budget = Math.min(most, budget + 0.1);
      const attempt = (): Promise<void> =>
        settings.limitsAttempts ? sendWithin(environment, request, settings.attemptMs) : request.send();
      return run(attempt, mayRetry, settings);
    },
    outcomeOf: (error) => ((error as Error).message === 'timeout' ? 'timeout' : 'error'),
  };
}

const storm: Scenario = {
  ...slowDependency,
  checkers: [
    goodput(),
    amplification({ calls: 'library_calls_total', attempts: 'library_attempts_total', atMost: 2 }),
    crashes(),
  ],
};

/** @param about what its README says of it */
export const retryPattern = (library: string, version: string, about: string, limit: Documentation) =>
  definePattern({
    id: `${library}/retry`,
    title: `${library} under overload`,
    card: {
      section: `${version}, README; the prevention is ours`,
      symptoms: about,
      prevention: 'Let retries spend a budget that calls earn, and give each attempt a time limit of its own.',
    },
    worlds: ['sim'],
    flaws: [
      defineFlaw({
        name: 'no-budget',
        about: 'every call may use all its retries, also when all calls fail',
        switches: { hasBudget: false },
        expect: ['retry-storm', 'metastable-failure'],
        scenario: storm,
        documentation: { isBroken: false, source: version },
      }),
      defineFlaw({
        name: 'max-retry-time',
        about: 'an attempt that hangs is not ended by `maxRetryTime`, which is looked at between attempts only',
        switches: { limitsAttempts: false },
        expect: ['late-answer'],
        scenario: {
          ...hangingDependency,
          settings: { workers: 1000 },
          checkers: [deadline({ withinMs: reference.mostMs, slackMs: 600 }), crashes()],
        },
        documentation: limit,
      }),
    ],
  });
