/** Chooses the version of the engine's API. A call without one gets the engine's newest, whose answers may have changed. */

/** The newest version against whose changelog the calls have been checked. */
const newestKnown = '1.56';

export interface ApiRange {
  readonly ApiVersion: string;
  readonly MinAPIVersion?: string;
}

export const hasApi = (apiVersion: string, least: string): boolean =>
  apiVersion.localeCompare(least, 'en', { numeric: true }) >= 0;

export function chooseApi({ ApiVersion: newest, MinAPIVersion: oldest = '0' }: ApiRange): string {
  if (hasApi(newestKnown, newest)) return newest;
  return hasApi(newestKnown, oldest) ? newestKnown : oldest;
}
