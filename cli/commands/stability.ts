/**
 * `pitchpole stability`: finds metastable failures by sweeping the load and the duration of a trigger, and checking whether
 * goodput recovers by itself. Both variants are mapped, and the report shows one run of each over time.
 */

import { resolve } from 'node:path';
import { Chalk, type ChalkInstance } from 'chalk';
import type { Context } from '../../controller/context.ts';
import { findPattern, flawNamed, openProject, type Project, type SelectedPattern } from '../../controller/lookup.ts';
import { flagsOf, overridesOf, resolveSettings } from '../../controller/options/options.ts';
import { refuseNemeses } from '../../controller/options/validate-options.ts';
import * as read from '../../controller/options/values.ts';
import { writeReportFiles } from '../../controller/results/reporting.ts';
import { suiteOfOne } from '../../controller/results/suite-of-one.ts';
import { overwrite } from '../../controller/screen.ts';
import { formatCount } from '../../harness/core/measure/format.ts';
import type { RunResult } from '../../harness/core/model/finding.ts';
import type { StabilityField, StabilityMap } from '../../harness/core/model/stability.ts';
import type { Flaw } from '../../harness/core/model/target.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { createRunId, createStore, historyName } from '../../harness/histories/store.ts';
import { runOnce } from '../../harness/run/run.ts';
import {
  type Overrides,
  runConfigOf,
  scenarioOf,
  storedOverrides,
  type VariantName,
  variantLabel,
  variantsOf,
} from '../../harness/run/run-config.ts';
import { mapStability, triggerFor, triggerOf, warmUp } from '../../harness/suite/stability.ts';
import { createPool, defaultWorkers } from '../../harness/suite/workers/pool.ts';
import { durationText } from '../../reports/text.ts';

interface Flags {
  readonly flaw?: string;
  readonly seed?: string;
  readonly trigger?: string;
  readonly watch?: string;
  readonly config?: string;
  readonly [name: string]: unknown;
}

/** How long the run in the report continues after the trigger. */
const shownWatch = 30_000_000_000;

export async function stability(context: Context, what: string, flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config, [what]);
  const { settings } = resolveSettings({ ...flags, seed: undefined }, context.variables, { ...project.config });
  refuseNemeses(settings, project);
  const { chosen, flaw } = choose(project, what, flags.flaw);
  if (!chosen.pattern.worlds.includes('sim') || chosen.target.system !== undefined) {
    throw new HarnessError({
      code: 'no-match',
      message: `\`${chosen.pattern.id}\` does not run as a mechanism in the simulator, which a stability map requires.`,
      hint: 'Try single triggers with `pitchpole run -w docker --nemesis overload`.',
    });
  }
  const seed = read.seed(flags.seed ?? '1', '--seed');
  const longest = read.duration(flags.trigger ?? '4s', '--trigger');
  const watched = read.duration(flags.watch ?? '10s', '--watch');
  // The map sets the faults, the rate and the duration of each run.
  const overrides = overridesOf({
    ...settings,
    nemesis: undefined,
    faultPlan: undefined,
    rate: undefined,
    duration: undefined,
  });
  const planned = scenarioOf(flaw, 'sim', overridesOf(settings));
  const trigger = triggerOf(planned);
  const variants = variantsOf(flaw, settings.variant);
  const { workers = defaultWorkers() } = settings;
  const pool = createPool({ workers, registryUrl: project.url, registry: project.registry });
  const stop = (): void => void pool.close();
  context.signal.addEventListener('abort', stop);
  try {
    const map = await mapStability(pool, {
      base: { target: chosen.target.name, pattern: chosen.pattern.id, flaw: flaw.name, overrides },
      variants,
      seed,
      trigger,
      longest,
      watched,
      rate: planned.rate,
      progress: (done, of) => overwrite(context.stderr, `${done} of ${of} runs`),
    });
    overwrite(context.stderr, '');
    const shown = { ...overrides, rate: planned.rate };
    const report = await writeReport(context, project, { chosen, flaw, variants, seed, map, overrides: shown });
    const json = { pattern: chosen.pattern.id, flaw: flaw.name, seed, ...map, report };
    context.stdout.write(
      settings.json ? `${JSON.stringify(json, null, 2)}\n` : stabilityText(context, chosen, flaw, seed, map, report),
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

/** Resolves a pattern or a target. For a target, prefers a flaw that causes a collapse under overload. */
function choose(project: Project, what: string, name: string | undefined): { chosen: SelectedPattern; flaw: Flaw } {
  const target = project.registry.targets[what];
  if (target === undefined) {
    const chosen = findPattern(project.registry, what);
    return { chosen, flaw: flawNamed(chosen, name) };
  }
  const all = target.patterns.flatMap((pattern) =>
    pattern.flaws.map((flaw) => ({ chosen: { target, pattern }, flaw })),
  );
  const collapses = ({ flaw }: (typeof all)[number]): boolean =>
    name === undefined ? flaw.expect.some((anomaly) => collapseAnomalies.includes(anomaly)) : flaw.name === name;
  const found = all.find(collapses) ?? (name === undefined ? all[0] : undefined);
  if (found !== undefined) return found;
  throw new HarnessError({
    code: 'no-match',
    message: `\`${what}\` has no flaw${name === undefined ? '' : ` \`${name}\``} to map.`,
    hint: 'Name one of its patterns; see `pitchpole list`.',
  });
}

const collapseAnomalies: readonly string[] = ['metastable-failure', 'goodput-collapse'];

interface ReportOptions {
  readonly chosen: SelectedPattern;
  readonly flaw: Flaw;
  readonly variants: readonly VariantName[];
  readonly seed: number;
  readonly map: StabilityMap;
  readonly overrides: Overrides;
}

/** Writes a report with the map, and one run of each variant with a trigger of medium length. */
async function writeReport(context: Context, project: Project, shown: ReportOptions): Promise<string | undefined> {
  const { chosen, flaw, variants, seed, map, overrides } = shown;
  const store = createStore(resolve(context.folder, '.pitchpole/runs'), createRunId(seed, new Date()));
  const lasts = map.lengths[5] ?? 0;
  const changed: Overrides = {
    ...overrides,
    duration: warmUp + lasts + shownWatch,
    faultPlan: [triggerFor(map.trigger, lasts)],
  };
  const runs: Partial<Record<VariantName, RunResult>> = {};
  for (const variant of variants) {
    const file = historyName(chosen.pattern, flaw, variant);
    const lines: string[] = [];
    const { interrupted: _, ...run } = await runOnce({
      ...runConfigOf({ ...chosen, flaw }, variant, 'sim', changed),
      seed,
      registries: project.registry,
      sink: (line: string) => lines.push(line),
    });
    store.saveHistory(file, lines);
    runs[variant] = { ...run, file };
  }
  const suite = suiteOfOne({
    id: store.id,
    version: context.version,
    ...chosen,
    flaw,
    runs,
    stability: map,
    interrupted: false,
    flags: flagsOf(storedOverrides(changed)),
    config: project.configFile,
    folder: context.folder,
    command: ['stability', chosen.pattern.id, '--flaw', flaw.name, '--seed', seedText(seed)],
  });
  store.saveResult(suite);
  return (await writeReportFiles(suite, store.folder, { reporter: ['html'], json: false })).at(0);
}

const glyphs: Readonly<Record<StabilityField['outcome'], string>> = { back: '✓', away: '✕', overloaded: '–' };

function stabilityText(
  { stdout }: Context,
  { pattern }: SelectedPattern,
  flaw: Flaw,
  seed: number,
  map: StabilityMap,
  report: string | undefined,
): string {
  const chalk = new Chalk({ level: stdout.colors });
  const options = Object.entries(map.trigger.options).map(([name, value]) => `${name} ${String(value)}`);
  const lines = [
    `${chalk.bold(pattern.id)} · ${flaw.name} · seed ${seedText(seed)} · trigger: ${[map.trigger.nemesis, ...options].join(', ')}`,
    ...(['flawed', 'fixed'] as const).flatMap((variant) => gridOf(flaw, variant, map, chalk)),
    '',
    `${glyphs.back} goodput recovered   ${glyphs.away} not recovered ${durationText(map.watched)} after the trigger   ${glyphs.overloaded} overloaded even without the trigger`,
    ...(report === undefined ? [] : [`report  ${report}`]),
  ];
  return `${lines.join('\n')}\n`;
}

function gridOf(
  flaw: Flaw,
  variant: VariantName,
  { fields, rates, lengths }: StabilityMap,
  chalk: ChalkInstance,
): string[] {
  const rows = fields[variant];
  if (rows === undefined) return [];
  const colors = { back: chalk.green, away: chalk.red, overloaded: chalk.dim };
  const width = 7;
  const away = rows.flat().filter(({ outcome }) => outcome === 'away').length;
  const cell = ({ outcome }: StabilityField): string => ' '.repeat(width - 1) + colors[outcome](glyphs[outcome]);
  return [
    '',
    `${variantLabel(flaw, variant) ?? flaw.name}: goodput did not recover in ${away} of ${rows.flat().length} cells`,
    '   trigger',
    ...rows
      .map((row, index) => `${`${(lengths[index] ?? 0) / 1e9} s`.padStart(10)}${row.map(cell).join('')}`)
      .toReversed(),
    `${' '.repeat(10)}${rates.map((rate) => formatCount(rate).padStart(width)).join('')}  calls per second`,
  ];
}
