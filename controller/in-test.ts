/** The implementation of `holds` from `pitchpole/test`: runs tests in this process, and turns their result into an error. */

import { hasUnacceptedDoubt, leftOutBy } from '../harness/core/test/concerns.ts';
import { defined } from '../harness/core/util/defined.ts';
import { HarnessError, messageWithHint } from '../harness/core/util/errors.ts';
import { entriesOf } from '../reports/entries.ts';
import { pageOf } from '../reports/model.ts';
import { linesBesideKnown, partialText, untestedServices } from '../reports/partial.ts';
import type { Reporter, Screen } from '../reports/reporter.ts';
import type { SuiteResult } from '../targets/catalogue/results.ts';
import type { Context } from './context.ts';
import { withOffline } from './options/offline.ts';
import { flagNames } from './options/options.ts';
import { suggestion } from './options/values.ts';
import { isAcceptable } from './results/outcome.ts';
import { run } from './running/run.ts';

/** Options of `holds`. */
export interface HoldsOptions {
  /** The path of the config file. Default: `pitchpole.config.ts` in the working directory. */
  readonly config?: string;
  /** Flags of `pitchpole run`, in camel case: `{ world: 'docker', seeds: 5, nemesis: 'kill' }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** Stops the run, for example when the test times out. */
  readonly signal?: AbortSignal;
}

const silent: Screen = { write() {}, live: false, columns: 100, colors: 0, now: () => performance.now() };

export async function runInTest(filters: readonly string[], options: HoldsOptions): Promise<void> {
  const { config, settings = {}, signal = new AbortController().signal } = options;
  let failures: string | undefined;
  const reporter: Reporter = {
    start() {},
    progress() {},
    finding() {},
    end(suite, paths) {
      failures ??= describeFailures(suite, paths);
    },
  };
  const variables = { ...process.env };
  const context: Context = {
    version: '',
    stdout: silent,
    stderr: silent,
    variables,
    folder: process.cwd(),
    signal,
    reporter,
  };
  try {
    const flags = flagsOf({ ...settings, ...defined({ config }) });
    if ((await withOffline(flags.offline, variables, () => run(context, filters, { ...flags, json: true }))) === 0)
      return;
  } catch (cause) {
    throw new Error(`pitchpole: ${messageWithHint(cause)}`, { cause });
  }
  throw new Error(failures || 'The run was interrupted.');
}

/** The settings as the command line would give them. */
function flagsOf(settings: NonNullable<HoldsOptions['settings']>): Readonly<Record<string, string | true>> {
  const known = [...flagNames(), 'config', 'showConfig', 'resume'];
  const given = Object.entries(settings).filter(([, value]) => value !== false);
  return Object.fromEntries(
    given.map(([key, value]) => {
      const name = key.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
      if (known.includes(name)) return [name, value === true || String(value)];
      const hint = suggestion(name, known, 'See `pitchpole run --help`.');
      throw new HarnessError({ code: 'bad-usage', message: `\`holds\` has no setting \`${key}\`.`, hint });
    }),
  );
}

function describeFailures({ findings, interrupted }: SuiteResult, paths: readonly string[]): string {
  const failures = findings.filter(
    (finding) => !isAcceptable(finding) || finding.outcome === 'INCONCLUSIVE' || hasUnacceptedDoubt(finding),
  );
  const paragraphs = failures.map((finding) => {
    const report = pageOf(finding, paths);
    const [{ text, replay }, ...others] = entriesOf(finding, { findings });
    return [
      `${finding.pattern.id}: ${text}`,
      ...(report === undefined ? [] : [`report  ${report}`]),
      ...(replay === undefined ? [] : [`replay  ${replay}`]),
      ...others.map(({ name, text }) => `${name}: ${text}`),
    ].join('\n');
  });
  const reasons = [...untestedServices(findings), ...paragraphs, ...linesBesideKnown(findings)];
  if (reasons.length > 0 || interrupted) return reasons.join('\n\n');
  // Only `failOn: 'partial'` fails a suite without any of those.
  const skipped = findings.flatMap(({ pattern }) => pattern.contract?.skipped ?? []);
  const untested = findings.flatMap(({ tests }) => tests).flatMap(leftOutBy);
  const gaps = [partialText(findings) ?? [], untested, skipped.map(({ name, because }) => `${name} ${because}`)].flat();
  return `The pass is partial: ${gaps.join('; ')}.`;
}
