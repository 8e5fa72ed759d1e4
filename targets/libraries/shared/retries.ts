/** The load, retry budget and two flaws shared by the retry libraries. */

import { crashes } from '#checkers/availability/crashes';
import { goodput } from '#checkers/availability/goodput';
import { amplification } from '#checkers/traffic/amplification';
import { deadline } from '#checkers/traffic/deadline';
import type { Environment } from '#harness/core/model/node';
import { readSettings, type SettingsOf } from '#harness/core/model/settings';
import type { Scenario } from '#harness/core/model/target';
import type { VariantSettings } from '#harness/core/model/types';
import { defineFlaw, definePattern } from '../../catalogue/define.ts';
import type { Documentation } from '../../catalogue/flaws.ts';
import { type Guard, sendWithin } from './caller.ts';
import { hangingDependency, slowDependency } from './scenarios.ts';
import { readmeOf } from './sources.ts';

export const reference = {
  retries: 5,
  firstPauseMs: 20,
  longestPauseMs: 400,
  /** The library's `maxRetryTime` for a whole call. */
  mostMs: 1000,
  attemptMs: 150,
  /** Each dependency has one worker and little spare capacity. */
  workers: 1,
  serviceMs: 10,

  /** Limit retries with a budget, to which each call adds 0.1 retries. */
  hasBudget: true,
  /** Give each attempt its own timeout. */
  limitsAttempts: true,
} as const;

export type Settings = SettingsOf<typeof reference>;

/** @param run makes attempts through the library while `mayRetry` returns true */
export function retryingGuard(
  environment: Environment,
  variant: VariantSettings,
  run: (attempt: () => Promise<void>, mayRetry: () => boolean, settings: Settings) => Promise<void>,
): Guard {
  const settings = readSettings(reference, variant);
  const maxBudget = 10;
  let budget = maxBudget;
  const mayRetry = (): boolean => {
    if (!settings.hasBudget) return true;
    if (budget < 1) return false;
    budget--;
    return true;
  };
  return {
    call(request) {
      budget = Math.min(maxBudget, budget + 0.1);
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

/** @param limit what the library's documentation says about `maxRetryTime` */
export const retryPattern = (library: string, version: string, limit: Documentation) =>
  definePattern({
    id: `${library}/retry`,
    title: `${library} under overload`,
    card: {
      section: readmeOf(version),
      symptoms: `A dependency stays overloaded after a brief slowdown has ended, and most of its requests are retries from ${library}. Or calls take much longer than \`maxRetryTime\`.`,
      causes:
        'Each call retries independently, so failures multiply the load. `maxRetryTime` only prevents further attempts and does not interrupt one that hangs.',
      detection:
        'Alert when the ratio of attempts to calls stays above 2, and when calls take longer than `maxRetryTime`.',
      prevention:
        'Share a retry budget among all calls, such as one retry per ten calls. Give each attempt its own timeout.',
    },
    worlds: ['sim'],
    flaws: [
      defineFlaw({
        name: 'no-budget',
        about: 'every call may use all its retries, even when all calls are failing',
        switches: { hasBudget: false },
        expect: ['retry-storm', 'metastable-failure'],
        scenario: storm,
        documentation: {
          isBroken: false,
          quote: 'Retries are documented as a limit per call; no limit across calls is promised',
          source: readmeOf(version),
        },
      }),
      defineFlaw({
        name: 'max-retry-time',
        about: '`maxRetryTime` is checked only between attempts, so it does not end an attempt that hangs',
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
