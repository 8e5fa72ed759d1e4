/** Regenerates the histories that a large suite omitted (`controller/results/compact.ts`). */

import { lstatSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Context } from '../controller/context.ts';
import { openProject } from '../controller/lookup.ts';
import { digestOf, readOmitted, suffixes } from '../controller/results/compact.ts';
import { overwrite } from '../controller/screen.ts';
import type { History } from '../harness/core/model/types.ts';
import { defined } from '../harness/core/util/defined.ts';
import { errorMessage, HarnessError } from '../harness/core/util/errors.ts';
import { addToManifest } from '../harness/histories/retention.ts';
import { type ReplayOptions, replay } from '../harness/run/replay.ts';
import type { Registry } from '../targets/catalogue/find-test.ts';
import { originOf } from '../targets/catalogue/find-test.ts';
import { mapRuns } from '../targets/catalogue/map-runs.ts';
import type { Finding, RunResult, SuiteResult } from '../targets/catalogue/results.ts';

/** @throws HarnessError (`bad-input`) if another release made the run, or if the seed now gives a different one. */
async function regenerate(
  context: Context,
  file: string,
  registry: Registry,
  recording: Pick<ReplayOptions, 'sink' | 'messages'>,
): Promise<History> {
  const { version, hash, header } = readOmitted(resolve(context.folder, file));
  if (version !== context.version) {
    throw new HarnessError({
      code: 'bad-input',
      message: `pitchpole ${context.version} cannot regenerate \`${file}\`, a history that pitchpole ${version} omitted: a run repeats exactly only in the release that made it.`,
      hint: `Run the command with pitchpole ${version}.`,
    });
  }
  const { run } = await replay({ ...originOf(header, registry), registries: registry, ...recording });
  if (digestOf(run) === hash) return run.history;
  throw new HarnessError({
    code: 'bad-input',
    message: `pitchpole cannot regenerate \`${file}\`: its seed now gives a different run, so the code under test has changed.`,
    hint: 'Go back to the code that produced it, or run the pattern again.',
  });
}

/**
 * Adds the omitted histories that the pages of a stored suite show. Prints a warning if some cannot be regenerated.
 *
 * @returns the suite, and those of its findings that still lack a history
 */
export async function withOmitted(
  context: Context,
  suite: SuiteResult,
  folder: string,
  config: string | undefined,
): Promise<{ readonly suite: SuiteResult; readonly incomplete: readonly Finding[] }> {
  const missingIn = ({ tests }: Finding): RunResult[] =>
    tests
      .flatMap(({ buggy, shown }) => [buggy?.shown ?? [], shown ?? []].flat())
      .filter(({ omittedFile, history }) => omittedFile !== undefined && history === undefined);
  const runs = suite.findings.flatMap(missingIn);
  if (runs.length === 0) return { suite, incomplete: [] };
  const { registry } = await openProject(context.folder, config);
  const histories = new Map<RunResult, History>();
  const errors: HarnessError[] = [];
  context.stderr.write(`Regenerating ${runs.length} omitted ${runs.length === 1 ? 'history' : 'histories'}…\n`);
  for (const [done, run] of runs.entries()) {
    // The simulator never waits, so Ctrl-C would otherwise not be noticed.
    await setImmediate();
    if (context.signal.aborted) {
      throw new HarnessError({ code: 'interrupted', message: 'The report was not written.', hint: 'Run it again.' });
    }
    overwrite(context.stderr, `${done} of ${runs.length}`);
    try {
      histories.set(run, await regenerate(context, join(folder, run.omittedFile ?? ''), registry, { messages: false }));
    } catch (error) {
      if (!(error instanceof HarnessError)) throw error;
      errors.push(error);
    }
  }
  overwrite(context.stderr, '');
  const [first, ...others] = errors;
  if (first !== undefined) {
    const more = others.length === 0 ? '' : ` ${others.length} more could not be regenerated either.`;
    context.stderr.write(`Warning: ${first.message}${more} ${first.hint}\n`);
  }
  const findings = suite.findings.map((finding) =>
    mapRuns(finding, (run) => ({ ...run, ...defined({ history: histories.get(run) }) })),
  );
  return { suite: { ...suite, findings }, incomplete: findings.filter((finding) => missingIn(finding).length > 0) };
}

/** Regenerates a history and writes it next to the file that stands for it. Returns the path of the history. */
export async function restore(context: Context, file: string, config: string | undefined): Promise<string> {
  const restored = file.slice(0, -suffixes.omittedFile.length);
  const path = resolve(context.folder, restored);
  if (lstatSync(path, { throwIfNoEntry: false })) return restored;
  const { registry } = await openProject(context.folder, config);
  const lines: string[] = [];
  await regenerate(context, file, registry, { sink: (line) => lines.push(line) });
  try {
    const part = `${path}.${process.pid}.part`;
    writeFileSync(part, `${lines.join('\n')}\n`, { flag: 'wx' });
    renameSync(part, path);
    addToManifest(dirname(path), [basename(path)]);
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-input',
      message: `The regenerated history cannot be written to \`${restored}\`: ${errorMessage(cause)}.`,
      hint: `Copy \`${file}\` to a writable folder, and pass the copy.`,
      cause,
    });
  }
  context.stderr.write(`Regenerated the omitted history ${restored}\n`);
  return restored;
}
