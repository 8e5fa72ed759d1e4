/** Writes a suite's pages next to its histories, so that relative links work. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SuiteResult } from '../../harness/core/model/finding.ts';
import type { MutationResult } from '../../harness/core/model/mutants.ts';
import { pageName } from '../model.ts';
import { mutantsPageName } from '../mutants.ts';
import { renderFinding, renderIndex, renderMutants } from './render.ts';
import type { PreviousStatuses } from './view/index-page.ts';

/** @returns the paths of the pages, with the index last. */
export function writePages(
  suite: SuiteResult,
  folder: string,
  previous?: PreviousStatuses,
  mutations: readonly MutationResult[] = [],
): string[] {
  const write = (name: string, text: string): string => {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  };
  const pages = suite.findings
    .filter(({ skipped }) => skipped === undefined)
    .map((finding) => write(pageName(finding), renderFinding(finding, suite)));
  for (const result of mutations) write(mutantsPageName(result), renderMutants(result, 'index.html'));
  return [...pages, write('index.html', renderIndex(suite, previous, mutations))];
}
