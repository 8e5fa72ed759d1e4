/** What the reporters say about a pattern that a service has from `implements`. */

import { roundsBefore, storedRoundsOf } from '../harness/core/measure/episodes.ts';
import { counted } from '../harness/core/measure/format.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import type { Finding } from '../targets/catalogue/results.ts';
import { reproductionIn } from './entries.ts';
import { firstAnomaly, runOf, testSentence, violationOf } from './model.ts';
import { outcomeGlyphs } from './status.ts';
import { timestampText, visible } from './text.ts';
import { type Waterfall, waterfallOf } from './waterfall/rows.ts';

/** One line for each scenario, including those that were skipped. Empty for any other pattern. */
export function scenarioLines({ pattern: { contract }, tests }: Finding): readonly string[] {
  if (contract === undefined) return [];
  return [
    ...tests.map((result) => `${outcomeGlyphs[result.outcome]} ${result.test.name}: ${testSentence(result)}`),
    ...contract.skipped.map(({ name, because }) => `${outcomeGlyphs.SKIPPED} ${name}: skipped, ${because}.`),
  ];
}

/** For a violation: the advice for the pattern, if it is a symptom of that. */
export function symptomLines(finding: Finding): readonly string[] {
  const { contract, title, card } = finding.pattern;
  const result = violationOf(finding);
  if (contract === undefined || result === undefined) return [];
  const unknown = 'The test sees the service from outside, so the cause is not known.';
  if (contract.symptoms.length === 0) return [unknown];
  if (!result.shown?.anomalies.some((name) => contract.symptoms.includes(name)))
    return [`${unknown} This is no usual symptom of “${title}”.`];
  return [card?.prevention === undefined ? unknown : `${unknown} Usual prevention: ${card.prevention}`];
}

const maxProofLines = 7;

/** What led to a violation, and the steps that bring it about, for reporters without a picture. */
export function proofLines(finding: Finding): readonly string[] {
  const result = finding.pattern.contract && violationOf(finding);
  const run = result && runOf(result);
  const anomaly = result && firstAnomaly(run, result);
  if (run === undefined || anomaly === undefined) return [];
  const { history } = run;
  if (history === undefined) return (anomaly.reproduction ?? []).map(visible);
  const steps = (anomaly.reproduction ?? reproductionIn(run, anomaly) ?? roundsBefore(history, anomaly)).map(visible);
  // The steps of stored rounds tell the faults already.
  const drawn = storedRoundsOf(history) === undefined ? history : { ...history, faults: [] };
  const lines = linesOf(waterfallOf(drawn, anomaly, 2 * maxProofLines));
  return [
    ...(lines.length <= maxProofLines ? lines : linesOf(waterfallOf(drawn, anomaly, maxProofLines - 1))),
    ...excerptLines(anomaly),
    ...steps,
  ];
}

function excerptLines({ excerpt }: Anomaly): string[] {
  if (excerpt === undefined) return [];
  const rows = excerpt.rows.map(({ text, remark }) => (remark === undefined ? `   ${text}` : `✕  ${text}: ${remark}`));
  return [excerpt.title, ...rows].map(visible);
}

const timeWidth = 9;

/** An operation shares its line with its requests, if they are all alike. */
function linesOf({ rows, leftOut }: Waterfall): string[] {
  const lines: string[] = [];
  for (const [position, { kind, depth, text, result, bars, isWrong }] of rows.entries()) {
    const start = timestampText(bars[0]?.from ?? 0).padStart(timeWidth);
    // A node's role is known only from samples, and a paused node gives none.
    const until = kind === 'node' ? 'until at least' : 'until';
    const end = result === '' ? `${until} ${timestampText(bars.at(-1)?.to ?? 0)}` : result;
    const isOnlyRequest = depth === 1 && rows[position - 1]?.depth === 0 && (rows[position + 1]?.depth ?? 0) === 0;
    const before = isOnlyRequest ? `${lines.pop()}  ↳ ` : `${isWrong ? '✕' : ' '}${start}  ${'  '.repeat(depth)}`;
    lines.push(`${before}${kind === 'fault' ? 'fault: ' : ''}${text}  ${end}`);
  }
  return leftOut === 0 ? lines : [...lines, `  … ${counted(leftOut, 'more row')} in the report`];
}
