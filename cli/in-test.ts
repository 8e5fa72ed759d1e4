/**
 * `pitchpole/test`: patterns in a test of one's own, whatever runs that. What fails there says what happened, where the report is, and
 * which command shows it again.
 */
import type { Finding } from '../harness/core/model/finding.ts';
import { runProgram } from './program.ts';
import { asExpected } from './running/outcome.ts';

export interface HoldsOptions {
  /** The config file; without it `pitchpole.config.ts` of the folder in which the tests run. */
  readonly config?: string;
  /** As on the command line: `{ world: 'docker', seeds: 5, nemesis: 'kill' }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** Ends the run, such as that of a test that took too long. */
  readonly signal?: AbortSignal;
}

/**
 * Resolves when all is as expected, for patterns and targets by their names.
 *
 *     test('the store survives kills', () => holds('store/kill'), 120_000);
 *
 * @throws an error whose message is for a person
 */
export async function holds(what: string | readonly string[], options: HoldsOptions = {}): Promise<void> {
  const { config, settings = {}, signal = new AbortController().signal } = options;
  const told = { out: '', err: '' };
  const screen = (to: 'out' | 'err') => ({
    write(text: string) {
      told[to] += text;
    },
    ...{ live: false, columns: 100, colors: 0 as const, now: () => performance.now() },
  });
  const all: NonNullable<HoldsOptions['settings']> = { ...settings, ...(config === undefined ? {} : { config }) };
  const flags = Object.entries(all).flatMap(([name, value]) => {
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return value === true ? [flag] : value === false ? [] : [flag, String(value)];
  });
  const code = await runProgram(['run', ...[what].flat(), '--json', ...flags], {
    ...{ version: '', stdout: screen('out'), stderr: screen('err'), variables: process.env, folder: process.cwd() },
    signal,
  });
  if (code === 0) return;
  throw new Error(told.out === '' ? told.err.trim() : messageOf(JSON.parse(told.out) as Result));
}

interface Result {
  readonly findings: readonly (Finding & {
    readonly sentence: string;
    readonly replay?: string;
    readonly report?: string;
  })[];
}

function messageOf({ findings }: Result): string {
  const bad = findings.filter((finding) => !asExpected(finding) || finding.status === 'unknown');
  const told = bad.map(({ pattern, sentence, replay, report }) =>
    [
      `${pattern.id}: ${sentence}`,
      ...(report === undefined ? [] : [`report  ${report}`]),
      ...(replay === undefined ? [] : [`replay  ${replay}`]),
    ].join('\n'),
  );
  return told.join('\n\n') || 'It was interrupted.';
}
