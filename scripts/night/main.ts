/** `npm run test:night`: plans tonight's pieces, runs them within the budget, and writes one report. */
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes, HarnessError, messageWithHint } from '../../harness/core/util/errors.ts';
import { type Options, readOptions, usage } from './options.ts';
import { type Plan, planNight, selectPieces } from './plan.ts';
import { clock, createReport, dateOf, formatPlan, formatReport, type Report } from './report.ts';
import { type RunOptions, runPieces } from './run.ts';
import { allPieces, firstSeedOf, type Piece } from './stages.ts';

const minute = 60_000;
const codes = { passed: 0, failed: 1, incomplete: 2, interrupted: 130 };

// The report must still be written if the terminal is closed.
process.stdout.on('error', () => {});

try {
  process.exitCode = await main(readOptions(process.argv.slice(2)));
} catch (error) {
  if (!(error instanceof HarnessError)) throw error;
  console.error(messageWithHint(error));
  process.exitCode = exitCodes[error.code];
}

async function main(options: Options): Promise<number> {
  const { day, budget, filters } = options;
  if (options.help) {
    console.log(usage);
    return 0;
  }
  const plan = planNight(selectPieces(allPieces(firstSeedOf(day)), filters), options);
  console.log(formatPlan(plan, day));
  if (options.list) return 0;

  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      if (!interrupt.signal.aborted) console.log('\nStopping the current piece, which may take 30 s.');
      interrupt.abort();
    });
  }
  mkdirSync('.pitchpole/night', { recursive: true });
  const folder = mkdtempSync(`.pitchpole/night/${dateOf(day)}-`);
  const outcomes = await runPieces(plan.tonight, {
    folder,
    // `performance.now()` counts from the start of the process, so the budget includes `npm ci`. The report needs a moment too.
    deadline: budget - 5000,
    grace: 30_000,
    timeoutOf,
    interrupt: interrupt.signal,
    ...showProgress(plan),
  });
  const wasInterrupted = interrupt.signal.aborted;
  const report = createReport(plan, options, outcomes, { took: performance.now(), wasInterrupted });
  publish(report, folder);
  return codes[wasInterrupted ? 'interrupted' : report.result];
}

/** Generous, because estimates are rough and machines differ, but short enough to leave time for the other pieces. */
function timeoutOf({ estimate }: Piece): number {
  return estimate + Math.min(10 * minute + 2 * estimate, 30 * minute);
}

/** Prints a line when a piece starts or ends, and the last line of its log once a minute. */
function showProgress({ tonight }: Plan): Pick<RunOptions, 'onStart' | 'onEnd'> {
  let ticker: NodeJS.Timeout | undefined;
  const print = (piece: Piece, text: string): void => {
    const position = `[${tonight.indexOf(piece) + 1}/${tonight.length}]`;
    console.log(`${clock(performance.now() / 1000)} ${position} ${piece.name}: ${text}`);
  };
  const lastLine = (log: string): string => readFileSync(log, 'utf8').trim().split('\n').at(-1)?.trim() ?? '';
  return {
    onStart(piece, log) {
      print(piece, `started, log in ${log}`);
      ticker = setInterval(() => print(piece, `… ${lastLine(log).slice(0, 100)}`), minute);
    },
    onEnd({ piece, status, reason }) {
      clearInterval(ticker);
      print(piece, reason === undefined ? status : `${status} (${reason})`);
    },
  };
}

function publish(report: Report, folder: string): void {
  const markdown = formatReport(report);
  writeFileSync(join(folder, 'report.md'), markdown);
  writeFileSync(join(folder, 'report.json'), `${JSON.stringify(report, null, 2)}\n`);
  const summary = process.env.GITHUB_STEP_SUMMARY;
  if (summary) appendFileSync(summary, markdown);
  console.log(`\n${markdown}Report: ${join(folder, 'report.md')}, and report.json beside it`);
}
