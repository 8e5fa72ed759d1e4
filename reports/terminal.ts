/**
 * The suite in a terminal: the base seed before anything runs, a line for each finished pattern, whatever is not as
 * expected once in short and once in full at the end, and last of all the path of the report.
 *
 * What is redrawn goes to the second screen, the chatter. So the product can be piped into a file while
 * a person still watches the block move; where nothing can be redrawn there is a heartbeat instead.
 */

import { Chalk, type ChalkInstance } from 'chalk';
import { formatCount } from '../harness/core/measure/format.ts';
import {
  type Coverage,
  type Finding,
  type FlawFinding,
  runName,
  type SuiteResult,
  shardText,
} from '../harness/core/model/finding.ts';
import { seedText } from '../harness/core/util/random.ts';
import {
  abstentions,
  displayStatus,
  findingReplay,
  findingSentence,
  hasNoFlaw,
  leastServedText,
  measures,
  pageName,
  regressedCycle,
  statusOf,
  totalsOf,
} from './model.ts';
import type { Reporter, Screen, SuiteProgress, SuiteStart } from './reporter.ts';
import {
  displayStatuses,
  needsAttention,
  outcomeOf,
  outcomesText,
  statusGlyph,
  statusLabel,
  statusMeaning,
} from './status.ts';
import { cycleLines, durationText, plural, visible } from './text.ts';

export interface TerminalOptions {
  readonly screen: Screen;
  /** For what passes: the live block, or the heartbeat. */
  readonly chatter: Screen;
  /** Only a line for each pattern and the sums: for logs. */
  readonly brief?: boolean;
}

const heartbeatMs = 15_000;
const redrawMs = 100;

export function createTerminalReporter({ screen, chatter, brief = false }: TerminalOptions): Reporter {
  const chalk = new Chalk({ level: screen.colors });
  const running = new Map<string, SuiteProgress>();
  let width = 0;
  let patterns = 0;
  let finished = 0;
  let drawn = 0;
  let began = 0;
  let shown = 0;
  let pace = '';
  let resume: string | undefined;

  const say = (line: string): void => screen.write(`${line}\n`);
  const erase = (): void => {
    if (drawn > 0) chatter.write(`\u001b[${drawn}A\u001b[J`);
    drawn = 0;
  };
  const draw = (): void => {
    const lines = [...running.values()].map((progress) => liveLine(progress, width, chatter.columns));
    const sums = `   ${finished} of ${plural(patterns, 'pattern')} · ${durationText((chatter.now() - began) * 1e6)}${pace}`;
    const block = [...lines, sums];
    chatter.write(`${block.join('\n')}\n`);
    drawn = block.length;
  };

  return {
    start(suite) {
      resume = suite.resume;
      width = Math.max(...suite.patterns.map((id) => id.length));
      patterns = suite.patterns.length;
      began = screen.now();
      shown = began;
      say(headline(suite));
      if (!brief) say('');
    },
    progress(progress) {
      running.set(progress.pattern, progress);
      const now = chatter.now();
      if (now - shown < (chatter.live ? redrawMs : heartbeatMs)) return;
      shown = now;
      pace = paceText(progress, now - began);
      if (chatter.live) {
        erase();
        draw();
      } else chatter.write(`${heartbeat([...running.values()], finished, patterns, now - began)}${pace}\n`);
    },
    finding(finding) {
      running.delete(finding.pattern.id);
      finished++;
      erase();
      say(findingLine(finding, width, chalk));
      const sabotages = sabotagesIn(finding);
      for (const { flaw, status, because } of sabotages) {
        say(`     ${statusGlyph(status)} ${flaw.name}: ${visible(because)}`);
      }
      const isExplained = brief || sabotages.length > 0 || statusOf(finding) === 'reproduced';
      if (!isExplained) say(`     ${findingSentence(finding)}`);
      if (finding.accepted !== undefined) say(`     ${acceptedText(finding.accepted)}`);
      for (const line of [...abstentions(finding), ...measures(finding)]) say(`     ${line}`);
    },
    end(suite, paths) {
      erase();
      const bad = suite.findings.filter(
        (finding) => finding.accepted === undefined && needsAttention(displayStatus(finding)),
      );
      for (const finding of bad) for (const line of account(finding, paths, chalk)) say(line);
      say('');
      if (suite.interrupted) say(chalk.yellow('interrupted: these are the results so far'));
      for (const sentence of suite.missing ?? []) say(chalk.red(`missing: ${sentence}`));
      say(sums(suite));
      for (const line of (suite.coverage ?? []).map(coverageLine)) say(line);
      if (suite.interrupted && resume !== undefined) say(`resume  ${resume}`);
      const report = paths.at(-1);
      if (report !== undefined) say(`report  ${report}`);
    },
  };
}

const acceptedText = ({ until, because }: NonNullable<Finding['accepted']>): string =>
  `accepted until ${until}${because === undefined ? '' : `: ${because}`}`;

function headline({ version, world, baseSeed, seeds, patterns, shard }: SuiteStart): string {
  const each = `${plural(seeds, 'seed')} each${shard === undefined ? '' : ` · shard ${shardText(shard)}`}`;
  return `pitchpole ${version} · ${world} · ${plural(patterns.length, 'pattern')} · ${each} · base seed ${seedText(baseSeed)}`;
}

function liveLine({ pattern, done, planned, doing = '' }: SuiteProgress, width: number, columns: number): string {
  const share = planned === 0 ? 0 : done / planned;
  const bar = '━'.repeat(Math.round(share * 20)).padEnd(20, '╌');
  const line = ` … ${pattern.padEnd(width)} ${bar} ${formatCount(done)} of ${plural(planned, 'run')}  ${doing}`;
  return line.slice(0, Math.max(20, columns - 1));
}

/** How fast the whole suite goes, and how long it still takes, as far as the runs are known that it will need. */
export function paceText({ all }: Pick<SuiteProgress, 'all'>, elapsed: number): string {
  if (all === undefined || elapsed <= 0 || all.done <= all.before) return '';
  const rate = (all.done - all.before) / elapsed;
  // The search for a failure may need more runs than are known of yet: then nobody can tell how long it takes.
  const left = all.planned > all.done ? `, ${durationText(((all.planned - all.done) / rate) * 1e6)} left` : '';
  const perSecond = 1000 * rate;
  const told = perSecond < 10 ? perSecond.toFixed(1) : formatCount(Math.round(perSecond));
  return ` · ${formatCount(all.done)} of ${plural(all.planned, 'run')}, ${told} a second${left}`;
}

function heartbeat(running: readonly SuiteProgress[], finished: number, patterns: number, elapsed: number): string {
  const done = running.reduce((sum, progress) => sum + progress.done, 0);
  const planned = running.reduce((sum, progress) => sum + progress.planned, 0);
  const under = running.map(({ pattern }) => pattern).join(', ');
  return ` … ${finished} of ${plural(patterns, 'pattern')} after ${durationText(elapsed * 1e6)}; ${formatCount(done)} of ${plural(planned, 'run')} of ${under}`;
}

const sabotagesIn = ({ flaws }: Finding): readonly FlawFinding[] =>
  flaws.filter(({ flaw }) => flaw.sabotage !== undefined);

const colors = { PASS: 'green', FAIL: 'red', INCONCLUSIVE: 'yellow', ERROR: 'magenta', SKIPPED: 'dim' } as const;
const labelWidth = Math.max(...displayStatuses.map((status) => statusLabel(status).length));

function findingLine(finding: Finding, width: number, chalk: ChalkInstance): string {
  const status = displayStatus(finding);
  const color = chalk[colors[outcomeOf(status)]];
  // A pass without a reproduced failure is only as strong as the share of operations that succeeded.
  const least = status === 'held' ? leastServedText(finding.flaws) : undefined;
  const succeeded = least === undefined ? '' : `${least} succeeded  `;
  const details =
    finding.skipped ?? `${runsText(finding)}${succeeded}${chalk.dim(durationText(finding.milliseconds * 1e6))}`;
  const label = statusLabel(status).padEnd(labelWidth);
  return ` ${color(statusGlyph(status))} ${finding.pattern.id.padEnd(width)}  ${color(label)} ${details}`;
}

function runsText(finding: Finding): string {
  const sabotages = sabotagesIn(finding);
  const caught = sabotages.filter(({ status }) => status === 'reproduced').length;
  if (sabotages.length > 0) return `${caught} of ${plural(sabotages.length, 'kind')} caught  `;
  return finding.world === 'process' ? '' : `${variantsText(finding)}  ${triesText(finding)}`;
}

/** In containers no seed brings a conviction back, so it matters how much chance it took. */
const triesText = ({ world, flaws }: Finding): string =>
  flaws
    .filter(({ flawed, flawedTried }) => world === 'docker' && flawed?.valid === 'invalid' && flawedTried > 1)
    .map(({ flaw, flawedTried }) => `${flaw.name} took ${flawedTried} tries  `)
    .join('');

/** `buggy ✕ at seed 0x5eed1a7e  fixed ✓ 200`; with several flaws, how many failed. */
function variantsText(finding: Finding): string {
  const { flaws } = finding;
  const tried = flaws.filter(({ flawedTried }) => flawedTried > 0);
  const caught = tried.filter(({ flawed }) => flawed?.valid === 'invalid');
  const [only] = tried;
  const seed = tried.length === 1 && only?.flawed !== undefined ? ` at seed ${runName(only.flawed)}` : '';
  const flawed =
    tried.length === 0
      ? ''
      : caught.length === tried.length
        ? `✕${seed || ` ${caught.length}`}`
        : `✕ ${caught.length} of ${tried.length}`;
  const fixedTried = flaws.reduce((sum, flaw) => sum + flaw.fixedTried, 0);
  const convicted = flaws.flatMap(({ fixedConvicted }) => fixedConvicted);
  const unknown = flaws.reduce((sum, flaw) => sum + flaw.fixedUnknown, 0);
  const acquitted = [
    ...(fixedTried > unknown ? [`✓ ${formatCount(fixedTried - unknown)}`] : []),
    ...(unknown > 0 ? [`? ${formatCount(unknown)}`] : []),
  ];
  const fixed = convicted.length > 0 ? `✕ at seed ${seedText(convicted[0] as number)}` : acquitted.join(' ');
  if (hasNoFlaw(finding)) return fixed.padEnd(7);
  return [flawed === '' ? '' : `buggy ${flawed.padEnd(20)}`, fixedTried === 0 ? '' : `fixed ${fixed.padEnd(7)}`]
    .filter(Boolean)
    .join('  ');
}

/** All that a person needs to go on: what, why, the command to paste, the page to open. */
function account(finding: Finding, paths: readonly string[], chalk: ChalkInstance): string[] {
  const status = displayStatus(finding);
  const replay = findingReplay(finding);
  const page = paths.find((path) => path.endsWith(pageName(finding)));
  return [
    '',
    `${chalk[colors[outcomeOf(status)]](`${statusGlyph(status)} ${finding.pattern.id} ${statusLabel(status)}`)}  ${statusMeaning(status)}`,
    ...finding.flaws
      .filter((flaw) => flaw.status !== 'reproduced')
      .flatMap((flaw) => [
        `     ${flaw.flaw.name}: ${visible(flaw.because)}`,
        ...cycleLines(regressedCycle(flaw)).map((line) => `     ${line}`),
      ]),
    ...(replay === undefined ? [] : [`     ${finding.world === 'process' ? 'again ' : 'replay'}  ${replay}`]),
    ...(page === undefined ? [] : [`     report  ${page}`]),
  ];
}

/** What the runs came by of what the target says they must, and what they never did. */
function coverageLine({ target, marks }: Coverage): string {
  const short = marks.filter(({ runs, wanted }) => runs < wanted);
  const reached = `reached ${marks.length - short.length} of ${plural(marks.length, 'mark')} of ${target}`;
  const missing = short.map(({ name, runs, wanted }) =>
    runs === 0 ? `never “${name}”` : `“${name}” in ${plural(runs, 'run')} of ${formatCount(wanted)}`,
  );
  return [reached, ...missing].join('; ');
}

function sums(suite: SuiteResult): string {
  const { statuses, runs, operations, faults } = totalsOf(suite);
  return [
    outcomesText(statuses),
    plural(runs, 'run'),
    plural(operations, 'operation'),
    plural(faults, 'fault'),
    durationText(suite.milliseconds * 1e6),
  ].join(' · ');
}
