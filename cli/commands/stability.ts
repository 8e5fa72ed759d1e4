/**
 * `pitchpole stability`: finds metastable failures by sweeping the load and the duration of a trigger, and checking whether
 * goodput recovers by itself. Both variants are mapped, and the report shows one run of each over time.
 */

import { Chalk, type ChalkInstance } from 'chalk';
import type { Context } from '../../controller/context.ts';
import { findPattern, openProject, type Project, type SelectedPattern, testNamed } from '../../controller/lookup.ts';
import { flagsOf, overridesOf, resolveSettings, type Settings } from '../../controller/options/options.ts';
import { refuseNemeses } from '../../controller/options/validate-options.ts';
import * as read from '../../controller/options/values.ts';
import { publish, type Request } from '../../controller/results/publish.ts';
import { overwrite } from '../../controller/screen.ts';
import { createPool, defaultWorkers } from '../../controller/suite/workers/pool.ts';
import { formatCount } from '../../harness/core/measure/format.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import { fileLabelOf } from '../../harness/core/test/test.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { historyName } from '../../harness/histories/store.ts';
import { storedRun } from '../../harness/loop/stored-run.ts';
import { namesOf } from '../../harness/run/registry.ts';
import { runOnce } from '../../harness/run/run.ts';
import { type Overrides, runConfigOf, scenarioOf } from '../../harness/run/run-config.ts';
import { durationText } from '../../reports/text.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { findingOfRuns } from '../../targets/catalogue/single-runs.ts';
import { mapStability, triggerFor, triggerOf, warmUp } from '../../targets/catalogue/stability/measure.ts';
import type { StabilityField, StabilityMap } from '../../targets/catalogue/stability/model.ts';
import {
  inVariant,
  type Test,
  testOf,
  type VariantName,
  variantLabel,
  variantOf,
  variantsOf,
} from '../../targets/catalogue/tests.ts';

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
  const { chosen, test } = choose(project, what, flags.flaw);
  if (!chosen.pattern.worlds.includes('sim') || isSystem(chosen.target)) {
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
  const planned = scenarioOf(test, 'sim', overridesOf(settings));
  const trigger = triggerOf(planned);
  const variants = variantsOf(test, settings.variant).map(variantOf);
  const { workers = defaultWorkers() } = settings;
  const pool = createPool({ workers, registryUrl: project.url, registry: project.registry });
  const stop = (): void => void pool.close();
  context.signal.addEventListener('abort', stop);
  try {
    const map = await mapStability(pool, {
      bases: variants.map((variant) => ({ ...namesOf({ ...chosen, test: inVariant(test, variant) }), overrides })),
      seed,
      trigger,
      longest,
      watched,
      rate: planned.rate,
      progress: (done, of) => overwrite(context.stderr, `${done} of ${of} runs`),
    });
    overwrite(context.stderr, '');
    const shown = { ...overrides, rate: planned.rate };
    const report = await writeReport(context, project, {
      chosen,
      test,
      settings,
      variants,
      seed,
      map,
      overrides: shown,
    });
    const json = { pattern: chosen.pattern.id, flaw: test.name, seed, ...map, report };
    context.stdout.write(
      settings.json ? `${JSON.stringify(json, null, 2)}\n` : stabilityText(context, chosen, test, seed, map, report),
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
function choose(project: Project, what: string, name: string | undefined): { chosen: SelectedPattern; test: Test } {
  const target = project.registry.targets[what];
  if (target === undefined) {
    const chosen = findPattern(project.registry, what);
    return { chosen, test: testNamed(chosen, name) };
  }
  const all = target.patterns.flatMap((pattern) =>
    (pattern.flaws ?? []).map((flaw) => ({ chosen: { target, pattern }, flaw })),
  );
  const collapses = ({ flaw }: (typeof all)[number]): boolean =>
    name === undefined ? flaw.expect.some((anomaly) => collapseAnomalies.includes(anomaly)) : flaw.name === name;
  const found = all.find(collapses) ?? (name === undefined ? all[0] : undefined);
  if (found !== undefined) return { chosen: found.chosen, test: testOf(found.flaw) };
  throw new HarnessError({
    code: 'no-match',
    message: `\`${what}\` has no flaw${name === undefined ? '' : ` \`${name}\``} to map.`,
    hint: 'Name one of its patterns; see `pitchpole list`.',
  });
}

const collapseAnomalies: readonly string[] = ['metastable-failure', 'goodput-collapse'];

interface ReportOptions {
  readonly chosen: SelectedPattern;
  readonly test: Test;
  readonly settings: Settings;
  readonly variants: readonly VariantName[];
  readonly seed: number;
  readonly map: StabilityMap;
  readonly overrides: Overrides;
}

/** Writes a report with the map, and one run of each variant with a trigger of medium length. */
async function writeReport(context: Context, project: Project, shown: ReportOptions): Promise<string | undefined> {
  const { chosen, test, settings, variants, seed, map, overrides } = shown;
  const lasts = map.lengths[5] ?? 0;
  const changed: Overrides = {
    ...overrides,
    duration: warmUp + lasts + shownWatch,
    faultPlan: [triggerFor(map.trigger, lasts)],
  };
  const request: Request = {
    purpose: 'follow-up',
    project,
    settings,
    world: 'sim',
    baseSeed: seed,
    seeds: 1,
    patterns: [chosen.pattern.id],
    command: ['stability', chosen.pattern.id, '--flaw', test.name, '--seed', seedText(seed)],
    replay: () => ({ flags: flagsOf(changed) }),
  };
  const { paths } = await publish(context, request, async ({ store }) => {
    const runs: Partial<Record<VariantName, RunResult>> = {};
    for (const variant of variants) {
      const config = runConfigOf({ ...chosen, test: inVariant(test, variant) }, 'sim', changed);
      runs[variant] = await storedRun(store, historyName(chosen.pattern, test, fileLabelOf(config.test)), ({ sink }) =>
        runOnce({ ...config, seed, registries: project.registry, sink }),
      );
    }
    return { findings: [findingOfRuns({ ...chosen, test, runs, stability: map })] };
  });
  return paths.at(0);
}

const glyphs: Readonly<Record<StabilityField['outcome'], string>> = { back: '✓', away: '✕', overloaded: '–' };

function stabilityText(
  { stdout }: Context,
  { pattern }: SelectedPattern,
  test: Test,
  seed: number,
  map: StabilityMap,
  report: string | undefined,
): string {
  const chalk = new Chalk({ level: stdout.colors });
  const options = Object.entries(map.trigger.options).map(([name, value]) => `${name} ${String(value)}`);
  const lines = [
    `${chalk.bold(pattern.id)} · ${test.name} · seed ${seedText(seed)} · trigger: ${[map.trigger.nemesis, ...options].join(', ')}`,
    ...(['buggy', 'fixed'] as const).flatMap((variant) => gridOf(test, variant, map, chalk)),
    '',
    `${glyphs.back} goodput recovered   ${glyphs.away} not recovered ${durationText(map.watched)} after the trigger   ${glyphs.overloaded} overloaded even without the trigger`,
    ...(report === undefined ? [] : [`report  ${report}`]),
  ];
  return `${lines.join('\n')}\n`;
}

function gridOf(
  test: Test,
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
    `${variantLabel(inVariant(test, variant)) ?? test.name}: goodput did not recover in ${away} of ${rows.flat().length} cells`,
    '   trigger',
    ...rows
      .map((row, index) => `${`${(lengths[index] ?? 0) / 1e9} s`.padStart(10)}${row.map(cell).join('')}`)
      .toReversed(),
    `${' '.repeat(10)}${rates.map((rate) => formatCount(rate).padStart(width)).join('')}  calls per second`,
  ];
}
