/**
 * For GitHub Actions: an annotation for each failure, which shows at the top of a run, and a summary of the suite in Markdown.
 *
 * Only what is not as expected is told in full. Whoever opens the summary in the morning looks for that, and for the command that
 * shows it again.
 */
import type { Finding, SuiteResult } from '../harness/core/model/finding.ts';
import { seedText } from '../harness/core/util/random.ts';
import { displayStatus, findingReplay, findingSentence, totalsOf } from './model.ts';
import { type Outcome, outcomeOf, outcomesText, statusGlyph, statusLabel } from './status.ts';
import { durationText, plural } from './text.ts';

const levels: Readonly<Partial<Record<Outcome, 'error' | 'warning'>>> = {
  ERROR: 'error',
  FAIL: 'error',
  INCONCLUSIVE: 'warning',
};

const levelOf = (finding: Finding) =>
  finding.accepted === undefined ? levels[outcomeOf(displayStatus(finding))] : undefined;

/**
 * Lines that the runner looks for in the output of a job.
 *
 * @param workspace the repository on the runner: elsewhere commands begin in its root, and paths with them
 */
export function annotations(suite: SuiteResult, workspace?: string): string {
  const lines = suite.findings.flatMap((finding) => {
    const level = levelOf(finding);
    if (level === undefined) return [];
    const title = `${finding.pattern.id} ${statusLabel(displayStatus(finding))}`;
    return [`::${level} title=${inProperty(title)}::${inData(textOf(finding, workspace).join('\n'))}\n`];
  });
  const missing = (suite.missing ?? []).map((sentence) => `::error title=Missing::${inData(sentence)}\n`);
  return [...missing, ...lines].join('');
}

function textOf(finding: Finding, workspace: string | undefined): string[] {
  const replay = findingReplay(finding);
  const there = workspace ? replay?.replaceAll(`${workspace}/`, '') : replay;
  return [findingSentence(finding), there].filter((line) => line !== undefined);
}

/** The runner takes these for the end of a value. */
const inData = (text: string): string =>
  text.replace(/[%\r\n]/g, (one) => `%${one.charCodeAt(0).toString(16).padStart(2, '0').toUpperCase()}`);
const inProperty = (text: string): string => inData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

export function markdownSummary(suite: SuiteResult, workspace?: string): string {
  const { statuses, runs, operations, faults } = totalsOf(suite);
  const done = [plural(runs, 'run'), plural(operations, 'operation'), plural(faults, 'fault')].join(', ');
  const bad = suite.findings.filter((finding) => levelOf(finding) !== undefined);
  const rows = suite.findings
    .filter(({ skipped }) => skipped === undefined)
    .map((finding) => {
      const status = displayStatus(finding);
      const until = finding.accepted === undefined ? '' : `, accepted until ${finding.accepted.until}`;
      const time = durationText(finding.milliseconds * 1e6);
      return `| ${statusGlyph(status)} ${statusLabel(status)}${until} | ${escaped(finding.pattern.id)} | ${escaped(finding.pattern.title)} | ${time} |`;
    });
  return [
    `## pitchpole: ${outcomesText(statuses) || 'nothing was run'}`,
    `${done} in ${durationText(suite.milliseconds * 1e6)}, base seed \`${seedText(suite.baseSeed)}\`.`,
    ...(suite.missing ?? []).map((sentence) => `**${escaped(sentence)}**`),
    ...(suite.interrupted ? ['Interrupted. These are the results so far.'] : []),
    ...bad.map((finding) => {
      const [sentence = '', replay] = textOf(finding, workspace);
      return [
        `### ${statusGlyph(displayStatus(finding))} ${escaped(finding.pattern.id)}: ${statusLabel(displayStatus(finding))}`,
        escaped(sentence),
        ...(replay === undefined ? [] : [`\`\`\`sh\n${replay}\n\`\`\``]),
      ].join('\n\n');
    }),
    `<details><summary>${plural(rows.length, 'pattern')}</summary>\n\n| | pattern | | time |\n| --- | --- | --- | --- |\n${rows.join('\n')}\n\n</details>`,
    '',
  ].join('\n\n');
}

/** What a target says is text, and no markup. */
const escaped = (text: string): string =>
  text.replace(/[\\`*_{}[\]()#+!|<>&~]/g, (one) => `&#${one.charCodeAt(0)};`).replaceAll('\n', ' ');
