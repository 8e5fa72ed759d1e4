/** How a service answered. */
import type { Completion } from '#harness/core/model/types';
import { errorOf } from './history.ts';

/** The HTTP status behind an error. */
export const statusOf = (completion: Completion): number | undefined => completion.notes?.status;

/** For advice only: the user's own driver can name a status only in the message that it throws. */
export function likelyStatusOf(completion: Completion): number | undefined {
  const [, named] = /HTTP (\d{3})/.exec(errorOf(completion)) ?? [];
  return statusOf(completion) ?? (named === undefined ? undefined : Number(named));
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

export const wasDeclined = (completion: Completion): boolean => completion.notes?.declined === true;
