/** The tests, flags and presets that earlier releases had under other names. */

const renamedTests = new Map([
  ['lock/double-grant:weather', 'all-faults'],
  ['circuit-breaker/false-positive:weather', 'all-faults'],
]);

export const currentTestName = (pattern: string | undefined, test: string): string =>
  renamedTests.get(`${pattern}:${test}`) ?? test;

const renamedPresets = new Map([
  ['calm', 'none'],
  ['breeze', 'light'],
  ['gale', 'moderate'],
  ['hurricane', 'severe'],
]);

/** The flags of a stored replay command. */
export function currentFlags(stored: readonly string[]): string[] {
  const flags = stored.map((word) => (word === '--weather' ? '--fault-plan' : word));
  return flags.map((word, index) => (flags[index - 1] === '--fault-plan' && renamedPresets.get(word)) || word);
}
