/** Narrows the items by each preference in turn. A preference that none meets is skipped. */
export const preferring = <T>(items: readonly T[], ...preferences: ((item: T) => boolean)[]): T[] =>
  preferences.reduce((left, isPreferred) => (left.some(isPreferred) ? left.filter(isPreferred) : left), [...items]);
