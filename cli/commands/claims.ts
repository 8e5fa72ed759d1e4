/** `pitchpole claims`: the statements of the document, each with its verdict. A refuted one is a finding, and no failure of the command. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { judgeRows } from '../../claims/judge.ts';
import { type Row, readRows } from '../../claims/rows.ts';
import type { JudgedClaim } from '../../harness/core/model/claims.ts';
import type { Finding } from '../../harness/core/model/finding.ts';
import { exitCodes, HarnessError, wordsOf } from '../../harness/core/util/errors.ts';
import { readSuite } from '../../harness/histories/store.ts';
import { claimLines, tallyText } from '../../reports/claims.ts';
import { renderClaims } from '../../reports/html/render.ts';
import type { Context } from '../context.ts';

interface Flags {
  readonly with?: readonly string[];
  readonly output?: string;
  readonly json?: boolean;
}

export async function claims(context: Context, filters: readonly string[], flags: Flags): Promise<number> {
  const { stdout, stderr, folder, signal, version } = context;
  const rows = chosen(readRows(), filters);
  const stored = (flags.with ?? []).flatMap((run) => findingsOnContainers(resolve(folder, run)));
  const isWhole = filters.length === 0;
  // A look at a few rows does not replace the page of all.
  const output = flags.output ?? (isWhole ? '.pitchpole/claims.html' : undefined);
  const page = output === undefined ? undefined : resolve(folder, output);
  // Before the experiments, which take a while.
  if (page !== undefined) write(page, '', 'a');

  const judged: JudgedClaim[] = [];
  for await (const claim of judgeRows(rows, stored)) {
    if (isWhole && claim.chapter !== judged.at(-1)?.chapter) stderr.write(`${claim.chapter}\n`);
    judged.push(claim);
    // The simulator never waits for anything, and Ctrl-C is heard only by who does.
    await setImmediate();
    if (signal.aborted) return exitCodes.interrupted;
  }
  if (page !== undefined) write(page, renderClaims(judged, version), 'w');
  const told = judged.filter(({ status }) => !isWhole || status === 'refuted');
  const lines = [...told.flatMap(claimLines), tallyText(judged), ...(page === undefined ? [] : [page])];
  stdout.write(`${flags.json ? JSON.stringify(judged, null, 2) : lines.join('\n')}\n`);
  return 0;
}

function chosen(rows: readonly Row[], filters: readonly string[]): readonly Row[] {
  const named = filters.flatMap((filter) => {
    const exact = rows.filter(({ id }) => id === filter);
    const found = exact.length > 0 ? exact : rows.filter(({ id }) => id.startsWith(filter));
    if (found.length > 0) return found;
    throw new HarnessError({
      code: 'no-match',
      message: `No claim has an id that begins with \`${filter}\`.`,
      hint: `Ids begin with ${[...new Set(rows.map(({ id }) => id.split('/')[0]))].join(', ')}.`,
    });
  });
  return filters.length === 0 ? rows : rows.filter((row) => named.includes(row));
}

function findingsOnContainers(folder: string): readonly Finding[] {
  const findings = readSuite(folder, 'findings').findings.filter(({ world }) => world === 'docker');
  if (findings.length > 0) return findings;
  throw new HarnessError({
    code: 'bad-input',
    message: `Nothing in \`${folder}\` ran on containers.`,
    hint: 'Give --with the folder of a `pitchpole run -w docker`.',
  });
}

function write(file: string, text: string, flag: 'a' | 'w'): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag });
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`${file}\` cannot be written: ${wordsOf(cause)}.`,
      hint: 'Give another file with --output.',
      cause,
    });
  }
}
