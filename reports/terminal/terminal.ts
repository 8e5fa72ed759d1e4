/**
 * The terminal reporter. It prints the base seed, a line per finished target or pattern, the details of each failure, the totals, and the
 * path of the report.
 *
 * Progress goes to a second stream, so that results can be piped to a file. If that stream is not a TTY, a periodic heartbeat
 * replaces the live display.
 */

import { Chalk, type ChalkInstance } from 'chalk';
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import { shardText } from '../../harness/core/model/finding.ts';
import { isKnown } from '../../harness/core/test/known.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { seedText } from '../../harness/core/util/random.ts';
import type { Coverage, Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import { configurationLines } from '../configuration.ts';
import { costLines } from '../costs/terminal.ts';
import { exemptionLines } from '../exemptions.ts';
import { untestedLine } from '../fault-coverage.ts';
import {
  displayStatus,
  findingSentence,
  findingShrunk,
  isSabotage,
  measures,
  skippedChecks,
  sweepOf,
  totalsOf,
  worstTrials,
} from '../model.ts';
import { changeLines, mostUrgentFirst } from '../nights/changes.ts';
import { linesBesideKnown, partialText, skippedScenariosText, untestedServices } from '../partial.ts';
import { codeLines } from '../reached-code.ts';
import type { Reporter, Screen, SuiteProgress, SuiteStart } from '../reporter.ts';
import { needsAttention, outcomeGlyphs, outcomesText } from '../status.ts';
import { durationText, visible } from '../text.ts';
import { unpromisedOf } from '../unpromised.ts';
import { failureDetails } from './failure-details.ts';
import { pointTables, withoutRepeats } from './points.ts';
import { findingLine, hasPassed, scenarioList, targetLine } from './result-lines.ts';

export interface TerminalOptions {
  readonly screen: Screen;
  /** Receives progress: the live display or the heartbeat. */
  readonly progressScreen: Screen;
  /** Leave out the tables of points, and the explanations of known failures. */
  readonly brief?: boolean;
  /** Print a line for every pattern, and the checks that were skipped. */
  readonly verbose?: boolean;
}

const heartbeatMs = 15_000;
const redrawMs = 100;

export function createTerminalReporter(options: TerminalOptions): Reporter {
  const { screen, progressScreen, brief = false, verbose = false } = options;
  const chalk = new Chalk({ level: screen.colors });
  const running = new Map<string, SuiteProgress>();
  /** The patterns whose failure has been announced. */
  const failed = new Set<string>();
  const trim = withoutRepeats();
  let width = 0;
  let nameWidth = 0;
  let patterns = 0;
  let finished = 0;
  let drawn = 0;
  let startedAt = 0;
  let lastDrawnAt = 0;
  let lastEnd = { done: 0, at: 0 };
  let pace = '';
  let resume: string | undefined;
  /** The patterns of each target that has no line yet. Undefined if every pattern gets a line. */
  let targets: Map<string, { readonly expected: number; readonly findings: Finding[] }> | undefined;

  const print = (line: string): void => screen.write(`${line}\n`);
  const erase = (): void => {
    if (drawn > 0) progressScreen.write(`\u001b[${drawn}A\u001b[J`);
    drawn = 0;
  };
  const progressText = (): string =>
    `${durationText((progressScreen.now() - startedAt) * 1e6)} elapsed · ${finished}/${patterns} patterns${pace}`;
  const activityOf = ({ pattern, doing, isMidRun }: SuiteProgress): string =>
    (isMidRun || failed.has(pattern)) && doing !== undefined ? `${pattern} (${doing})` : pattern;
  const draw = (): void => {
    const lines = [...running.values()].map((progress) => liveLine(progress, width, progressScreen.columns));
    const block = [...lines, `   ${progressText()}`];
    progressScreen.write(`${block.join('\n')}\n`);
    drawn = block.length;
  };

  const printTarget = (name: string): void => {
    const line = targetLine(name, targets?.get(name)?.findings ?? [], nameWidth, chalk);
    if (line !== undefined) print(line);
    targets?.delete(name);
  };

  return {
    start(suite) {
      resume = suite.resume;
      if (!verbose && suite.targets !== undefined) {
        const names = Object.values(suite.targets);
        const countOf = (name: string): number => names.filter((other) => other === name).length;
        targets = new Map(names.map((name) => [name, { expected: countOf(name), findings: [] }]));
      }
      width = Math.max(...suite.patterns.map((id) => id.length));
      nameWidth = targets === undefined ? width : Math.max(...[...targets.keys()].map((name) => name.length));
      patterns = suite.patterns.length;
      startedAt = screen.now();
      lastDrawnAt = startedAt;
      print(headline(suite));
      if (!brief) print('');
    },
    progress(progress) {
      running.set(progress.pattern, progress);
      if (progress.failure !== undefined) {
        failed.add(progress.pattern);
        erase();
        progressScreen.write(` … ${progress.pattern} ${visible(progress.failure)}\n`);
        if (progress.replay !== undefined) progressScreen.write(`     replay  ${visible(progress.replay)}\n`);
      }
      const now = progressScreen.now();
      if (progress.all !== undefined && progress.all.done !== lastEnd.done)
        lastEnd = { done: progress.all.done, at: now };
      if (!progress.isStep && now - lastDrawnAt < (progressScreen.live ? redrawMs : heartbeatMs)) return;
      lastDrawnAt = now;
      if (progress.isStep !== undefined && !progressScreen.live) {
        progressScreen.write(` … ${progress.pattern}: ${visible(progress.doing ?? '')}\n`);
        return;
      }
      pace = paceText(progress, now - startedAt, now - lastEnd.at);
      if (progressScreen.live) {
        erase();
        draw();
      } else
        progressScreen.write(` … ${progressText()} · running ${[...running.values()].map(activityOf).join(', ')}\n`);
    },
    finding(finding) {
      running.delete(finding.pattern.id);
      finished++;
      erase();
      const target = targets?.get(finding.target);
      if (target === undefined || !(hasPassed(finding) || finding.skipped !== undefined))
        printPattern(trim(finding), nameWidth, chalk, options);
      if (target !== undefined && target.findings.push(finding) === target.expected) printTarget(finding.target);
    },
    end(suite, paths) {
      erase();
      // These targets have patterns that were skipped or left to other shards.
      for (const name of [...(targets?.keys() ?? [])]) printTarget(name);
      for (const line of unpromisedLines(suite)) print(line);
      for (const line of suite.findings.flatMap(codeLines)) print(line);
      if (!brief) for (const line of costLines(suite.findings, verbose)) print(line);
      const bad = mostUrgentFirst(suite);
      const { configuration } = suite;
      // The answers about a configuration say why it does not start.
      const explained = configuration === undefined || configuration.start.outcome === 'serves' ? bad : [];
      for (const finding of explained) for (const line of failureDetails(finding, suite, paths, chalk)) print(line);
      if (configuration !== undefined) for (const line of configurationLines(configuration, verbose)) print(line);
      for (const line of changeLines(suite)) print(line);
      print('');
      for (const warning of suite.warnings ?? []) print(chalk.yellow(`warning: ${visible(warning)}`));
      for (const sentence of untestedServices(suite.findings)) print(chalk.red(sentence));
      if (suite.interrupted) print(chalk.yellow('interrupted: these are the results so far'));
      for (const sentence of suite.missing ?? []) print(chalk.red(`missing: ${sentence}`));
      for (const line of exemptionLines(suite.findings)) print(chalk.dim(line));
      print(totalsLine(suite));
      // Other shards test the pairs that this one did not.
      const untested = suite.shard === undefined ? untestedLine(suite.faultCoverage ?? []) : undefined;
      if (untested !== undefined) print(chalk.dim(untested));
      if (verbose) for (const line of (suite.coverage ?? []).map(coverageLine)) print(line);
      if (suite.interrupted && resume !== undefined) print(`resume  ${resume}`);
      for (const path of paths.filter((one) => one.endsWith('.lcov'))) print(`lcov    ${path}`);
      const report = paths.findLast((one) => !one.endsWith('.lcov'));
      if (report !== undefined) print(`report  ${report}`);
      for (const line of linesBesideKnown(suite.findings)) print(chalk.yellow(line));
      const partial = partialText(suite.findings) ?? skippedScenariosText(suite.findings);
      if (partial !== undefined) print(chalk.yellow(`partial: ${partial}`));
    },
  };
}

function printPattern(
  finding: Finding,
  nameWidth: number,
  chalk: ChalkInstance,
  { screen, brief = false, verbose = false }: TerminalOptions,
): void {
  const print = (line: string): void => screen.write(`${line}\n`);
  const sweep = sweepOf(finding);
  if (sweep !== undefined && !sweep.isListing && !brief) print(`\n ${chalk.bold(`Points of ${finding.pattern.id}`)}`);
  if (sweep !== undefined) for (const line of pointTables(sweep, chalk, brief, verbose)) print(line);
  print(findingLine(finding, nameWidth, chalk));
  const sabotages = finding.tests.filter(isSabotage);
  for (const { test, outcome, because } of sabotages) {
    print(`     ${outcomeGlyphs[outcome]} ${test.name}: ${visible(because)}`);
  }
  const isOfContract = finding.pattern.contract !== undefined;
  const isExplained =
    brief ||
    needsAttention(displayStatus(finding)) ||
    isOfContract ||
    sabotages.length > 0 ||
    finding.outcome === 'PASS' ||
    (sweep !== undefined && finding.accepted === undefined);
  if (!isExplained) print(`     ${findingSentence(finding)}`);
  const shrunk = isExplained ? undefined : findingShrunk(finding);
  if (shrunk !== undefined) print(`     Shrunk to ${shrunk.size}.`);
  if (finding.accepted !== undefined) print(`     ${acceptedText(finding.accepted)}`);
  for (const line of acceptedCrashLines(finding)) print(`     ${line}`);
  const details = isOfContract ? scenarioList(finding, verbose) : measures(finding);
  const worst = verbose && finding.tests.some(({ search }) => search?.worst) ? worstTrials(finding) : [];
  for (const line of [...(verbose ? skippedChecks(finding) : []), ...details, ...worst]) print(`     ${line}`);
}

const unpromisedLines = ({ findings }: SuiteResult): string[] =>
  unpromisedOf(findings.filter(({ untested }) => !untested)).flatMap(({ title, lines }) => [
    '',
    title,
    ...lines.map((line) => `    ${line}`),
  ]);

function acceptedCrashLines({ tests }: Finding): string[] {
  const accepted = tests.flatMap(({ crashes = [], known }) => crashes.filter((crash) => isKnown(crash, known)));
  return groupsOf(accepted, ({ id }) => id).map(([{ id, because }]) => visible(`accepted ${id}: ${because}`));
}

const acceptedText = ({ until, because }: NonNullable<Finding['accepted']>): string =>
  `accepted until ${until}${because === undefined ? '' : `: ${because}`}`;

function headline({ version, world, baseSeed, seeds, patterns, shard, search }: SuiteStart): string {
  const amount = search === undefined ? `${counted(seeds, 'seed')} each` : `search for ${durationText(search)}`;
  const each = `${amount}${shard === undefined ? '' : ` · shard ${shardText(shard)}`}`;
  return `pitchpole ${version} · ${world} · ${counted(patterns.length, 'pattern')} · ${each} · base seed ${seedText(baseSeed)}`;
}

function liveLine(
  { pattern, done, planned, doing = '', isStep }: SuiteProgress,
  width: number,
  columns: number,
): string {
  const share = planned === 0 ? 0 : done / planned;
  const bar = '━'.repeat(Math.round(share * 20)).padEnd(20, '╌');
  // A test that reports its steps counts them itself.
  const runs = isStep === undefined ? `${bar} ${formatCount(done)} of ${counted(planned, 'run')} ` : '';
  const line = ` … ${pattern.padEnd(width)} ${runs} ${visible(doing)}`;
  return line.slice(0, Math.max(20, columns - 1));
}

/** Runs differ in length, so a few say little about the rest. */
const leastRunsForEstimate = 10;

/**
 * The suite's progress, rate and estimated remaining time.
 *
 * @param sinceLastRun the time since a run last ended. The estimate counts down meanwhile, and is left out once it has passed.
 */
export function paceText({ all }: Pick<SuiteProgress, 'all'>, elapsed: number, sinceLastRun = 0): string {
  if (all === undefined || elapsed <= 0 || all.done <= all.before) return '';
  const rate = (all.done - all.before) / elapsed;
  const timePerRun = (elapsed - sinceLastRun) / (all.done - all.before);
  const remaining = (all.planned - all.done) * timePerRun - sinceLastRun;
  // The search for a failure can exceed the planned runs. The remaining time is then unknown.
  const isForeseeable = remaining > 0 && all.done - all.before >= leastRunsForEstimate;
  const left = isForeseeable ? `, ${durationText(remaining * 1e6)} left` : '';
  const [count, unit] = rate < 0.001 ? [60_000 * rate, 'min'] : [1000 * rate, 's'];
  const speed = count < 10 ? count.toFixed(1) : formatCount(Math.round(count));
  return ` · ${formatCount(all.done)}/${formatCount(all.planned)} runs (${speed}/${unit})${left}`;
}

/** How many of the target's marked code paths were reached, and which were reached too rarely. */
function coverageLine({ target, marks }: Coverage): string {
  const short = marks.filter(({ runs, wanted }) => runs < wanted);
  const reached = `${target}: ${marks.length - short.length} of ${counted(marks.length, 'code path')} covered`;
  const missing = short.map(({ name, runs, wanted }) =>
    runs === 0
      ? `“${name}” never reached`
      : `“${name}” reached in ${counted(runs, 'run')} (expected: ${formatCount(wanted)})`,
  );
  return [reached, ...missing].join('; ');
}

function totalsLine(suite: SuiteResult): string {
  const { statuses, runs, operations, faults } = totalsOf(suite);
  return [
    outcomesText(statuses),
    counted(runs, 'run'),
    counted(operations, 'operation'),
    counted(faults, 'fault'),
    durationText(suite.milliseconds * 1e6),
  ].join(' · ');
}
