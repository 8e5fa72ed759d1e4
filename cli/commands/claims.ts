/** `pitchpole claims`: tests the claims of the specification. A refuted claim does not fail the command. */
import { lstatSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Context } from '../../controller/context.ts';
import { refuseForeign } from '../../controller/results/own-files.ts';
import { errorMessage, exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { claimLines, errorLines, tallyText } from '../../reports/claims.ts';
import { renderClaims } from '../../reports/html/render.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { evaluate } from '../../targets/claims/evaluate.ts';
import type { EvaluatedClaim } from '../../targets/claims/model.ts';
import { type Row, readRows } from '../../targets/claims/rows.ts';

interface Flags {
  readonly with?: readonly string[];
  readonly output?: string;
  readonly json?: boolean;
}

export async function claims(context: Context, filters: readonly string[], flags: Flags): Promise<number> {
  const { stdout, stderr, folder, signal, version } = context;
  const rows = selectRows(readRows(), filters);
  const stored = (flags.with ?? []).map((run) => runOnContainers(resolve(folder, run)));
  const containerRuns = stored.flatMap(({ findings }) => findings);
  const configurations = stored.flatMap(({ configuration }) => configuration ?? []);
  const isFullRun = filters.length === 0;
  // A filtered run must not overwrite the page of a full run.
  const output = flags.output ?? (isFullRun ? '.pitchpole/claims.html' : undefined);
  const page = output === undefined ? undefined : resolve(folder, output);
  // Fail on an unwritable file now, rather than after the experiments.
  if (page !== undefined) checkWritable(page, flags.output !== undefined);

  const results: EvaluatedClaim[] = [];
  for await (const claim of evaluate(rows, containerRuns, configurations)) {
    if (isFullRun && claim.chapter !== results.at(-1)?.chapter) stderr.write(`${claim.chapter}\n`);
    results.push(claim);
    // The simulator never yields to the event loop, so Ctrl-C would go unnoticed.
    await setImmediate();
    if (signal.aborted) return exitCodes.interrupted;
  }
  if (page !== undefined) write(page, renderClaims(results, version), 'w');
  const details = isFullRun ? errorLines(results) : results.flatMap(claimLines);
  const lines = [...details, tallyText(results), ...(page === undefined ? [] : [page])];
  stdout.write(`${flags.json ? JSON.stringify(results, null, 2) : lines.join('\n')}\n`);
  return 0;
}

function selectRows(rows: readonly Row[], filters: readonly string[]): readonly Row[] {
  const selected = filters.flatMap((filter) => {
    const exact = rows.filter(({ id }) => id === filter);
    const matches = exact.length > 0 ? exact : rows.filter(({ id }) => id.startsWith(filter));
    if (matches.length > 0) return matches;
    throw new HarnessError({
      code: 'no-match',
      message: `No claim ID starts with \`${filter}\`.`,
      hint: `Use one of these prefixes: ${[...new Set(rows.map(({ id }) => id.split('/')[0]))].join(', ')}.`,
    });
  });
  return filters.length === 0 ? rows : rows.filter((row) => selected.includes(row));
}

function runOnContainers(folder: string): SuiteResult {
  const suite = readSuite(folder, 'findings');
  const findings = suite.findings.filter(({ world }) => world === 'docker');
  if (findings.length > 0 || suite.configuration !== undefined) return { ...suite, findings };
  throw new HarnessError({
    code: 'bad-input',
    message: `\`${folder}\` contains no runs on containers.`,
    hint: 'Pass --with the results folder of `pitchpole run -w docker`.',
  });
}

/** @param isNamed the user has named the file, and so allowed it to be replaced */
function checkWritable(page: string, isNamed: boolean): void {
  // An interrupted command leaves an empty page.
  if (!isNamed && lstatSync(page, { throwIfNoEntry: false })?.size !== 0) refuseForeign([page]);
  write(page, '', 'a');
}

function write(file: string, text: string, flag: 'a' | 'w'): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag });
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `Cannot write \`${file}\`: ${errorMessage(cause)}.`,
      hint: 'Choose another file with --output.',
      cause,
    });
  }
}
