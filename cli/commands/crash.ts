/**
 * `pitchpole crash`: the power fails at every operation of the disks in a run, each time in a run of its own, and what of it
 * the target does not survive is told by operation. With `--flip-bits` a bit of what was written flips in place of that.
 *
 * The scenario's own faults are left out. They would convict the flawed variant by themselves; who wants more
 * than the crash says so with `--fault-plan`.
 */

import { Chalk, type ChalkInstance } from 'chalk';
import { formatCount } from '../../harness/core/measure/format.ts';
import type { Flaw } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { runOnce, type WorldFactory } from '../../harness/run/run.ts';
import { circumstancesOf, isControl, type Overrides, type VariantName } from '../../harness/run/run-config.ts';
import {
  crashPointsOf,
  type DiskPoint,
  evenly,
  kindOf,
  type TriedPoint,
  tryPoints,
} from '../../harness/suite/crash/crash-points.ts';
import { flipMoments, flipPointsOf } from '../../harness/suite/crash/flip-points.ts';
import { createPool, defaultWorkers, type Pool } from '../../harness/suite/workers/pool.ts';
import { paceText } from '../../reports/terminal.ts';
import { plural, replayCommand, selectionOf } from '../../reports/text.ts';
import type { Context } from '../context.ts';
import { type Chosen, findPattern, flawNamed, openProject, type Project } from '../lookup.ts';
import { flagsOf, overridesOf, settle } from '../options/options.ts';
import * as read from '../options/values.ts';
import { overwrite } from '../output/screen.ts';

interface Flags {
  readonly flaw?: string;
  readonly seed?: string;
  readonly variant?: string;
  readonly points?: string;
  readonly alone?: boolean;
  readonly flipBits?: boolean;
  readonly config?: string;
  readonly [name: string]: unknown;
}

/** How many points of each variant are tried where nothing is said. */
const usual = 500;

interface Plan {
  readonly chosen: Chosen;
  readonly flaw: Flaw;
  readonly seed: number;
  readonly overrides: Overrides;
  readonly alone: boolean;
  readonly flipsBits: boolean;
  readonly most: number;
  readonly config: string | undefined;
}

export async function crash(context: Context, id: string, flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config);
  const { settings } = settle({ ...flags, seed: undefined }, context.variables, { ...project.config });
  const chosen = findPattern(project.registry, id);
  const flaw = flawNamed(chosen, flags.flaw);
  if (!chosen.pattern.worlds.includes('sim')) {
    throw new HarnessError({
      code: 'no-match',
      message: `\`${id}\` does not run in the simulator, and only there each operation of a disk is seen.`,
      hint: `Cut its power on containers with \`pitchpole run ${id} -w docker --nemesis power\`.`,
    });
  }
  const plan: Plan = {
    config: project.configFile,
    ...{ chosen, flaw, alone: flags.alone === true, flipsBits: flags.flipBits === true },
    ...{ overrides: { weather: [], ...overridesOf(settings) } },
    seed: read.seed(flags.seed ?? '1', '--seed'),
    most: read.wholeNumber(1, 10_000_000)(flags.points ?? String(usual), '--points'),
  };
  const { variant, workers = defaultWorkers() } = settings;
  const twins = isControl(flaw)
    ? (['fixed'] as const)
    : variant === 'both'
      ? (['fixed', 'flawed'] as const)
      : [variant];
  const pool = createPool({ workers, registryUrl: project.url, registry: project.registry });
  // Nothing real is at stake in the simulator: runs may be stopped where they are.
  const stop = (): void => void pool.close();
  context.signal.addEventListener('abort', stop);
  try {
    const survivals: Survival[] = [];
    for (const twin of twins) {
      if (!context.signal.aborted) survivals.push(await crashVariant(context, project, pool, plan, twin));
    }
    const told = survivals.map((survival) => toldOf(plan, survival));
    const answer = { pattern: id, flaw: flaw.name, seed: plan.seed, alone: plan.alone, twins: told };
    context.stdout.write(settings.json ? `${JSON.stringify(answer, null, 2)}\n` : inWords(context, plan, told));
    if (context.signal.aborted) return exitCodes.interrupted;
    return told.some(({ twin, convicted }) => twin === 'fixed' && convicted > 0) ? 1 : 0;
  } finally {
    context.signal.removeEventListener('abort', stop);
    await pool.close();
  }
}

interface Survival {
  readonly twin: VariantName;
  /** How many there are; of flipped bits: how many bytes were written. */
  readonly points: number;
  readonly tried: readonly TriedPoint[];
}

async function crashVariant(
  context: Context,
  { registry }: Project,
  pool: Pool,
  plan: Plan,
  twin: VariantName,
): Promise<Survival> {
  const { chosen, flaw, seed, overrides } = plan;
  const { target, pattern } = chosen;
  const circumstances = circumstancesOf({ ...chosen, flaw }, twin, 'sim', overrides);
  const { points, chosenPoints } = await pointsOf(plan, circumstances.scenario.duration, (createWorld) =>
    runOnce({ ...circumstances, seed, registries: registry, createWorld }),
  );
  const began = performance.now();
  let toldAt = began;
  const tried = await tryPoints(pool, chosenPoints, {
    ...{ twin, seed, signal: context.signal },
    base: { target: target.name, pattern: pattern.id, flaw: flaw.name, overrides },
    progress(done) {
      const now = performance.now();
      const all = { done, planned: chosenPoints.length, before: 0 };
      const text = ` … ${twin} variant${paceText({ all }, now - began)}`;
      overwrite(context.stderr, text);
      if (!context.stderr.live && now - toldAt > quiet) {
        toldAt = now;
        context.stderr.write(`${text}\n`);
      }
    },
  });
  overwrite(context.stderr, '');
  return { twin, points, tried };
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

/** Where nobody looks on, a line now and then will do; in milliseconds. */
const quiet = 15_000;

const moments = ['before', 'midway', 'after', ...Object.keys(flipMoments)];

function toldOf({ chosen, flaw, seed, overrides, config }: Plan, { twin, points, tried }: Survival) {
  const replay = ({ fault }: DiskPoint): string =>
    replayCommand({
      ...selectionOf(chosen.pattern, flaw, twin),
      seed,
      world: 'sim',
      ...defined({ config }),
      flags: flagsOf({ ...overrides, weather: [...(overrides.weather ?? []), fault] }),
    });
  const guilty = tried.filter(({ valid }) => valid === 'invalid');
  const unknown = tried.filter(({ valid }) => valid === 'unknown');
  const groups = [...new Set(guilty.map(({ point }) => kindOf(point)))].sort().map((operation) => {
    const among = (all: readonly TriedPoint[]) => all.filter(({ point }) => kindOf(point) === operation);
    const [first] = among(guilty) as [TriedPoint];
    return {
      operation,
      convicted: among(guilty).length,
      tried: among(tried).length,
      moments: moments.filter((moment) => among(guilty).some(({ point }) => point.moment === moment)),
      anomalies: [...new Set(among(guilty).flatMap(({ anomalies }) => anomalies))].sort(),
      first: { node: first.point.node, at: first.point.at, moment: first.point.moment, replay: replay(first.point) },
    };
  });
  return {
    ...{ twin, points, tried: tried.length, convicted: guilty.length, groups },
    unknown: unknown.length,
    ...(unknown[0] === undefined ? {} : { because: unknown[0].because, replay: replay(unknown[0].point) }),
  };
}

type Told = ReturnType<typeof toldOf>;

function inWords({ stdout }: Context, plan: Plan, all: readonly Told[]): string {
  const { chosen, flaw, seed, alone, flipsBits } = plan;
  const chalk = new Chalk({ level: stdout.colors });
  const who = flipsBits
    ? 'one bit flips in what a node has written'
    : alone
      ? 'the node whose disk is at work loses its power'
      : 'all nodes lose their power at once';
  return [
    `${chosen.pattern.id} · ${flaw.name} · seed ${seedText(seed)} · ${who}`,
    ...all.flatMap((told) => ['', ...linesOf(told, flipsBits, chalk)]),
    '',
  ].join('\n');
}

function linesOf(told: Told, flipsBits: boolean, chalk: ChalkInstance) {
  const { twin, tried, convicted, unknown, groups, because, replay } = told;
  const amount = amountOf(told, flipsBits);
  const mark = convicted > 0 ? chalk.red('✕') : unknown > 0 || tried === 0 ? chalk.yellow('?') : chalk.green('✓');
  const verdict = convicted > 0 ? chalk.red(`${formatCount(convicted)} convict it`) : 'none convicts it';
  return [
    ` ${mark} ${twin.padEnd(6)}  ${amount}${tried === 0 ? '' : `: ${verdict}`}`,
    ...groups.flatMap((group) => [
      `   ${chalk.bold(group.operation)}: ${formatCount(group.convicted)} of ${formatCount(group.tried)} (${group.moments.join(', ')}): ${group.anomalies.join(', ')}`,
      `     ${chalk.dim(group.first.replay)}`,
    ]),
    ...(unknown === 0
      ? []
      : [`   ${chalk.yellow(`${formatCount(unknown)} unknown`)}: ${because}`, `     ${chalk.dim(replay)}`]),
  ];
}

function amountOf({ points, tried }: Told, flipsBits: boolean): string {
  if (points === 0) return 'its nodes never write to their disks';
  if (flipsBits) return `${plural(points, 'byte')} written, a bit flipped in ${formatCount(tried)} places`;
  const isAll = tried === points;
  return `${plural(points, 'crash point')}, ${isAll ? 'all' : `${formatCount(tried)} of them`} tried${isAll ? '' : ', evenly'}`;
}
