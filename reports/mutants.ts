/** What `pitchpole mutate` found, for a terminal: the mutants that nobody convicted, in the order in which they deserve a look. */
import { Chalk, type ChalkInstance } from 'chalk';
import { formatCount } from '../harness/core/measure/format.ts';
import { type MutantResult, type MutantStatus, type MutationResult, scoreOf } from '../harness/core/model/mutants.ts';
import type { Screen } from './reporter.ts';
import { durationText, plural, replayCommand } from './text.ts';

/** More are for the report. */
const told = 20;

/** @param report where all of them are */
export function mutantsText(result: MutationResult, { colors }: Pick<Screen, 'colors'>, report?: string): string {
  const chalk = new Chalk({ level: colors });
  const open = result.mutants.filter(({ status }) => status === 'survived' || status === 'unknown');
  const rest = open.length - told;
  return [
    ...open.slice(0, told).flatMap((mutant) => [...linesOf(mutant, chalk), '']),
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

/** A block that is emptied would fill the screen. */
const short = (lines: readonly string[]): readonly string[] =>
  lines.length <= 4 ? lines : [...lines.slice(0, 2), '    …', ...lines.slice(-1)];

/** One clause about what came of it. */
export function meaningOf({ status, runs, differed, because = '' }: MutantResult): string {
  switch (status) {
    case 'survived':
      return differed === 0
        ? `changed nothing in ${plural(runs, 'run')}: equal code, perhaps`
        : `changed ${formatCount(differed)} of ${plural(runs, 'run')}, and no check minded`;
    case 'unknown':
      return `no check minded, and some runs could not be judged (${because})`;
    case 'unjudged':
      return `most runs could not be judged any more (${because})`;
    case 'unreached':
      return 'no run came by here';
    case 'untried':
      return 'the time was over before its turn';
    case 'equal':
      return `marked as equal: ${because}`;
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
  ['unjudged', 'of them because most runs could not be judged any more'],
  ['timed-out', 'of them because they never ended'],
  ['unreached', 'never reached'],
  ['equal', 'marked as equal'],
  ['untried', 'not tried in time'],
] as const;

/** What the score is of, and what is not in it. */
export function scoreWords({ mutants }: Pick<MutationResult, 'mutants'>): string {
  const { found, missed, percent } = scoreOf(mutants);
  const others = unscored
    .map(([status, words]) => ({ count: countOf(mutants, status), words }))
    .filter(({ count }) => count > 0)
    .map(({ count, words }) => `; ${formatCount(count)} ${words}`);
  const score = percent === undefined ? '' : `${Math.floor(percent)} %: `;
  return `${score}${formatCount(found)} of ${plural(found + missed, 'mutant')} found${others.join('')}`;
}

function scoreSentence({ target, mutants, milliseconds }: MutationResult, chalk: ChalkInstance): string {
  if (mutants.length === 0) return `${chalk.bold(target)}: no line of its node code has changed, and none was tried`;
  return `${chalk.bold(target)}: ${scoreWords({ mutants })} · ${durationText(milliseconds * 1e6)}`;
}

export const mutantsPageName = ({ target }: Pick<MutationResult, 'target'>): string => `mutants-${target}.html`;

/** Shows the run that convicted a mutant, as it is without it. */
export const replayOf = ({ run }: MutantResult): string | undefined =>
  run === undefined ? undefined : replayCommand({ ...run, variant: 'fixed', world: 'sim' });
