/** Writes a suite's pages next to its histories, so that relative links work. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import type { MutationResult } from '../../targets/mutate/results.ts';
import { pageName } from '../model.ts';
import { mutantsPageName } from '../terminal/mutants.ts';
import { appName, assets } from './assets.ts';
import { renderFinding, renderIndex, renderMutants } from './render.ts';

/** If a suite stores less of a pattern that passed, so does its page. Any other page is complete and can be sent on its own. */
const isAbridged = ({ outcome, tests }: Finding): boolean =>
  outcome === 'PASS' &&
  tests.some(({ buggy, shown }) => [buggy?.shown, shown].some((run) => run?.omittedFile ?? run?.compressedFile));

/**
 * @param kept the names of existing pages that must not be replaced
 * @returns the paths of the pages, with the index last
 */
export function writePages(
  suite: SuiteResult,
  folder: string,
  mutations: readonly MutationResult[] = [],
  kept: readonly string[] = [],
): string[] {
  const write = (name: string, text: string): string => {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  };
  const findings = suite.findings.filter(
    (finding) => finding.skipped === undefined && !kept.includes(pageName(finding)),
  );
  // Pages that another version wrote need that version's script.
  const mayAbridge = kept.length === 0;
  if (mayAbridge && findings.some(isAbridged)) write(appName, assets().script);
  const pages = findings.map((finding) =>
    write(pageName(finding), renderFinding(finding, suite, mayAbridge && isAbridged(finding), folder)),
  );
  for (const result of mutations) write(mutantsPageName(result), renderMutants(result, 'index.html'));
  return [...pages, write('index.html', renderIndex(suite, mutations))];
}
