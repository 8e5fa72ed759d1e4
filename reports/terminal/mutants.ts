/** Terminal output of `pitchpole mutate`: the surviving mutants, most relevant first, and the score. */
import { Chalk, type ChalkInstance } from 'chalk';
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import {
  breakdownOf,
  type Category,
  type MutantResult,
  type MutationResult,
  scoreOf,
} from '../../targets/mutate/results.ts';
import type { Screen } from '../reporter.ts';
import { durationText, replayCommand } from '../text.ts';

/** The HTML report lists the rest. */
const maxListed = 20;

/** @param report the path of the HTML report */
export function mutantsText(result: MutationResult, { colors }: Pick<Screen, 'colors'>, report?: string): string {
  const chalk = new Chalk({ level: colors });
  const open = result.mutants.filter(({ status }) => ['error', 'survived', 'unknown'].includes(status));
  const rest = open.length - maxListed;
  return [
    ...open.slice(0, maxListed).flatMap((mutant) => [...linesOf(mutant, chalk), '']),
    ...(rest > 0 ? [chalk.dim(`… and ${counted(rest, 'more', 'more')}, in the report`), ''] : []),
    ...unreachedLines(result.mutants, chalk),
    scoreSentence(result, chalk),
    ...breakdownRows(result).map(({ count, share, label }) => `${count.padStart(7)} ${share.padStart(4)}  ${label}`),
    ...(report === undefined ? [] : [report]),
    '',
  ].join('\n');
}

function linesOf(mutant: MutantResult, chalk: ChalkInstance): string[] {
  const { file, place, kind, before, after } = mutant;
  return [
    `${mutant.status === 'error' ? chalk.red('ERROR') : chalk.yellow('?')} ${chalk.bold(`${file}:${place.line}:${place.column}`)}  ${kind}: ${meaningOf(mutant)}`,
    ...short(before).map((line) => chalk.red(`  - ${line}`)),
    ...short(after).map((line) => chalk.green(`  + ${line}`)),
  ];
}

/** Truncates a long change, such as a removed block. */
const short = (lines: readonly string[]): readonly string[] =>
  lines.length <= 4 ? lines : [...lines.slice(0, 2), '    …', ...lines.slice(-1)];

/** A short description of a mutant's result. */
export function meaningOf({ status, runs, differed, because = '' }: MutantResult): string {
  switch (status) {
    case 'survived':
      return differed === 0
        ? `changed nothing in ${counted(runs, 'run')}; may be equivalent`
        : `changed ${formatCount(differed)} of ${counted(runs, 'run')}, but no checker failed`;
    case 'unknown':
      return `no checker failed, and some runs were inconclusive (${because})`;
    case 'unjudged':
      return `made most runs inconclusive (${because})`;
    case 'unreached':
      return 'no run reached this code';
    case 'untried':
      return 'not tried within the time limit';
    case 'equal':
      return `marked as equivalent: ${because}`;
    default:
      return because;
  }
}

function unreachedLines(mutants: readonly MutantResult[], chalk: ChalkInstance): string[] {
  const places = mutants
    .filter(({ status }) => status === 'unreached')
    .map(({ file, place }) => `${file}:${place.line}`);
  const all = [...new Set(places)];
  if (all.length === 0) return [];
  const more = all.length > 8 ? `, and ${all.length - 8} more` : '';
  return [`${chalk.bold('Never reached')}: ${all.slice(0, 8).join(', ')}${more}`, ''];
}

export const categoryLabels: Readonly<Record<Category, string>> = {
  'client-checker': 'detected by a checker of client-visible behaviour',
  'white-box': 'detected only by a white-box check',
  crash: 'crashed a node',
  hang: 'made a run hang',
  aborted: 'aborted a run',
  inconclusive: 'made most runs inconclusive',
  unclassified: 'failed a run (run `pitchpole mutate` again to see how)',
  survived: 'survived',
  unreached: 'never reached (not scored)',
  equivalent: 'marked as equivalent (not scored)',
  untried: 'not tried within the time limit (not scored)',
  error: 'could not be tested because of an error (not scored)',
};

const unscored: readonly Category[] = ['unreached', 'equivalent', 'untried', 'error'];

/** Rounded down, so that 100% means all. */
const shareOf = (count: number, total: number): string => `${Math.floor((100 * count) / total)}%`;

/** One row per category that has mutants, with its share of the scored mutants. */
export function breakdownRows({ mutants }: Pick<MutationResult, 'mutants'>) {
  const { found, missed } = scoreOf(mutants);
  const counts = Object.entries(breakdownOf(mutants)) as [Category, number][];
  return counts
    .filter(([, count]) => count > 0)
    .map(([category, count]) => ({
      label: categoryLabels[category],
      count: formatCount(count),
      share: unscored.includes(category) ? '' : shareOf(count, found + missed),
    }));
}

/** The score, the share of client-visible detections, and the mutants that the score leaves out. */
export function scoreText({ mutants }: Pick<MutationResult, 'mutants'>): string {
  const { found, missed } = scoreOf(mutants);
  const total = found + missed;
  const { 'client-checker': visible, unclassified, unreached, untried, error } = breakdownOf(mutants);
  const score = `${shareOf(found, total)} detected (${formatCount(found)} of ${counted(total, 'mutant')})`;
  return [
    total === 0 ? 'no mutant was scored' : score,
    ...(total === 0 || unclassified > 0 ? [] : [`${shareOf(visible, total)} by a checker of client-visible behaviour`]),
    ...(unreached === 0 ? [] : [`${formatCount(unreached)} never reached`]),
    ...(untried === 0 ? [] : [`${formatCount(untried)} not tried`]),
    ...(error === 0 ? [] : [counted(error, 'error')]),
  ].join(', ');
}

function scoreSentence({ target, mutants, milliseconds }: MutationResult, chalk: ChalkInstance): string {
  if (mutants.length === 0)
    return `${chalk.bold(target)}: no line of its node code has changed, so there are no mutants`;
  return `${chalk.bold(target)}: ${scoreText({ mutants })} · ${durationText(milliseconds * 1e6)}`;
}

export const mutantsPageName = ({ target }: Pick<MutationResult, 'target'>): string => `mutants-${target}.html`;

/** The command that replays the mutant's run on the unmutated code. */
export const replayOf = ({ run }: MutantResult): string | undefined =>
  run === undefined ? undefined : replayCommand({ ...run, variant: 'fixed', world: 'sim' });
