/**
 * `pitchpole crash`: simulates power loss at each disk operation of a run, one run per crash point, and reports the points
 * that fail. With `--flip-bits` it flips a written bit instead.
 *
 * The scenario's own faults are left out, because they would fail the buggy variant by themselves. `--fault-plan` adds faults.
 *
 * For a service, the crash points are the calls between its containers (`cli/crash/`).
 */

import { Chalk, type ChalkInstance } from 'chalk';
import type { Context } from '../../controller/context.ts';
import { findPattern, openProject, type Project, type SelectedPattern, testNamed } from '../../controller/lookup.ts';
import { flagsOf, overridesOf, pointSettings, resolveSettings } from '../../controller/options/options.ts';
import { refuseNemeses, refuseWorkload } from '../../controller/options/validate-options.ts';
import * as read from '../../controller/options/values.ts';
import { provenanceOf } from '../../controller/results/provenance.ts';
import { overwrite } from '../../controller/screen.ts';
import { createPool, defaultWorkers } from '../../controller/suite/workers/pool.ts';
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { namesOf } from '../../harness/run/registry.ts';
import { runOnce, type WorldFactory } from '../../harness/run/run.ts';
import { type Overrides, runConfigOf } from '../../harness/run/run-config.ts';
import { applicationIn } from '../../harness/service/actions/workload.ts';
import { seedReplay } from '../../reports/replay-command.ts';
import { paceText } from '../../reports/terminal/terminal.ts';
import { selectionOf } from '../../reports/text.ts';
import {
  crashPointsOf,
  type DiskPoint,
  evenly,
  kindOf,
  type TriedPoint,
  tryPoints,
} from '../../targets/catalogue/disk-points/crash-points.ts';
import { flipMoments, flipPointsOf } from '../../targets/catalogue/disk-points/flip-points.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import type { Pool } from '../../targets/catalogue/tasks.ts';
import {
  inVariant,
  isPaired,
  type Test,
  type VariantName,
  variantLabel,
  variantOf,
  variantsOf,
} from '../../targets/catalogue/tests.ts';

interface Flags {
  readonly flaw?: string;
  readonly seed?: string;
  readonly variant?: string;
  readonly points?: string;
  readonly point?: readonly string[];
  readonly alone?: boolean;
  readonly flipBits?: boolean;
  readonly config?: string;
  readonly [name: string]: unknown;
}

/** The default of `--points`, per variant. */
const defaultPoints = 500;

interface Plan {
  readonly chosen: SelectedPattern;
  readonly test: Test;
  readonly seed: number;
  readonly overrides: Overrides;
  readonly alone: boolean;
  readonly flipsBits: boolean;
  readonly most: number;
  /** What the replay commands need. */
  readonly origin: Pick<Finding, 'config' | 'folder' | 'provenance'>;
}

export async function crash(context: Context, id: string, flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config, [id]);
  const services = (project.config.targets ?? []).filter(({ kind }) => kind === 'system').map(({ name }) => name);
  if (services.length > 0 && !/[/.]/.test(id) && !Object.hasOwn(project.registry.targets, id)) {
    const hint = read.suggestion(id, services, `Choose from ${services.join(', ')}.`);
    throw new HarnessError({ code: 'no-match', message: `There is no service \`${id}\`.`, hint });
  }
  const service = services.includes(id) ? project.registry.targets[id] : undefined;
  if (service !== undefined) {
    refuseFlags(flags, patternFlags, 'a pattern in the simulator');
    return (await import('../crash/service.ts')).crashService(context, project, service, flags);
  }
  const { settings } = resolveSettings({ ...flags, seed: undefined }, context.variables, { ...project.config });
  const chosen = findPattern(project.registry, id);
  const test = testNamed(chosen, flags.flaw);
  if (!chosen.pattern.worlds.includes('sim') || isSystem(chosen.target)) {
    throw new HarnessError({
      code: 'no-match',
      message: `\`${id}\` does not run as a mechanism in the simulator, which a power cut at each disk operation requires.`,
      hint: `Test power loss in Docker with \`pitchpole run ${id} -w docker --nemesis power\`.${
        chosen.target.workloads?.some(applicationIn)
          ? ` To try a fault at each call, run \`pitchpole crash ${chosen.target.name}\`.`
          : ''
      }`,
    });
  }
  refuseFlags(flags, serviceFlags, 'a service');
  refuseNemeses(settings, project);
  refuseWorkload(settings, [chosen], project);
  const plan: Plan = {
    origin: defined({
      config: project.configFile,
      folder: context.folder,
      provenance: provenanceOf(chosen.target.name, project),
    }),
    chosen,
    test,
    alone: flags.alone === true,
    flipsBits: flags.flipBits === true,
    overrides: { ...overridesOf(settings), faultPlan: settings.faultPlan ?? [] },
    seed: read.seed(flags.seed ?? '1', '--seed'),
    most: read.wholeNumber(1, 10_000_000)(flags.points ?? String(defaultPoints), '--points'),
  };
  const { workers = defaultWorkers() } = settings;
  const variants = variantsOf(test, settings.variant).map(variantOf).toReversed();
  const pool = createPool({ workers, registryUrl: project.url, registry: project.registry });
  // Simulated runs hold no real resources, so an interruption can stop them immediately.
  const stop = (): void => void pool.close();
  context.signal.addEventListener('abort', stop);
  try {
    const results: VariantResult[] = [];
    for (const variant of variants) {
      if (!context.signal.aborted) results.push(await crashVariant(context, project, pool, plan, variant));
    }
    const summaries = results.map((result) => summaryOf(plan, result));
    const json = { pattern: id, flaw: test.name, seed: plan.seed, alone: plan.alone, variants: summaries };
    context.stdout.write(settings.json ? `${JSON.stringify(json, null, 2)}\n` : crashText(context, plan, summaries));
    if (context.signal.aborted) return exitCodes.interrupted;
    return summaries.some(({ variant, failed }) => variant === 'fixed' && failed > 0) ? 1 : 0;
  } finally {
    context.signal.removeEventListener('abort', stop);
    await pool.close();
  }
}

const serviceFlags = [
  ...pointSettings.filter((name) => name !== 'points'),
  ...['world', 'image', 'build', 'shard', 'reporter', 'out', 'results', 'keep'],
];
const patternFlags = [
  ...['flaw', 'alone', 'flipBits', 'variant', 'nodes', 'nodeCount', 'duration', 'timeLimit', 'rate'],
  ...['concurrency', 'workload', 'faultPlan', 'workers'],
];

function refuseFlags(flags: Flags, names: readonly string[], subject: string): void {
  const name = names.find((candidate) => flags[candidate] !== undefined);
  if (name === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)} only applies to ${subject}.`,
    hint: 'Remove it.',
  });
}

interface VariantResult {
  readonly variant: VariantName;
  /** The number of crash points, or of bytes written for `--flip-bits`. */
  readonly points: number;
  readonly tried: readonly TriedPoint[];
}

async function crashVariant(
  context: Context,
  { registry }: Project,
  pool: Pool,
  plan: Plan,
  variant: VariantName,
): Promise<VariantResult> {
  const { chosen, seed, overrides } = plan;
  const test = inVariant(plan.test, variant);
  const config = runConfigOf({ ...chosen, test }, 'sim', overrides);
  const { points, chosenPoints } = await pointsOf(plan, config.scenario.duration, (createWorld) =>
    runOnce({ ...config, seed, registries: registry, createWorld }),
  );
  const startedAt = performance.now();
  let printedAt = startedAt;
  const tried = await tryPoints(pool, chosenPoints, {
    seed,
    signal: context.signal,
    base: { ...namesOf({ ...chosen, test }), overrides },
    progress(done) {
      const now = performance.now();
      const all = { done, planned: chosenPoints.length, before: 0 };
      const text = ` … ${variantLabel(test) ?? test.name}${paceText({ all }, now - startedAt)}`;
      overwrite(context.stderr, text);
      if (!context.stderr.live && now - printedAt > logIntervalMs) {
        printedAt = now;
        context.stderr.write(`${text}\n`);
      }
    },
  });
  overwrite(context.stderr, '');
  return { variant, points, tried };
}

async function pointsOf(
  { alone, flipsBits, most }: Plan,
  duration: number,
  run: (createWorld: WorldFactory) => Promise<unknown>,
): Promise<{ readonly points: number; readonly chosenPoints: readonly DiskPoint[] }> {
  if (flipsBits) {
    const { bytes, chosen } = await flipPointsOf(run, { duration, most });
    return { points: bytes, chosenPoints: chosen };
  }
  const points = await crashPointsOf(run, { duration, alone });
  return { points: points.length, chosenPoints: evenly(points, most) };
}

/** How often progress is printed if stderr is not a terminal. */
const logIntervalMs = 15_000;

const moments = ['before', 'midway', 'after', ...Object.keys(flipMoments)];

/** The result of one variant. */
function summaryOf({ chosen, test, seed, overrides, origin }: Plan, { variant, points, tried }: VariantResult) {
  const replay = ({ fault }: DiskPoint): string => {
    const flags = flagsOf({ ...overrides, faultPlan: [...(overrides.faultPlan ?? []), fault] });
    return seedReplay({ ...origin, world: 'sim', flags }, selectionOf(chosen.pattern, inVariant(test, variant)), seed);
  };
  const failed = tried.filter(({ valid }) => valid === 'invalid');
  const unknown = tried.filter(({ valid }) => valid === 'unknown');
  const groups = [...new Set(failed.map(({ point }) => kindOf(point)))].sort().map((operation) => {
    const among = (all: readonly TriedPoint[]) => all.filter(({ point }) => kindOf(point) === operation);
    const [first] = among(failed) as [TriedPoint];
    return {
      operation,
      failed: among(failed).length,
      tried: among(tried).length,
      moments: moments.filter((moment) => among(failed).some(({ point }) => point.moment === moment)),
      anomalies: [...new Set(among(failed).flatMap(({ anomalies }) => anomalies))].sort(),
      first: { node: first.point.node, at: first.point.at, moment: first.point.moment, replay: replay(first.point) },
    };
  });
  return {
    variant,
    points,
    tried: tried.length,
    failed: failed.length,
    groups,
    unknown: unknown.length,
    ...(unknown[0] === undefined ? {} : { because: unknown[0].because, replay: replay(unknown[0].point) }),
  };
}

type Summary = ReturnType<typeof summaryOf>;

function crashText({ stdout }: Context, plan: Plan, all: readonly Summary[]): string {
  const { chosen, test, seed, alone, flipsBits } = plan;
  const chalk = new Chalk({ level: stdout.colors });
  const method = flipsBits
    ? 'flips one bit of the data that a node has written'
    : alone
      ? 'cuts the power of the node that is using its disk'
      : 'cuts the power of all nodes at once';
  return [
    `${chosen.pattern.id} · ${test.name} · seed ${seedText(seed)} · ${method}`,
    ...all.flatMap((summary) => ['', ...linesOf(summary, plan, chalk)]),
    '',
  ].join('\n');
}

function linesOf(summary: Summary, { test, flipsBits }: Plan, chalk: ChalkInstance) {
  const { variant, tried, failed, unknown, groups, because, replay } = summary;
  const amount = amountOf(summary, flipsBits);
  const mark = failed > 0 ? chalk.red('✕') : unknown > 0 || tried === 0 ? chalk.yellow('?') : chalk.green('✓');
  const verdict = failed > 0 ? chalk.red(`${formatCount(failed)} failed`) : 'none failed';
  const name = !isPaired(test) ? '' : `${variant}  `;
  return [
    ` ${mark} ${name}${amount}${tried === 0 ? '' : `: ${verdict}`}`,
    ...groups.flatMap((group) => [
      `   ${chalk.bold(group.operation)}: ${formatCount(group.failed)} of ${formatCount(group.tried)} (${group.moments.join(', ')}): ${group.anomalies.join(', ')}`,
      `     ${chalk.dim(group.first.replay)}`,
    ]),
    ...(unknown === 0
      ? []
      : [`   ${chalk.yellow(`${formatCount(unknown)} inconclusive`)}: ${because}`, `     ${chalk.dim(replay)}`]),
  ];
}

function amountOf({ points, tried }: Summary, flipsBits: boolean): string {
  if (points === 0) return 'the nodes never write to disk';
  if (flipsBits) return `${counted(points, 'byte')} written, ${formatCount(tried)} bit flips tried`;
  const isAll = tried === points;
  return `${counted(points, 'crash point')}, ${isAll ? 'all' : `${formatCount(tried)} of them`} tried${isAll ? '' : ', evenly spaced'}`;
}
