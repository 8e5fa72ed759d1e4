/** When a call is tried again: so often and no more, within its deadline, and after a pause that grows and is drawn at random. */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import { rates } from '../../../../checkers/traffic/rates.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import { readSettings } from '../../../../harness/core/model/settings.ts';
import type { Nanos } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { type Noted, notesOf } from '../../parts/notes.ts';
import { reference } from '../retry.ts';

/** `left` is the time until the call's deadline, by the caller's own clock. */
type Pause = { readonly name: 'pause'; readonly key: string; readonly tries: number; readonly left: Nanos };
type Retry = {
  readonly name: 'retry';
  readonly key: string;
  readonly attempts: number;
  readonly left: Nanos;
  readonly patience: Nanos;
};

/** Holds under any fault, since the caller knew all these figures when it decided. */
export const retryLimits = (): Checker =>
  breaches({
    ...{ name: 'retry-limits', anomaly: 'needless-retry', what: 'pauses and retries' },
    cases(history) {
      const { maxAttempts, layers, attemptTimeoutMs } = readSettings(reference, history.header.variant);
      const breachOf = (one: Noted<Pause | Retry>): string | undefined => {
        if (one.left <= 0) return `${one.node} went on with a call ${inMs(-one.left)} after its deadline.`;
        if (one.name === 'pause') return undefined;
        if (one.attempts > maxAttempts ** layers)
          return `${one.node} made ${one.attempts} attempts for one call, and ${maxAttempts ** layers} are allowed.`;
        const most = Math.min(one.left, milliseconds(attemptTimeoutMs));
        return one.patience <= most
          ? undefined
          : `${one.node} gave an attempt ${inMs(one.patience)}, and had ${inMs(most)} for it.`;
      };
      return notesOf<Pause | Retry>(history, 'pause', 'retry').map((one) => ({ at: one.at, breach: breachOf(one) }));
    },
  });

/** Of pauses that are drawn evenly up to their limit, three in four are in its upper three quarters; timers that are late take some away. */
export const backoff = (): Checker =>
  rates({
    name: 'backoff',
    anomaly: 'wrong-backoff',
    events: 'pauses between a quarter of their limit and all of it',
    because: 'though they are to be spread evenly',
    claim: { atLeast: 0.6 },
    alpha: 1e-6,
    optional: true,
    samples(history) {
      const { backoffMs, backoffCapMs } = readSettings(reference, history.header.variant);
      const pauses = new Map<string, Pause>();
      const shares: number[] = [];
      for (const one of notesOf<Pause | Retry>(history, 'pause', 'retry')) {
        const pause = pauses.get(one.key);
        if (one.name === 'pause') pauses.set(one.key, one);
        else if (pause !== undefined) {
          const limit = milliseconds(Math.min(backoffCapMs, backoffMs * 2 ** pause.tries));
          // Near the deadline only the short ones are followed by a retry.
          if (pause.left > limit) shares.push((pause.left - one.left) / limit);
        }
      }
      const events = shares.filter((share) => share >= 0.25 && share <= 1).length;
      return shares.length === 0 ? [] : [{ what: 'In all', events, trials: shares.length }];
    },
  });

const inMs = (time: Nanos): string => `${Math.round(time / 1e6)} ms`;
