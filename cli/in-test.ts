/** The implementation of `holds` from `pitchpole/test`: runs the CLI in this process and turns its result into an error. */
import type { HoldsOptions } from '../api/test.ts';
import type { Finding } from '../harness/core/model/finding.ts';
import { defined } from '../harness/core/util/defined.ts';
import type { Screen } from '../reports/reporter.ts';
import { runProgram } from './program.ts';
import { isAcceptable } from './running/outcome.ts';

export async function runInTest(filters: readonly string[], options: HoldsOptions): Promise<void> {
  const { config, settings = {}, signal = new AbortController().signal } = options;
  const output = { stdout: '', stderr: '' };
  const capture = (stream: keyof typeof output): Screen => ({
    write(text) {
      output[stream] += text;
    },
    live: false,
    columns: 100,
    colors: 0,
    now: () => performance.now(),
  });
  const flags = Object.entries<string | number | boolean>({ ...settings, ...defined({ config }) }).flatMap(toFlag);
  const code = await runProgram(['run', ...filters, '--json', ...flags], {
    version: '',
    stdout: capture('stdout'),
    stderr: capture('stderr'),
    variables: process.env,
    folder: process.cwd(),
    signal,
  });
  if (code === 0) return;
  throw new Error(output.stdout === '' ? output.stderr.trim() : describeFailures(JSON.parse(output.stdout) as Result));
}

function toFlag([name, value]: [string, string | number | boolean]): string[] {
  const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  if (typeof value === 'boolean') return value ? [flag] : [];
  return [flag, String(value)];
}

interface Result {
  readonly findings: readonly (Finding & {
    readonly sentence: string;
    readonly replay?: string;
    readonly report?: string;
  })[];
}

function describeFailures({ findings }: Result): string {
  const failures = findings.filter((finding) => !isAcceptable(finding) || finding.status === 'unknown');
  const paragraphs = failures.map(({ pattern, sentence, replay, report }) =>
    [
      `${pattern.id}: ${sentence}`,
      ...(report === undefined ? [] : [`report  ${report}`]),
      ...(replay === undefined ? [] : [`replay  ${replay}`]),
    ].join('\n'),
  );
  return paragraphs.join('\n\n') || 'The run was interrupted.';
}
