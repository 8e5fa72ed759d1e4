/** The output of `pitchpole replay`. */

import { Chalk } from 'chalk';
import type { Context } from '../../controller/context.ts';
import { counted } from '../../harness/core/measure/format.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { proofLines } from '../../reports/contract.ts';
import { displayStatus, findingSentence } from '../../reports/model.ts';
import { statusLabel } from '../../reports/status.ts';
import { cycleLines } from '../../reports/text.ts';
import type { Finding, RunResult } from '../../targets/catalogue/results.ts';

interface ReplaySummary extends Omit<RunResult, 'history'> {
  readonly digest: string;
  readonly file: string;
  readonly report: string | undefined;
  /** How the images, variables or events differ from those of the recorded run. */
  readonly differences?: readonly string[];
  /** The faults that were injected in the original world and in this one. */
  readonly faultsBefore?: readonly string[];
  readonly faultsHere?: readonly string[];
}

export function replayText(
  { stdout }: Context,
  run: ReplaySummary,
  variant: string | undefined,
  finding: Finding,
  used: Readonly<Record<string, string>>,
): string {
  const chalk = new Chalk({ level: stdout.colors });
  const colors = { valid: chalk.green, unknown: chalk.yellow, invalid: chalk.red };
  const lines = [
    [`seed ${seedText(run.seed)}`, variant, counted(run.operations, 'operation'), counted(run.faults, 'fault')]
      .filter((part) => part !== undefined)
      .join(' · '),
    `${colors[run.valid](run.valid)}${run.anomalies.length > 0 ? `: ${run.anomalies.join(', ')}` : ''}`,
    ...run.verdicts.flatMap(({ checker, valid, summary, anomalies, abstained }) => [
      `  ${abstained ? chalk.dim('skipped ') : colors[valid](valid.padEnd(8))} ${checker}: ${summary}`,
      ...cycleLines(anomalies.find(({ cycle }) => cycle !== undefined)?.cycle ?? []).map(
        (line) => `           ${line}`,
      ),
    ]),
    ...run.doubts.map((warning) => `  ${chalk.yellow('warning')}  ${warning}`),
    ...(run.differences ?? []).map((text) => `  ${chalk.yellow('warning')}  not as in the recorded run: ${text}`),
    ...(run.signal ? [`  signal at ${(run.signal.at / 1e9).toFixed(3)} s: ${run.signal.because}`] : []),
    ...violationLines(finding),
    ...faultComparison(run),
    ...Object.entries(used).map(([name, value]) => `used     ${name}: ${value}`),
    `result   ${statusLabel(displayStatus(finding))}`,
    `history  ${run.file}`,
    `sha256   ${run.digest}`,
    ...(run.report === undefined ? [] : [`report   ${run.report}`]),
  ];
  return `${lines.join('\n')}\n`;
}

/** With a sentence of its own, because a checker's summary may describe a later violation than the timeline does. */
function violationLines(finding: Finding): string[] {
  const timeline = proofLines(finding);
  if (timeline.length === 0) return [];
  return [`timeline ${findingSentence(finding)}`, ...timeline.map((line) => `  ${line}`)];
}

function faultComparison({ faultsBefore, faultsHere }: ReplaySummary): string[] {
  if (faultsBefore === undefined || faultsHere === undefined) return [];
  const [before, here] = [faultsBefore.join(', '), faultsHere.join(', ')];
  if (here === before) return [`faults   same as in the original run: ${here === '' ? 'none' : here}`];
  return [`faults   ${here === '' ? 'none' : here}`, `  before ${before === '' ? 'none' : before}`];
}
