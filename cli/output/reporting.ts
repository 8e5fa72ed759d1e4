/** Which reporters speak while a suite runs, and which files they leave. Loaded when needed: they carry libraries. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { FindingStatus, SuiteResult } from '../../harness/core/model/finding.ts';
import { readMutations } from '../../harness/histories/mutations.ts';
import { latestRun, readSuite } from '../../harness/histories/store.ts';
import { annotations, markdownSummary } from '../../reports/github.ts';
import { findingReplay, findingSentence, pageName, resultKey, statusOf } from '../../reports/model.ts';
import type { Reporter } from '../../reports/reporter.ts';
import { createTerminalReporter } from '../../reports/terminal.ts';
import type { Context, Variables } from '../context.ts';
import type { ReporterName, Settings } from '../options/options.ts';

type Choice = Pick<Settings, 'reporter' | 'json'>;

/** The terminal speaks where nothing else was chosen to. JSON has standard output to itself. */
export function createReporters(choice: Choice, { stdout, stderr, variables }: Context): Reporter[] {
  const names = namesOf(choice);
  const json = names.has('json');
  const asked = names.has('line') || names.has('list');
  // Who wants both reads one and pipes the other.
  const screen = json ? stderr : stdout;
  return [
    ...(json ? [createJsonReporter(stdout.write)] : []),
    ...(names.has('github') || isOnGithub(choice, variables)
      ? [createGithubReporter(stderr.write, variables.GITHUB_WORKSPACE)]
      : []),
    ...(asked || !json ? [createTerminalReporter({ screen, chatter: stderr, brief: names.has('line') })] : []),
  ];
}

/** @returns the paths of what was written, the report for people last. */
export async function writeReportFiles(
  suite: SuiteResult,
  folder: string,
  choice: Choice,
  variables: Variables = {},
): Promise<string[]> {
  const names = namesOf(choice);
  const paths: string[] = [];
  if (names.has('github') || isOnGithub(choice, variables)) {
    paths.push(join(folder, 'summary.md'));
    const summary = markdownSummary(suite, variables.GITHUB_WORKSPACE);
    writeFileSync(join(folder, 'summary.md'), summary);
    // The page of the job shows it.
    if (variables.GITHUB_STEP_SUMMARY) appendFileSync(variables.GITHUB_STEP_SUMMARY, summary);
  }
  if (names.has('junit')) {
    const { junitText } = await import('../../reports/junit.ts');
    paths.push(join(folder, 'junit.xml'));
    writeFileSync(join(folder, 'junit.xml'), junitText(suite));
  }
  if (names.has('html')) {
    const { writePages } = await import('../../reports/html/write.ts');
    const root = dirname(folder);
    const targets = [...new Set(suite.findings.map(({ target }) => target))];
    paths.push(...writePages(suite, folder, previousTo(suite, root), readMutations(root, targets)));
  }
  return paths;
}

/** Whoever chose reporters has chosen. */
const isOnGithub = ({ reporter, json }: Choice, { GITHUB_ACTIONS }: Variables): boolean =>
  GITHUB_ACTIONS === 'true' && reporter.length === 0 && !json;

/** The runner reads both of a job's outputs. */
const createGithubReporter = (write: (text: string) => void, workspace: string | undefined): Reporter => ({
  start() {},
  progress() {},
  finding() {},
  end: (suite) => write(annotations(suite, workspace)),
});

/** HTML is written unless other files were asked for: whoever asks for nothing wants to look. */
function namesOf({ reporter, json }: Choice): ReadonlySet<ReporterName> {
  const names = new Set<ReporterName>(reporter);
  if (json) names.add('json');
  if (!reporter.includes('junit')) names.add('html');
  return names;
}

/** One document and nothing else; histories stay in their files. */
const createJsonReporter = (write: (text: string) => void): Reporter => ({
  start() {},
  progress() {},
  finding() {},
  end(suite, paths) {
    const findings = suite.findings.map((finding) => ({
      ...finding,
      sentence: findingSentence(finding),
      replay: findingReplay(finding),
      report: paths.find((path) => path.endsWith(`/${pageName(finding)}`)),
    }));
    const whole = { ...suite, findings, reports: paths };
    write(`${JSON.stringify(whole, (key, value) => (key === 'history' ? undefined : value), 2)}\n`);
  },
});

/** Somebody may have run a single pattern in between, and that a few times. */
const runsLookedAt = 20;

/** What each pattern came to when it was run last: an index tells what is new, still failing, or resolved. */
function previousTo(suite: SuiteResult, root: string): ReadonlyMap<string, FindingStatus | 'skipped'> | undefined {
  const found = new Map<string, FindingStatus | 'skipped'>();
  let before = latestRun(root, suite.id);
  for (let looked = 0; before !== undefined && looked < runsLookedAt; looked++) {
    for (const finding of findingsOf(join(root, before))) {
      const key = resultKey(finding);
      if (finding.skipped === undefined && !found.has(key)) found.set(key, statusOf(finding));
    }
    if (suite.findings.every((finding) => found.has(resultKey(finding)))) break;
    before = latestRun(root, before);
  }
  return found.size === 0 ? undefined : found;
}

function findingsOf(folder: string): SuiteResult['findings'] {
  try {
    return readSuite(folder, 'findings').findings;
  } catch {
    // A result of another version cannot be compared with.
    return [];
  }
}
