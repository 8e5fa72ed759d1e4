/**
 * `pitchpole stability`: under which load, and after how long a trigger, does goodput come back by itself? Both variants are mapped, and
 * one run of each is shown over time.
 */

import { resolve } from 'node:path';
import { Chalk, type ChalkInstance } from 'chalk';
import { formatCount } from '../../harness/core/measure/format.ts';
import type { FlawFinding, RunResult } from '../../harness/core/model/finding.ts';
import type { StabilityField, StabilityMap } from '../../harness/core/model/stability.ts';
import type { Flaw } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { createRunId, createStore, historyName } from '../../harness/histories/store.ts';
import { runOnce } from '../../harness/run/run.ts';
import {
  circumstancesOf,
  isControl,
  type Overrides,
  scenarioOf,
  type VariantName,
} from '../../harness/run/run-config.ts';
import { calm, mapStability, triggerFor, triggerOf } from '../../harness/suite/stability.ts';
import { createPool, defaultWorkers } from '../../harness/suite/workers/pool.ts';
import { durationText } from '../../reports/text.ts';
import type { Context } from '../context.ts';
import { type Chosen, findPattern, flawNamed, openProject, type Project } from '../lookup.ts';
import { flagsOf, overridesOf, settle } from '../options/options.ts';
import { refuseNemeses } from '../options/validate-options.ts';
import * as read from '../options/values.ts';
import { writeReportFiles } from '../output/reporting.ts';
import { overwrite } from '../output/screen.ts';
import { suiteOfOne } from '../running/suite-of-one.ts';

interface Flags {
  readonly flaw?: string;
  readonly seed?: string;
  readonly trigger?: string;
  readonly watch?: string;
  readonly config?: string;
  readonly [name: string]: unknown;
}

/** Of the run that is shown over time. */
const shownWatch = 30_000_000_000;

export async function stability(context: Context, what: string, flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config);
  const { settings } = settle({ ...flags, seed: undefined }, context.variables, { ...project.config });
  refuseNemeses(settings, project);
  const { chosen, flaw } = choose(project, what, flags.flaw);
  if (!chosen.pattern.worlds.includes('sim')) {
    throw new HarnessError({
      code: 'no-match',
      message: `\`${chosen.pattern.id}\` does not run in the simulator, and elsewhere a map would take an hour.`,
      hint: 'Try single triggers with `pitchpole run -w docker --nemesis overload`.',
    });
  }
  const seed = read.seed(flags.seed ?? '1', '--seed');
  const longest = read.duration(flags.trigger ?? '4s', '--trigger');
  const watched = read.duration(flags.watch ?? '10s', '--watch');
  const { nemesis: _, weather: __, rate: ___, duration: ____, ...overrides } = overridesOf(settings);
  const planned = scenarioOf(flaw, 'sim', overridesOf(settings));
  const trigger = triggerOf(planned);
  const twins: readonly VariantName[] = isControl(flaw)
    ? ['fixed']
    : settings.variant === 'both'
      ? ['flawed', 'fixed']
      : [settings.variant];
  const { workers = defaultWorkers() } = settings;
  const pool = createPool({ workers, registryUrl: project.url, registry: project.registry });
  const stop = (): void => void pool.close();
  context.signal.addEventListener('abort', stop);
  try {
    const map = await mapStability(pool, {
      base: { target: chosen.target.name, pattern: chosen.pattern.id, flaw: flaw.name, overrides },
      ...{ twins, seed, trigger, longest, watched, rate: planned.rate },
      progress: (done, of) => overwrite(context.stderr, `${done} of ${of} runs`),
    });
    overwrite(context.stderr, '');
    const shown = { ...overrides, rate: planned.rate };
    const report = await writeReport(context, project, { chosen, flaw, twins, seed, map, overrides: shown });
    const told = { pattern: chosen.pattern.id, flaw: flaw.name, seed, ...map, report };
    context.stdout.write(
      settings.json ? `${JSON.stringify(told, null, 2)}\n` : inWords(context, chosen, flaw, seed, map, report),
    );
    return 0;
  } catch (error) {
    if (context.signal.aborted) return exitCodes.interrupted;
    throw error;
  } finally {
    context.signal.removeEventListener('abort', stop);
    await pool.close();
  }
}

/** A pattern, or a target: then its flaw that an overload shows best. */
function choose(project: Project, what: string, name: string | undefined): { chosen: Chosen; flaw: Flaw } {
  const target = project.registry.targets[what];
  if (target === undefined) {
    const chosen = findPattern(project.registry, what);
    return { chosen, flaw: flawNamed(chosen, name) };
  }
  const all = target.patterns.flatMap((pattern) =>
    pattern.flaws.map((flaw) => ({ chosen: { target, pattern }, flaw })),
  );
  const collapses = ({ flaw }: (typeof all)[number]): boolean =>
    name === undefined ? flaw.expect.some((anomaly) => collapse.includes(anomaly)) : flaw.name === name;
  const found = all.find(collapses) ?? (name === undefined ? all[0] : undefined);
  if (found !== undefined) return found;
  throw new HarnessError({
    code: 'no-match',
    message: `\`${what}\` has no flaw${name === undefined ? '' : ` \`${name}\``} to map.`,
    hint: 'Give one of its patterns; `pitchpole list` has them.',
  });
}

const collapse: readonly string[] = ['metastable-failure', 'goodput-collapse'];

interface Shown {
  readonly chosen: Chosen;
  readonly flaw: Flaw;
  readonly twins: readonly VariantName[];
  readonly seed: number;
  readonly map: StabilityMap;
  readonly overrides: Overrides;
}

/** A page with the map, and one run of each variant with a trigger from the middle of it. */
async function writeReport(context: Context, project: Project, shown: Shown): Promise<string | undefined> {
  const { chosen, flaw, twins, seed, map, overrides } = shown;
  const store = createStore(resolve(context.folder, '.pitchpole/runs'), createRunId(seed, new Date()));
  const lasts = map.lengths[5] ?? 0;
  const changed: Overrides = {
    ...overrides,
    duration: calm + lasts + shownWatch,
    weather: [triggerFor(map.trigger, lasts)],
  };
  const runs: Partial<Record<VariantName, RunResult>> = {};
  for (const twin of twins) {
    const file = historyName(chosen.pattern, flaw, twin);
    const lines: string[] = [];
    const { interrupted: _, ...run } = await runOnce({
      ...circumstancesOf({ ...chosen, flaw }, twin, 'sim', changed),
      ...{ seed, registries: project.registry, sink: (line: string) => lines.push(line) },
    });
    store.saveHistory(file, lines);
    runs[twin] = { ...run, file };
  }
  const twin = twins[0] as VariantName;
  const suite = suiteOfOne({
    ...{ version: context.version, chosen, flaw, twin, run: runs[twin] as RunResult, id: store.id, interrupted: false },
    changes: flagsOf(changed),
    config: project.configFile,
    command: ['stability', chosen.pattern.id, '--flaw', flaw.name, '--seed', seedText(seed)],
  });
  const findings = suite.findings.map((finding) => ({
    ...finding,
    flaws: finding.flaws.map(
      (found): FlawFinding => ({ ...found, ...defined(runs), ...triedOf(runs), stability: map }),
    ),
  }));
  store.saveResult({ ...suite, findings });
  return (await writeReportFiles({ ...suite, findings }, store.folder, { reporter: ['html'], json: false })).at(0);
}

const triedOf = ({ flawed, fixed }: Partial<Record<VariantName, RunResult>>) => ({
  flawedTried: flawed === undefined ? 0 : 1,
  fixedTried: fixed === undefined ? 0 : 1,
  fixedConvicted: fixed?.valid === 'invalid' ? [fixed.seed] : [],
});

const glyphs: Readonly<Record<StabilityField['outcome'], string>> = { back: '✓', away: '✕', overloaded: '–' };

function inWords(
  { stdout }: Context,
  { pattern }: Chosen,
  flaw: Flaw,
  seed: number,
  map: StabilityMap,
  report: string | undefined,
): string {
  const chalk = new Chalk({ level: stdout.colors });
  const options = Object.entries(map.trigger.options).map(([name, value]) => `${name} ${String(value)}`);
  const lines = [
    `${chalk.bold(pattern.id)} · ${flaw.name} · seed ${seedText(seed)} · trigger: ${[map.trigger.nemesis, ...options].join(', ')}`,
    ...(['flawed', 'fixed'] as const).flatMap((twin) => gridOf(twin, map, chalk)),
    '',
    `${glyphs.back} goodput came back   ${glyphs.away} still away ${durationText(map.watched)} after the trigger   ${glyphs.overloaded} too much without any trigger`,
    ...(report === undefined ? [] : [`report  ${report}`]),
  ];
  return `${lines.join('\n')}\n`;
}

function gridOf(twin: VariantName, { fields, rates, lengths }: StabilityMap, chalk: ChalkInstance): string[] {
  const rows = fields[twin];
  if (rows === undefined) return [];
  const tints = { back: chalk.green, away: chalk.red, overloaded: chalk.dim };
  const width = 7;
  const away = rows.flat().filter(({ outcome }) => outcome === 'away').length;
  const cell = ({ outcome }: StabilityField): string => ' '.repeat(width - 1) + tints[outcome](glyphs[outcome]);
  return [
    '',
    `${twin} variant: goodput stays away in ${away} of ${rows.flat().length} fields`,
    '   trigger',
    ...rows
      .map((row, place) => `${`${(lengths[place] ?? 0) / 1e9} s`.padStart(10)}${row.map(cell).join('')}`)
      .toReversed(),
    `${' '.repeat(10)}${rates.map((rate) => formatCount(rate).padStart(width)).join('')}  calls a second`,
  ];
}
