/** Regenerates the histories that a large suite omitted (`controller/results/compact.ts`). */

import { lstatSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Context } from '../controller/context.ts';
import { openProject, type Project } from '../controller/lookup.ts';
import { digestOf, readOmitted, suffixes } from '../controller/results/compact.ts';
import { overwrite } from '../controller/screen.ts';
import { inLanes } from '../controller/suite/workers/lanes.ts';
import { createPool, defaultWorkers } from '../controller/suite/workers/pool.ts';
import type { History, HistoryHeader } from '../harness/core/model/types.ts';
import { defined } from '../harness/core/util/defined.ts';
import { assert, errorMessage, HarnessError } from '../harness/core/util/errors.ts';
import { addToManifest } from '../harness/histories/retention.ts';
import { namesOf } from '../harness/run/registry.ts';
import { replay } from '../harness/run/replay.ts';
import { originOf } from '../targets/catalogue/find-test.ts';
import { mapRuns } from '../targets/catalogue/map-runs.ts';
import type { Finding, RunResult, SuiteResult } from '../targets/catalogue/results.ts';

const changedCodeHint = 'Go back to the code that produced it, or run the pattern again.';

interface MissingRun {
  readonly run: RunResult;
  readonly target: string;
}

type RunWithHistory = RunResult & { readonly history: History };

/** @throws HarnessError (`bad-input`) if another release made the run, or if the seed now gives a different one. */
async function regenerate(
  context: Context,
  file: string,
  repeat: (header: HistoryHeader) => Promise<RunWithHistory>,
): Promise<History> {
  const { version, hash, header } = readOmitted(resolve(context.folder, file));
  if (version !== context.version) {
    throw new HarnessError({
      code: 'bad-input',
      message: `pitchpole ${context.version} cannot regenerate \`${file}\`, a history that pitchpole ${version} omitted: a run repeats exactly only in the release that made it.`,
      hint: `Run the command with pitchpole ${version}.`,
    });
  }
  const run = await repeat(header);
  if (digestOf(run) === hash) return run.history;
  throw new HarnessError({
    code: 'bad-input',
    message: `pitchpole cannot regenerate \`${file}\`: its seed now gives a different run, so the code under test has changed.`,
    hint: changedCodeHint,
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
  { config, workers = defaultWorkers() }: { readonly config: string | undefined; readonly workers: number | undefined },
): Promise<{ readonly suite: SuiteResult; readonly incomplete: readonly Finding[] }> {
  const missingIn = ({ tests }: Finding): RunResult[] =>
    tests
      .flatMap(({ buggy, shown }) => [buggy?.shown ?? [], shown ?? []].flat())
      .filter(({ omittedFile, history }) => omittedFile !== undefined && history === undefined);
  const runs = suite.findings.flatMap((finding) => missingIn(finding).map((run) => ({ run, target: finding.target })));
  if (runs.length === 0) return { suite, incomplete: [] };
  const project = await openProject(context.folder, config);
  const { histories, errors } = await regenerateAll(context, project, workers, folder, runs);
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

async function regenerateAll(
  context: Context,
  { registry, url }: Project,
  workers: number,
  folder: string,
  runs: readonly MissingRun[],
): Promise<{ readonly histories: ReadonlyMap<RunResult, History>; readonly errors: readonly HarnessError[] }> {
  const histories = new Map<RunResult, History>();
  const errors: HarnessError[] = [];
  const pool = createPool({ workers, registry, registryUrl: url });
  async function repeat(header: HistoryHeader): Promise<RunWithHistory> {
    const result = await pool.run({ kind: 'replay', ...namesOf(originOf(header, registry)), overrides: {}, header });
    assert(result.kind === 'replay', 'a replay returns its run');
    return result.run;
  }
  async function add({ run }: MissingRun): Promise<void> {
    // Without workers nothing waits, so Ctrl-C would otherwise not be noticed.
    await setImmediate();
    if (context.signal.aborted) return;
    const file = join(folder, run.omittedFile ?? '');
    try {
      histories.set(run, await regenerate(context, file, repeat));
    } catch (error) {
      errors.push(error instanceof HarnessError ? error : brokenRun(file, error));
    }
    overwrite(context.stderr, `${histories.size + errors.length} of ${runs.length}`);
  }
  context.stderr.write(`Regenerating ${runs.length} omitted ${runs.length === 1 ? 'history' : 'histories'}…\n`);
  await inLanes(runs, pool.width + 1, ({ target }) => target, add);
  await pool.close();
  overwrite(context.stderr, '');
  if (!context.signal.aborted) return { histories, errors };
  throw new HarnessError({ code: 'interrupted', message: 'The report was not written.', hint: 'Run it again.' });
}

const brokenRun = (file: string, cause: unknown): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `pitchpole cannot regenerate \`${file}\`: its run now ends with an error (${errorMessage(cause)}).`,
    hint: changedCodeHint,
    cause,
  });

/** Regenerates a history and writes it next to the file that stands for it. Returns the path of the history. */
export async function restore(context: Context, file: string, config: string | undefined): Promise<string> {
  const restored = file.slice(0, -suffixes.omittedFile.length);
  const path = resolve(context.folder, restored);
  if (lstatSync(path, { throwIfNoEntry: false })) return restored;
  const { registry } = await openProject(context.folder, config);
  const lines: string[] = [];
  const sink = (line: string): void => void lines.push(line);
  await regenerate(context, file, async (header) => {
    const { run } = await replay({ ...originOf(header, registry), registries: registry, sink });
    return run;
  });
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
