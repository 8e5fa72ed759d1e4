/** `npm run test:release` and `npm run test:soak`: selects the pieces, runs them, and reports their results. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes, HarnessError, messageWithHint } from '../../harness/core/util/errors.ts';
import { type Options, readOptions, usage } from './options.ts';
import type { Piece } from './pieces.ts';
import { piecesOfShard, selectPieces, setupOf } from './plan.ts';
import { releasePieces } from './release.ts';
import { clock, conclusionOf, describeResult, formatReport } from './report.ts';
import { type RunOptions, runPieces } from './run.ts';
import { soakPieces } from './soak.ts';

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
  if (options.help) {
    console.log(usage);
    return 0;
  }
  const all = options.seed === undefined ? releasePieces() : soakPieces(options.seed);
  const pieces = piecesOfShard(selectPieces(all, options.filters), options.shard);
  const folder = options.seed === undefined ? '.pitchpole/release' : `.pitchpole/soak/${options.seed}`;
  const commit = execFileSync('git', ['describe', '--always', '--dirty'], { encoding: 'utf8' }).trim();
  const report = (): string => formatReport(pieces, { ...options, folder, commit });
  if (options.list) {
    console.log(report());
    return 0;
  }

  mkdirSync(folder, { recursive: true });
  const interrupt = listenForInterrupt();
  const { resume } = options;
  await runPieces(pieces, { folder, commit, resume, setupOf, grace: 30_000, timeoutOf, interrupt, ...showProgress() });
  publish(report(), folder);
  return codes[interrupt.aborted ? 'interrupted' : conclusionOf(pieces, folder)];
}

function listenForInterrupt(): AbortSignal {
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      if (!interrupt.signal.aborted) console.log('\nStopping, which may take 30 s. Continue later with --resume.');
      interrupt.abort();
    });
  }
  return interrupt.signal;
}

/** Generous, because machines differ, and a first run also builds images. */
function timeoutOf({ estimate }: Piece): number {
  return 3 * estimate * 1000 + 15 * minute;
}

/** Prints a line when a piece starts or ends, and the last line of its log once a minute. */
function showProgress(): Pick<RunOptions, 'onStart' | 'onEnd'> {
  let ticker: NodeJS.Timeout | undefined;
  const print = ({ name }: Piece, text: string): void => console.log(`${clock(process.uptime())} ${name}: ${text}`);
  const lastLine = (log: string): string => readFileSync(log, 'utf8').trim().split('\n').at(-1)?.trim() ?? '';
  return {
    onStart(piece, log) {
      print(piece, `started, log in ${log}`);
      ticker = setInterval(() => print(piece, `… ${lastLine(log).slice(0, 100)}`), minute);
    },
    onEnd(piece, result) {
      clearInterval(ticker);
      print(piece, describeResult(result));
    },
  };
}

function publish(markdown: string, folder: string): void {
  writeFileSync(join(folder, 'report.md'), markdown);
  const summary = process.env.GITHUB_STEP_SUMMARY;
  if (summary) appendFileSync(summary, markdown);
  console.log(`\n${markdown}`);
}
