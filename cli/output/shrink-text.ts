/** The output of `pitchpole shrink`. */

import { Chalk } from 'chalk';
import { formatDuration } from '../../harness/core/measure/format.ts';
import { type FutureMoment, pointOfNoReturn, type ShrunkRun } from '../../harness/core/model/finding.ts';
import type { Json, Nanos, Operation, ScheduledFault } from '../../harness/core/model/types.ts';
import type { FullRunResult } from '../../harness/run/run.ts';
import type { Screen } from '../../reports/reporter.ts';

/** The format of `--json`. */
export interface ShrinkSummary extends Pick<ShrunkRun, 'runs' | 'finished' | 'futures'> {
  readonly anomaly: string;
  /** The variant. */
  /** See `Test.label`. */
  readonly label?: string;
  readonly seed: number;
  readonly before: ShrunkRun['of'];
  readonly after: ShrunkRun['of'];
  readonly milliseconds: number;
  readonly pointOfNoReturn?: Nanos | null;
  readonly file: string;
  readonly replay: string;
  readonly report: string | undefined;
  /** The settings that the seed drew and the failure needs. */
  readonly settings: Readonly<Record<string, { readonly drawn: Json | undefined; readonly usual: Json }>>;
}

export function shrinkText(
  summary: ShrinkSummary,
  { history, verdicts }: FullRunResult,
  level: Screen['colors'],
): string {
  const { bold, dim, red } = new Chalk({ level });
  const { before, after, anomaly, futures, report } = summary;
  const events = [
    ...(history.header.script?.finalReads ? withoutPolling(history.operations) : history.operations).map(
      (operation) => ({ at: operation.calledAt, text: operationText(operation) }),
    ),
    ...history.header.schedule.map((fault, index) => ({
      at: fault.at,
      text: faultText(fault, history.faults[index]?.what),
    })),
  ].sort((a, b) => a.at - b.at);
  const because = verdicts.flatMap(({ anomalies }) => anomalies).find(({ name }) => name === anomaly)?.because;
  const sizes = (['operations', 'faults', 'nodes'] as const).map((what) => `${after[what]} of ${before[what]} ${what}`);
  const unfinished = summary.finished ? '' : '; stopped at --limit, so a smaller run may exist';
  const lines = [
    `${red(anomaly)} in ${bold(sizes.join(', '))}`,
    dim(`${summary.runs} runs in ${formatDuration(summary.milliseconds * 1e6)}${unfinished}`),
    ...Object.entries(summary.settings).map(
      ([name, { drawn, usual }]) => `needs ${name} = ${JSON.stringify(drawn)} (default: ${JSON.stringify(usual)})`,
    ),
    '',
    ...events.map(({ at, text }) => `  ${secondsText(at).padStart(10)}  ${text}`),
    '',
    ...(because === undefined ? [] : [because, '']),
    ...(futures === undefined ? [] : [inevitabilityText(futures), '']),
    `replay   ${summary.replay}`,
    ...(report === undefined ? [] : [`report   ${report}`]),
  ];
  return `${lines.join('\n')}\n`;
}

/** A service's final reads repeat until a deadline. Of a series with the same result, the first and the last are enough. */
function withoutPolling(operations: readonly Operation[]): readonly Operation[] {
  const textOf = (operation: Operation | undefined): string =>
    JSON.stringify(operation?.phase === 'final' && [operation.action, operation.key, operation.completion]);
  return operations.filter((operation) => {
    if (operation.phase !== 'final') return true;
    // The reads of several invariants alternate.
    const series = operations.filter(({ action }) => action === operation.action);
    const index = series.indexOf(operation);
    return [index - 1, index + 1].some((other) => textOf(series[other]) !== textOf(operation));
  });
}

function inevitabilityText(futures: readonly FutureMoment[]): string {
  const at = pointOfNoReturn(futures);
  const [first] = futures;
  const atStart = first === undefined ? '' : ` Of the runs forked at the start, ${first.failed} of ${first.of} fail.`;
  if (at === undefined)
    return `The failure never became inevitable: some runs forked at the very end still pass.${atStart}`;
  return `Inevitable from ${secondsText(at)} on: nearly all runs forked after that fail.${atStart}`;
}

const secondsText = (at: Nanos): string => `${(at / 1e9).toFixed(3)} s`;

function operationText({ process, node, action, key, input, completion, returnedAt }: Operation): string {
  const parameters = [key, input]
    .filter((part) => part !== undefined && part !== null)
    .map((part) => JSON.stringify(part));
  const result =
    completion.type === 'ok' ? JSON.stringify(completion.output) : `${completion.type}: ${completion.error}`;
  const when = returnedAt === undefined ? 'never returned' : `at ${secondsText(returnedAt)}`;
  return `client ${process} → ${node}  ${action}(${parameters.join(', ')}) → ${result}, ${when}`;
}

const faultText = ({ nemesis, lasts }: ScheduledFault, what: string | undefined): string =>
  `${nemesis} for ${secondsText(lasts)}${what === undefined || what === '' ? '' : `: ${what}`}`;
