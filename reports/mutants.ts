/** Terminal output of `pitchpole mutate`: the surviving mutants, most relevant first, and the score. */
import { Chalk, type ChalkInstance } from 'chalk';
import { formatCount } from '../harness/core/measure/format.ts';
import { type MutantResult, type MutantStatus, type MutationResult, scoreOf } from '../harness/core/model/mutants.ts';
import type { Screen } from './reporter.ts';
import { durationText, plural, replayCommand } from './text.ts';

/** The HTML report lists the rest. */
const maxListed = 20;

/** @param report the path of the HTML report */
export function mutantsText(result: MutationResult, { colors }: Pick<Screen, 'colors'>, report?: string): string {
  const chalk = new Chalk({ level: colors });
  const open = result.mutants.filter(({ status }) => status === 'survived' || status === 'unknown');
  const rest = open.length - maxListed;
  return [
    ...open.slice(0, maxListed).flatMap((mutant) => [...linesOf(mutant, chalk), '']),
    ...(rest > 0 ? [chalk.dim(`… and ${plural(rest, 'more', 'more')}, in the report`), ''] : []),
    ...unreachedLines(result.mutants, chalk),
    scoreSentence(result, chalk),
    ...(report === undefined ? [] : [report]),
    '',
  ].join('\n');
}

function linesOf(mutant: MutantResult, chalk: ChalkInstance): string[] {
  const { file, place, kind, before, after } = mutant;
  return [
    `${chalk.yellow('?')} ${chalk.bold(`${file}:${place.line}:${place.column}`)}  ${kind}: ${meaningOf(mutant)}`,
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
        ? `changed nothing in ${plural(runs, 'run')}; may be equivalent`
        : `changed ${formatCount(differed)} of ${plural(runs, 'run')}, but no checker failed`;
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

const countOf = (mutants: readonly MutantResult[], status: MutantStatus): number =>
  mutants.filter((mutant) => mutant.status === status).length;

const unscored = [
  ['unjudged', 'of them by making most runs inconclusive'],
  ['timed-out', 'of them by a timeout'],
  ['unreached', 'never reached'],
  ['equal', 'marked as equivalent'],
  ['untried', 'not tried in time'],
] as const;

/** The score, followed by the counts of special cases. */
export function scoreWords({ mutants }: Pick<MutationResult, 'mutants'>): string {
  const { found, missed, percent } = scoreOf(mutants);
  const others = unscored
    .map(([status, words]) => ({ count: countOf(mutants, status), words }))
    .filter(({ count }) => count > 0)
    .map(({ count, words }) => `; ${formatCount(count)} ${words}`);
  const score = percent === undefined ? '' : `${Math.floor(percent)}%: `;
  return `${score}${formatCount(found)} of ${plural(found + missed, 'mutant')} detected${others.join('')}`;
}

function scoreSentence({ target, mutants, milliseconds }: MutationResult, chalk: ChalkInstance): string {
  if (mutants.length === 0)
    return `${chalk.bold(target)}: no line of its node code has changed, so there are no mutants`;
  return `${chalk.bold(target)}: ${scoreWords({ mutants })} · ${durationText(milliseconds * 1e6)}`;
}

export const mutantsPageName = ({ target }: Pick<MutationResult, 'target'>): string => `mutants-${target}.html`;

/** The command that replays the mutant's run on the unmutated code. */
export const replayOf = ({ run }: MutantResult): string | undefined =>
  run === undefined ? undefined : replayCommand({ ...run, variant: 'fixed', world: 'sim' });
