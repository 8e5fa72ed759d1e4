/** A run repeats exactly only in the release that made it, so each history names that. */
import type { HistoryHeader } from './types.ts';

/** The version in `package.json`. */
export const currentRelease = '0.14.0';

export const isOfOtherRelease = ({ release }: Pick<HistoryHeader, 'release'>): boolean => release !== currentRelease;
