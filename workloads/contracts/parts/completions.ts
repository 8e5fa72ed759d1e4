/** How a service answered. Histories from before 0.11.0 have only the words of an error, and only this file reads those. */
import type { HookOutcome } from '#harness/core/model/steps';
import type { Completion, Fault } from '#harness/core/model/types';
import { errorOf } from './history.ts';

const oldWords = {
  status: /^HTTP (\d{3})/,
  declined: /^`\w+` returned false$/,
  declinedHook: /refused: `\w+` returned false$/,
};

/** The HTTP status behind an error. */
export function statusOf(completion: Completion): number | undefined {
  return completion.notes?.status ?? statusIn(completion, oldWords.status);
}

/** For advice only: the user's own driver can name a status only in the message that it throws. */
export function likelyStatusOf(completion: Completion): number | undefined {
  return statusOf(completion) ?? statusIn(completion, /HTTP (\d{3})/);
}

/** @param wanted a code, or a class of codes */
export function hasStatus(completion: Completion, wanted: number | '4xx' | '5xx'): boolean {
  const status = statusOf(completion);
  if (status === undefined) return false;
  return wanted === status || wanted === `${Math.floor(status / 100)}xx`;
}

export const isRateLimited = (completion: Completion): boolean => hasStatus(completion, 429);

/** HTTP 409 and 412 are recorded with this fixed code as their error. */
export const isConflict = (completion: Completion): boolean => errorOf(completion) === 'precondition';

/** The user's function returned false. */
export const declined = (action: string, type: 'fail' | 'info' = 'fail'): Completion => ({
  type,
  error: `\`${action}\` returned false`,
  notes: { declined: true },
});

export const wasDeclined = (completion: Completion): boolean =>
  completion.notes?.declined === true || oldWords.declined.test(errorOf(completion));

export const wasHookDeclined = (call: Fault, outcome: HookOutcome | undefined): boolean =>
  outcome?.declined === true || oldWords.declinedHook.test(call.what);

function statusIn(completion: Completion, pattern: RegExp): number | undefined {
  const match = pattern.exec(errorOf(completion));
  return match === null ? undefined : Number(match[1]);
}
