/** Reads a stored suite for its reports. */
import { join } from 'node:path';
import { readHistory, readResult } from '../../harness/histories/store.ts';
import { mapRuns } from './map-runs.ts';
import type { SuiteResult } from './results.ts';

/**
 * Reads a saved suite, including its histories unless `wanted` is `findings`. Omitted histories are not regenerated.
 *
 * @throws HarnessError (`bad-input`) if the folder has no valid result.
 */
export function readSuite(folder: string, wanted: 'histories' | 'findings' = 'histories'): SuiteResult {
  const suite = readResult(folder);
  return wanted === 'findings' ? suite : withHistories(suite, folder);
}

/** Loads the histories of a result that was read from this folder. */
export const withHistories = (suite: SuiteResult, folder: string): SuiteResult => ({
  ...suite,
  findings: suite.findings.map((finding) =>
    mapRuns(finding, (run) => {
      const file = run.file ?? run.compressedFile;
      return file === undefined ? run : { ...run, history: readHistory(join(folder, file)).history };
    }),
  ),
});
