/** GitHub Actions output: an annotation per failure and a Markdown job summary. Only failures are described in full. */

import { listCaveats, mergeCaveats } from '../harness/core/faults/caveats.ts';
import { counted } from '../harness/core/measure/format.ts';
import { leftOutBy } from '../harness/core/test/concerns.ts';
import { seedText } from '../harness/core/util/random.ts';
import type { Finding, SuiteResult } from '../targets/catalogue/results.ts';
import { adviceItems } from './costs/advice.ts';
import { costHeads, costLegend, costRows, costsOfServices, type ServiceCosts } from './costs/table.ts';
import { cellText } from './costs/terminal.ts';
import { type Entry, entriesOf, entryTitle } from './entries.ts';
import { exemptionLines } from './exemptions.ts';
import { displayStatus, testSentence, totalsOf } from './model.ts';
import {
  changeRows,
  changesHeading,
  measurementsHeading,
  mostUrgentFirst,
  notableMeasurements,
  sourceText,
  sparkline,
  trendText,
} from './nights/changes.ts';
import { linesBesideKnown, partialText, untestedServices } from './partial.ts';
import { type Outcome, outcomeOf, outcomesText, statusGlyph, statusLabel } from './status.ts';
import { pointSummary } from './terminal/points.ts';
import { durationText } from './text.ts';

const levels: Readonly<Partial<Record<Outcome, 'error' | 'warning'>>> = {
  ERROR: 'error',
  FAIL: 'error',
  INCONCLUSIVE: 'warning',
};

/**
 * Workflow commands, which the runner reads from the job's output.
 *
 * @param workspace the checkout on the runner. Paths are made relative to it, so that replay commands work in any checkout.
 */
export function annotations(suite: SuiteResult, workspace?: string): string {
  // GitHub shows only the first annotations of a step.
  const lines = urgentEntries(suite, workspace).flatMap(({ status, title, text, replay }) => {
    const level = levels[outcomeOf(status)];
    if (level === undefined) return [];
    const data = inData(replay === undefined ? text : `${text}\n${replay}`);
    return [`::${level} title=${inProperty(`${title} ${statusLabel(status)}`)}::${data}\n`];
  });
  const warnings = (suite.warnings ?? []).map((warning) => `::warning title=Config file::${inData(warning)}\n`);
  const missing = (suite.missing ?? []).map((sentence) => `::error title=Missing::${inData(sentence)}\n`);
  const untested = untestedServices(suite.findings).map(
    (sentence) => `::error title=Not tested::${inData(sentence)}\n`,
  );
  return [...missing, ...untested, ...lines, ...warnings].join('');
}

function urgentEntries(suite: SuiteResult, workspace: string | undefined): (Entry & { readonly title: string })[] {
  return mostUrgentFirst(suite).flatMap((finding) =>
    entriesOf(finding, suite).map((entry) => {
      const { replay } = entry;
      // The command of a real system is portable already, and the values of its variables must not change.
      const portable = workspace && finding.provenance === undefined ? replay?.replaceAll(`${workspace}/`, '') : replay;
      return { ...entry, title: entryTitle(finding, entry), replay: portable };
    }),
  );
}

/** Escapes the characters that delimit a workflow command. */
const inData = (text: string): string =>
  text.replace(/[%\r\n]/g, (character) => `%${character.charCodeAt(0).toString(16).padStart(2, '0').toUpperCase()}`);
const inProperty = (text: string): string => inData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

export function markdownSummary(suite: SuiteResult, workspace?: string): string {
  const { statuses, runs, operations, faults } = totalsOf(suite);
  const done = [counted(runs, 'run'), counted(operations, 'operation'), counted(faults, 'fault')].join(', ');
  const partial = partialText(suite.findings);
  const rows = suite.findings.map((finding) => {
    const status = displayStatus(finding);
    const until = finding.accepted === undefined ? '' : `, accepted until ${finding.accepted.until}`;
    const reason = finding.skipped === undefined ? '' : `: ${escaped(finding.skipped)}`;
    const time = durationText(finding.milliseconds * 1e6);
    const sentence = withCode(passOf(finding));
    return `| ${statusGlyph(status)} ${statusLabel(status)}${until}${reason} | ${escaped(finding.pattern.id)} | ${escaped(finding.pattern.title)} | ${time} | ${sentence} |`;
  });
  return withinLimit([
    `## pitchpole: ${outcomesText(statuses) || 'nothing was run'}${partial === undefined ? '' : ` (partial: ${partial})`}`,
    `${done} in ${durationText(suite.milliseconds * 1e6)}, base seed \`${seedText(suite.baseSeed)}\`.`,
    ...[...(suite.missing ?? []), ...untestedServices(suite.findings), ...linesBesideKnown(suite.findings)].map(
      (sentence) => `**${escaped(sentence)}**`,
    ),
    ...suite.findings.flatMap(partialLines).map(withCode),
    ...exemptionLines(suite.findings).map((line) => escaped(line)),
    ...(suite.interrupted ? ['Interrupted. These are the results so far.'] : []),
    ...(suite.warnings ?? []).map((warning) => `**Warning:** ${escaped(warning)}`),
    ...changeBlocks(suite),
    ...urgentEntries(suite, workspace).flatMap(({ status, title, text, replay, reproduction }) => [
      `### ${statusGlyph(status)} ${escaped(title)}: ${statusLabel(status)}`,
      escaped(text),
      ...(reproduction === undefined ? [] : [`<pre>${reproduction.map(escaped).join('\n')}</pre>`]),
      ...(replay === undefined ? [] : [`\`\`\`sh\n${replay}\n\`\`\``]),
    ]),
    ...costsOfServices(suite.findings).flatMap(costBlocks),
    ...suite.findings
      .filter((finding) => pointSummary(finding).length > 0)
      .map((finding) => `**${escaped(finding.pattern.id)}**: ${pointSummary(finding).map(escaped).join('\n- ')}`),
    `<details><summary>${counted(rows.length, 'pattern')}</summary>\n\n| result | pattern | title | duration | what happened |\n| --- | --- | --- | --- | --- |\n${rows.join('\n')}\n\n</details>`,
    '',
  ]).join('\n\n');
}

/** It has the limits that a loss or an outage was held against. Empty for a pattern with several tests. */
function passOf({ outcome, tests: [only, second] }: Finding): string {
  return outcome === 'PASS' && only !== undefined && second === undefined ? testSentence(only) : '';
}

function partialLines({ outcome, pattern, tests }: Finding): string[] {
  const reasons = outcome === 'PASS' ? mergeCaveats(tests.flatMap(leftOutBy)) : [];
  return reasons.length === 0 ? [] : [`partial: ${pattern.id}: ${listCaveats(reasons)}`];
}

/** GitHub drops a step's whole summary above 1 MiB. This leaves room for what else the step adds. */
const maxSummaryBytes = 900_000;

/** Leaves out the blocks that do not fit. The urgent ones come first. */
function withinLimit(blocks: readonly string[]): readonly string[] {
  let bytes = 0;
  const tooMany = blocks.findIndex((block) => {
    bytes += Buffer.byteLength(block) + '\n\n'.length;
    return bytes > maxSummaryBytes;
  });
  if (tooMany < 0) return blocks;
  return [...blocks.slice(0, tooMany), '**The rest does not fit into a job summary. The report has all results.**', ''];
}

function changeBlocks(suite: SuiteResult): string[] {
  const { changes } = suite;
  if (changes === undefined) return [];
  const heading = changesHeading(changes);
  const failures = changeRows(changes).map(({ label, pattern, what, nights }) => [label, pattern, what, nights]);
  const measurements = notableMeasurements(suite).map((trend) => {
    const { pattern, name, earlier, value } = trend;
    return [pattern, name, trendText(trend), sparkline([...earlier, value]), sourceText(trend)];
  });
  return [
    ...(heading === undefined ? [] : [`### ${heading}`]),
    ...table(['change', 'pattern', 'what', 'oldest to newest'], failures),
    ...(measurements.length === 0 ? [] : [`### ${measurementsHeading}`]),
    ...table(['pattern', 'measurement', 'worst', 'oldest to newest', 'run'], measurements),
  ];
}

const costBlocks = ({ target, world, costs }: ServiceCosts): string[] => [
  `### What each fault cost ${escaped(target)}`,
  ...table(
    costHeads,
    costRows(costs).map(({ label, cells }) => [label, ...cells.map(cellText)]),
  ),
  escaped(costLegend(world)),
  ...adviceItems(costs).flatMap(({ heading, paragraphs }) => [
    `**${escaped(heading)}**`,
    paragraphs.map((text) => `- ${withCode(text)}`).join('\n'),
  ]),
];

/** One block, or none without rows. */
function table(heads: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const lines = [heads, heads.map(() => '---'), ...rows].map((cells) => `| ${cells.map(escaped).join(' | ')} |`);
  return rows.length === 0 ? [] : [lines.join('\n')];
}

/** Escapes Markdown and HTML in text from the system under test. */
const escaped = (text: string): string =>
  text.replace(/[\\`*_{}[\]()#+!|<>&~]/g, (character) => `&#${character.charCodeAt(0)};`).replaceAll('\n', ' ');

/** The same, but what stands between backticks is shown as code. */
const withCode = (text: string): string => escaped(text).replace(/&#96;(.+?)&#96;/g, '<code>$1</code>');
