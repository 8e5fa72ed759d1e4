/**
 * The terminal reporter. It prints the base seed, a line per finished target or pattern, the details of each failure, the totals, and the
 * path of the report.
 *
 * Progress goes to a second stream, so that results can be piped to a file. If that stream is not a TTY, a periodic heartbeat
 * replaces the live display.
 */

import { Chalk, type ChalkInstance } from 'chalk';
import { formatCount } from '../harness/core/measure/format.ts';
import { type Coverage, type Finding, runName, type SuiteResult, shardText } from '../harness/core/model/finding.ts';
import { pointTotals } from '../harness/core/test/points.ts';
import { seedText } from '../harness/core/util/random.ts';
import { configurationLines } from './configuration.ts';
import { scenarioLines } from './contract.ts';
import { failureDetails } from './failure-details.ts';
import { untestedLine } from './fault-coverage.ts';
import {
  displayStatus,
  findingSentence,
  findingShrunk,
  hasPairs,
  isSabotage,
  measures,
  minSuccessRateText,
  ranBuggy,
  runsOf,
  skippedChecks,
  sweepOf,
  totalsOf,
} from './model.ts';
import { partialText } from './partial.ts';
import { pointTables, withoutRepeats } from './points.ts';
import type { Reporter, Screen, SuiteProgress, SuiteStart } from './reporter.ts';
import {
  displayStatuses,
  needsAttention,
  outcomeColors,
  outcomeGlyphs,
  outcomeOf,
  outcomesText,
  statusGlyph,
  statusLabel,
} from './status.ts';
import { durationText, plural, visible } from './text.ts';
import { unpromisedOf } from './unpromised.ts';

export interface TerminalOptions {
  readonly screen: Screen;
  /** Receives progress: the live display or the heartbeat. */
  readonly progressScreen: Screen;
  /** Explain a failure only at the end. */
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
  const activityOf = ({ pattern, doing }: SuiteProgress): string =>
    failed.has(pattern) && doing !== undefined ? `${pattern} (${doing})` : pattern;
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
  const printPattern = (finding: Finding): void => {
    const sweep = sweepOf(finding);
    if (sweep !== undefined) for (const line of pointTables(sweep, chalk, brief, verbose)) print(line);
    print(findingLine(finding, nameWidth, chalk));
    const sabotages = finding.tests.filter(isSabotage);
    for (const { test, outcome, because } of sabotages) {
      print(`     ${outcomeGlyphs[outcome]} ${test.name}: ${visible(because)}`);
    }
    const isOfContract = finding.pattern.contract !== undefined;
    const isExplained =
      brief ||
      isOfContract ||
      sabotages.length > 0 ||
      finding.outcome === 'PASS' ||
      (sweep !== undefined && finding.accepted === undefined);
    if (!isExplained) print(`     ${findingSentence(finding)}`);
    const shrunk = isExplained ? undefined : findingShrunk(finding);
    if (shrunk !== undefined) print(`     Shrunk to ${shrunk.size}.`);
    if (finding.accepted !== undefined) print(`     ${acceptedText(finding.accepted)}`);
    const details = isOfContract ? scenarioLines(finding) : measures(finding);
    for (const line of [...(verbose ? skippedChecks(finding) : []), ...details]) print(`     ${line}`);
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
      if (!progress.isStep && now - lastDrawnAt < (progressScreen.live ? redrawMs : heartbeatMs)) return;
      lastDrawnAt = now;
      if (progress.isStep !== undefined && !progressScreen.live) {
        progressScreen.write(` … ${progress.pattern}: ${visible(progress.doing ?? '')}\n`);
        return;
      }
      pace = paceText(progress, now - startedAt);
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
      if (target === undefined || !(hasPassed(finding) || finding.skipped !== undefined)) printPattern(trim(finding));
      if (target !== undefined && target.findings.push(finding) === target.expected) printTarget(finding.target);
    },
    end(suite, paths) {
      erase();
      // These targets have patterns that were skipped or left to other shards.
      for (const name of [...(targets?.keys() ?? [])]) printTarget(name);
      for (const line of unpromisedLines(suite)) print(line);
      const bad = suite.findings.filter((finding) => needsAttention(displayStatus(finding)));
      const { configuration } = suite;
      // The answers about a configuration say why it does not start.
      const explained = configuration === undefined || configuration.start.outcome === 'serves' ? bad : [];
      for (const finding of explained) for (const line of failureDetails(finding, suite, paths, chalk)) print(line);
      if (configuration !== undefined) for (const line of configurationLines(configuration, verbose)) print(line);
      print('');
      if (suite.interrupted) print(chalk.yellow('interrupted: these are the results so far'));
      for (const sentence of suite.missing ?? []) print(chalk.red(`missing: ${sentence}`));
      print(totalsLine(suite));
      // Other shards test the pairs that this one did not.
      const untested = suite.shard === undefined ? untestedLine(suite.faultCoverage ?? []) : undefined;
      if (untested !== undefined) print(chalk.dim(untested));
      if (verbose) for (const line of (suite.coverage ?? []).map(coverageLine)) print(line);
      if (suite.interrupted && resume !== undefined) print(`resume  ${resume}`);
      const report = paths.at(-1);
      if (report !== undefined) print(`report  ${report}`);
      const partial = partialText(suite.findings);
      if (partial !== undefined) print(chalk.yellow(`partial: ${partial}`));
    },
  };
}

const unpromisedLines = ({ findings }: SuiteResult): string[] =>
  unpromisedOf(findings).flatMap(({ title, lines }) => ['', title, ...lines.map((line) => `    ${line}`)]);

const acceptedText = ({ until, because }: NonNullable<Finding['accepted']>): string =>
  `accepted until ${until}${because === undefined ? '' : `: ${because}`}`;

function headline({ version, world, baseSeed, seeds, patterns, shard }: SuiteStart): string {
  const each = `${plural(seeds, 'seed')} each${shard === undefined ? '' : ` · shard ${shardText(shard)}`}`;
  return `pitchpole ${version} · ${world} · ${plural(patterns.length, 'pattern')} · ${each} · base seed ${seedText(baseSeed)}`;
}

function liveLine(
  { pattern, done, planned, doing = '', isStep }: SuiteProgress,
  width: number,
  columns: number,
): string {
  const share = planned === 0 ? 0 : done / planned;
  const bar = '━'.repeat(Math.round(share * 20)).padEnd(20, '╌');
  // A test that reports its steps counts them itself.
  const runs = isStep === undefined ? `${bar} ${formatCount(done)} of ${plural(planned, 'run')} ` : '';
  const line = ` … ${pattern.padEnd(width)} ${runs} ${visible(doing)}`;
  return line.slice(0, Math.max(20, columns - 1));
}

/** The suite's progress, rate and estimated remaining time. */
export function paceText({ all }: Pick<SuiteProgress, 'all'>, elapsed: number): string {
  if (all === undefined || elapsed <= 0 || all.done <= all.before) return '';
  const rate = (all.done - all.before) / elapsed;
  // The search for a failure can exceed the planned runs. The remaining time is then unknown.
  const left = all.planned > all.done ? `, ${durationText(((all.planned - all.done) / rate) * 1e6)} left` : '';
  const [count, unit] = rate < 0.001 ? [60_000 * rate, 'min'] : [1000 * rate, 's'];
  const speed = count < 10 ? count.toFixed(1) : formatCount(Math.round(count));
  return ` · ${formatCount(all.done)}/${formatCount(all.planned)} runs (${speed}/${unit})${left}`;
}

const labelWidth = Math.max(...displayStatuses.map((status) => statusLabel(status).length));

const hasPassed = (finding: Finding): boolean => outcomeOf(displayStatus(finding)) === 'PASS';

/** Sums up the patterns of a target that passed. The others have their own lines. */
function targetLine(
  name: string,
  findings: readonly Finding[],
  width: number,
  chalk: ChalkInstance,
): string | undefined {
  const tested = findings.filter(({ skipped }) => skipped === undefined).length;
  const passed = findings.filter(hasPassed);
  if (passed.length === 0) return undefined;
  const tests = passed.flatMap((finding) => finding.tests);
  const reproduced = tests.filter(ranBuggy).length;
  const runs = tests.reduce((sum, result) => sum + runsOf(result), 0);
  const least = reproduced === 0 ? minSuccessRateText(tests) : undefined;
  const details = [
    `${passed.length === tested ? '' : `${passed.length} of `}${plural(tested, 'pattern')}`,
    ...(reproduced === 0 ? [] : [`${plural(reproduced, 'flaw')} reproduced`]),
    plural(runs, 'run'),
    ...(least === undefined ? [] : [`${least} of operations succeeded`]),
  ];
  return ` ${chalk.green(outcomeGlyphs.PASS)} ${name.padEnd(width)}  ${chalk.green('PASS')}  ${details.join(' · ')}`;
}

function findingLine(finding: Finding, width: number, chalk: ChalkInstance): string {
  const status = displayStatus(finding);
  const color = chalk[outcomeColors[outcomeOf(status)]];
  // A pass without a reproduced failure is only as strong as the share of operations that succeeded.
  const least =
    status === 'held' && (sweepOf(finding) ?? finding.pattern.contract) === undefined
      ? minSuccessRateText(finding.tests)
      : undefined;
  const succeeded = least === undefined ? '' : `${least} of operations succeeded`;
  const details =
    finding.skipped ??
    [runsText(finding), triesText(finding), succeeded, chalk.dim(durationText(finding.milliseconds * 1e6))]
      .filter(Boolean)
      .join(' · ');
  const label = statusLabel(status).padEnd(labelWidth);
  return ` ${color(statusGlyph(status))} ${finding.pattern.id.padEnd(width)}  ${color(label)} ${details}`;
}

/** `200 runs passed`, or for a pair `buggy: failed on seed 0x5eed1a7e · fixed: 200 runs passed`. */
function runsText(finding: Finding): string {
  const sabotages = finding.tests.filter(isSabotage);
  const caught = sabotages.filter(({ outcome }) => outcome === 'PASS').length;
  if (sabotages.length > 0) return `${caught} of ${plural(sabotages.length, 'kind')} caught`;
  const sweep = sweepOf(finding);
  if (sweep !== undefined) return pointTotals(sweep);
  const [buggy, fixed] = [buggyText(finding), passText(finding)];
  if (!hasPairs(finding)) return fixed;
  return [buggy && `buggy: ${buggy}`, fixed && `fixed: ${fixed}`].filter(Boolean).join(' · ');
}

/** Container runs are not deterministic, so the number of tries shows how likely a replay is to fail. */
const triesText = ({ world, tests }: Finding): string =>
  tests
    .filter(({ buggy }) => world === 'docker' && buggy?.shown?.valid === 'invalid' && buggy.tried > 1)
    .map(({ test, buggy }) => `${test.name} took ${buggy?.tried} tries`)
    .join(', ');

function buggyText({ tests }: Finding): string {
  const tried = tests.filter(ranBuggy);
  const failed = tried.flatMap(({ buggy }) => (buggy?.shown?.valid === 'invalid' ? [buggy.shown] : []));
  if (tried.length === 0) return '';
  if (tried.length > 1) return `${failed.length} of ${tried.length} variants failed`;
  return failed[0] === undefined ? 'did not fail' : `failed on seed ${runName(failed[0])}`;
}

function passText({ tests, outcome }: Finding): string {
  const [failedSeed] = tests.flatMap(({ failedSeeds }) => failedSeeds);
  if (failedSeed !== undefined) return `failed on seed ${seedText(failedSeed)}`;
  const tried = tests.reduce((sum, result) => sum + result.tried, 0);
  const unknown = tests.reduce((sum, result) => sum + result.inconclusive, 0);
  if (tried === 0) return '';
  // An aborted run is counted as tried, but did not pass.
  if (outcome === 'ERROR') return plural(tried, 'run');
  if (unknown === tried) return `${plural(tried, 'run')} inconclusive`;
  return `${plural(tried - unknown, 'run')} passed${unknown > 0 ? `, ${formatCount(unknown)} inconclusive` : ''}`;
}

/** How many of the target's marked code paths were reached, and which were reached too rarely. */
function coverageLine({ target, marks }: Coverage): string {
  const short = marks.filter(({ runs, wanted }) => runs < wanted);
  const reached = `${target}: ${marks.length - short.length} of ${plural(marks.length, 'code path')} covered`;
  const missing = short.map(({ name, runs, wanted }) =>
    runs === 0
      ? `“${name}” never reached`
      : `“${name}” reached in ${plural(runs, 'run')} (expected: ${formatCount(wanted)})`,
  );
  return [reached, ...missing].join('; ');
}

function totalsLine(suite: SuiteResult): string {
  const { statuses, runs, operations, faults } = totalsOf(suite);
  return [
    outcomesText(statuses),
    plural(runs, 'run'),
    plural(operations, 'operation'),
    plural(faults, 'fault'),
    durationText(suite.milliseconds * 1e6),
  ].join(' · ');
}
