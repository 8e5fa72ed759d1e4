/** Chooses the reporters of a run and writes the report files. The JUnit and HTML reporters are imported on demand. */

import { appendFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { annotations, markdownSummary } from '../../reports/github.ts';
import { findingBlame, findingReplay, findingSentence, pageName, pageOf } from '../../reports/model.ts';
import { codeOf, lcovOf } from '../../reports/reached-code.ts';
import type { Reporter } from '../../reports/reporter.ts';
import { createTerminalReporter } from '../../reports/terminal/terminal.ts';
import { mapRuns } from '../../targets/catalogue/map-runs.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { readMutations } from '../../targets/mutate/stored.ts';
import type { Context, Variables } from '../context.ts';
import type { ReporterName, Settings } from '../options/options.ts';
import { exitCodeOfSuite } from './outcome.ts';

interface Choice extends Pick<Settings, 'reporter' | 'json'> {
  readonly failOn?: Settings['failOn'];
  readonly verbose?: boolean;
  /** The names of existing pages that must not be replaced. */
  readonly keptPages?: readonly string[];
}

/** What `--json` prints. */
export type JsonOf = (suite: SuiteResult, paths: readonly string[]) => unknown;

/** A shard's result lists every pattern, because `merge` needs them. Its reports show only the patterns that it had a part in. */
export const withoutOtherShards = (suite: SuiteResult): SuiteResult =>
  suite.shard === undefined ? suite : { ...suite, findings: suite.findings.filter(({ isElsewhere }) => !isElsewhere) };

const forShard = (reporter: Reporter): Reporter => ({
  ...reporter,
  end: (suite, paths) => reporter.end(withoutOtherShards(suite), paths),
});

/** The terminal reporter is the default. With `--json`, stdout contains only JSON. */
export function createReporters(choice: Choice, context: Context, jsonOf: JsonOf = suiteJson): Reporter[] {
  const { stdout, stderr, variables, reporter } = context;
  const names = namesOf(choice);
  const json = names.has('json');
  const wantsText = names.has('line') || names.has('list');
  // With both, the text goes to stderr so that the JSON can be piped.
  const screen = json ? stderr : stdout;
  const terminal = { screen, progressScreen: stderr, brief: names.has('line'), verbose: choice.verbose ?? false };
  return [
    ...(reporter === undefined ? [] : [reporter]),
    ...(json ? [createJsonReporter(stdout.write, jsonOf)] : []),
    ...(names.has('github') || isOnGithub(choice, variables)
      ? [createGithubReporter(stderr.writeCommands ?? stderr.write, variables.GITHUB_WORKSPACE)]
      : []),
    ...(wantsText || !json ? [forShard(createTerminalReporter(terminal))] : []),
  ];
}

/** @returns the paths of the written files, with the HTML index last */
export async function writeReportFiles(
  result: SuiteResult,
  folder: string,
  choice: Choice,
  variables: Variables = {},
): Promise<string[]> {
  const names = namesOf(choice);
  const suite = withoutOtherShards(result);
  const paths = writeLcovFiles(suite, folder);
  if (names.has('github') || isOnGithub(choice, variables)) {
    paths.push(join(folder, 'summary.md'));
    const summary = markdownSummary(suite, variables.GITHUB_WORKSPACE);
    writeFileSync(join(folder, 'summary.md'), summary);
    // GitHub shows this file on the job's page.
    if (variables.GITHUB_STEP_SUMMARY) appendFileSync(variables.GITHUB_STEP_SUMMARY, summary);
  }
  if (names.has('junit')) {
    const { junitText } = await import('../../reports/junit.ts');
    paths.push(join(folder, 'junit.xml'));
    writeFileSync(join(folder, 'junit.xml'), junitText(suite, exitCodeOfSuite(result, { failOn: choice.failOn })));
  }
  if (names.has('html')) {
    const { writePages } = await import('../../reports/html/write.ts');
    const root = dirname(folder);
    const targets = [...new Set(suite.findings.map(({ target }) => target))];
    paths.push(...writePages(suite, folder, readMutations(root, targets), choice.keptPages));
  }
  return paths;
}

function writeLcovFiles({ findings }: SuiteResult, folder: string): string[] {
  return findings.flatMap((finding) => {
    const text = lcovOf(codeOf(finding));
    if (text === '') return [];
    const path = join(folder, pageName(finding).replace(/html$/, 'lcov'));
    writeFileSync(path, text);
    return path;
  });
}

/** GitHub Actions is detected only if no reporter was chosen. */
const isOnGithub = ({ reporter, json }: Choice, { GITHUB_ACTIONS }: Variables): boolean =>
  GITHUB_ACTIONS === 'true' && reporter.length === 0 && !json;

/** The Actions runner reads annotations from stderr as well as stdout. */
const createGithubReporter = (write: (text: string) => void, workspace: string | undefined): Reporter => ({
  start() {},
  progress() {},
  finding() {},
  end: (suite) => write(annotations(suite, workspace)),
});

/** HTML is written by default, but with JUnit only if it was requested too. */
function namesOf({ reporter, json }: Choice): ReadonlySet<ReporterName> {
  const names = new Set<ReporterName>(reporter);
  if (json) names.add('json');
  if (!reporter.includes('junit')) names.add('html');
  return names;
}

const createJsonReporter = (write: (text: string) => void, jsonOf: JsonOf): Reporter => ({
  start() {},
  progress() {},
  finding() {},
  end: (suite, paths) => write(`${JSON.stringify(jsonOf(suite, paths), null, 2)}\n`),
});

/** Histories stay in their files. */
const suiteJson: JsonOf = (suite, paths) => {
  const findings = suite.findings.map((finding) => ({
    ...mapRuns(finding, ({ history: _, ...run }) => run),
    sentence: findingSentence(finding),
    blame: findingBlame(finding, suite),
    replay: findingReplay(finding),
    report: pageOf(finding, paths),
  }));
  return { ...suite, findings, reports: paths };
};
