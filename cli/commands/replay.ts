/**
 * `pitchpole replay`: one variant on one seed again, with every message recorded, and a report of that one run. In the
 * simulator the history is the same, byte for byte; its digest is printed so that two people can compare.
 *
 * A stored history may be replayed in the other world. Its faults hit at the same moments, but time
 * passes by itself in containers, so that history is another one, and so may the verdict be.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { Chalk } from 'chalk';
import type { RunResult } from '../../harness/core/model/finding.ts';
import type { History, WorldKind } from '../../harness/core/model/types.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import {
  createRunId,
  createStore,
  historyName,
  keptLogs,
  logsName,
  readHistory,
} from '../../harness/histories/store.ts';
import { injectedOf, judgeElsewhere } from '../../harness/run/cross-backend-replay.ts';
import { type Origin, originOf, replay as runAgain } from '../../harness/run/replay.ts';
import { isControl, type Overrides, type VariantName } from '../../harness/run/run-config.ts';
import { cycleLines, plural } from '../../reports/text.ts';
import type { Context } from '../context.ts';
import { type Chosen, findPattern, flawNamed, openProject } from '../lookup.ts';
import { flagsOf, overridesOf, settle } from '../options/options.ts';
import * as read from '../options/values.ts';
import { writeReportFiles } from '../output/reporting.ts';
import type { Registry } from '../registry.ts';
import { imageFlags, onImage } from '../running/against.ts';
import { codeOf, suiteOfOne } from '../running/suite-of-one.ts';

interface Flags {
  readonly flaw?: string;
  readonly seed?: string;
  readonly variant?: string;
  readonly json?: boolean;
  readonly config?: string;
  readonly [name: string]: unknown;
}

export async function replay(context: Context, what: string, flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config);
  const path = resolve(context.folder, what);
  const stored = existsSync(path) ? readHistory(path).history : undefined;
  const { settings, origins } = settle({ ...flags, seed: undefined, variant: undefined }, context.variables, {
    ...project.config,
  });
  const changes = overridesOf(settings);
  const origin: Origin =
    stored === undefined
      ? { ...namedRun(project.registry, what, flags), world: settings.world, overrides: changes }
      : elsewhere(storedRun(stored, project.registry, changes), origins.world === 'flag' ? settings.world : undefined);
  const { pattern, flaw, twin, seed, world, overrides = {} } = origin;
  const [chosen] = onImage([{ target: origin.target, pattern }], settings.image) as [Chosen];
  refuseWorld(chosen, world);
  const say = (text: string): void => context.stderr.write(`${text}\n`);
  const clusters =
    world === 'docker' ? await (await import('../running/clusters.ts')).openClusters(project, false, say) : undefined;
  const store = createStore(resolve(context.folder, settings.out), createRunId(seed, new Date()));
  const file = historyName(pattern, flaw, twin);
  const history = store.openHistory(file);
  const moved = stored === undefined || stored.header.world === world ? undefined : stored;
  try {
    const { run: again, digest } = await runAgain({
      ...{ ...origin, target: chosen.target },
      registries: project.registry,
      ...(clusters === undefined ? {} : { createWorld: clusters.createWorld }),
      sink: history.sink,
      ...(world === 'docker' ? { logs: resolve(store.folder, logsName(file)) } : {}),
      signal: context.signal,
    });
    history.close();
    const run = moved === undefined ? again : judgeElsewhere(again, moved);
    const { interrupted, ...ran } = run;
    const result = { ...ran, ...keptLogs(store.folder, file, run.history.header.nodes) };
    // What a history has told, no seed draws again.
    const told = stored === undefined ? {} : { toldBy: resolve(store.folder, file) };
    const suite = suiteOfOne({
      ...{ version: context.version, chosen, flaw, twin, run: { ...result, ...told, file }, id: store.id, interrupted },
      changes: [...imageFlags(settings.image), ...flagsOf(overrides)],
      config: project.configFile,
      command: [
        ...(stored
          ? ['replay', shellWord(what), ...(moved === undefined ? [] : ['-w', world])]
          : ['replay', pattern.id, '--flaw', flaw.name, '--variant', twin, '--seed', seedText(seed)]),
        ...imageFlags(settings.image),
        ...flagsOf(changes),
      ],
    });
    store.saveResult(suite);
    const paths = await writeReportFiles(suite, store.folder, { reporter: ['html'], json: false });
    const answer = {
      ...{ ...result, history: undefined, digest, file: resolve(store.folder, file), report: paths.at(-1) },
      ...(moved === undefined ? {} : { faultsBefore: injectedOf(moved), faultsHere: injectedOf(run.history) }),
    };
    context.stdout.write(flags.json ? `${JSON.stringify(answer, null, 2)}\n` : inWords(context, answer, twin));
    if (interrupted) return exitCodes.interrupted;
    return codeOf(result, twin, flaw);
  } finally {
    history.close();
    await clusters?.close();
  }
}

function namedRun(
  registry: Registry,
  id: string,
  { flaw: flawName, seed, variant }: Flags,
): Omit<Origin, 'world' | 'overrides'> {
  const chosen = findPattern(registry, id);
  const flaw = flawNamed(chosen, flawName);
  if (seed === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`replay ${id}\` needs a seed.`,
      hint: 'Add --seed with the seed as it was printed, or give the history of the run instead of the pattern.',
    });
  }
  const usual: VariantName = isControl(flaw) ? 'fixed' : 'flawed';
  const twin: VariantName = read.choice('flawed', 'fixed')(variant ?? usual, '--variant');
  return { ...chosen, flaw, twin, seed: read.seed(seed, '--seed') };
}

/** As the history tells it, but for what a person changes now; other faults than its own are drawn anew. */
function storedRun({ header }: History, registry: Registry, changes: Overrides): Origin {
  const { schedule, nodes, ...origin } = originOf(header, registry);
  const otherFaults = changes.weather !== undefined || changes.nemesis !== undefined;
  return {
    ...{ ...origin, overrides: { ...origin.overrides, ...changes } },
    ...(otherFaults || schedule === undefined ? {} : { schedule }),
    ...(changes.nodes !== undefined || nodes === undefined ? {} : { nodes }),
  };
}

/** The same in the world that was asked for. */
function elsewhere(origin: Origin, asked: WorldKind | undefined): Origin {
  if (asked === undefined || asked === origin.world) return origin;
  return { ...origin, world: asked, cameFrom: origin.cameFrom ?? origin.world };
}

function refuseWorld({ target, pattern }: Chosen, world: WorldKind): void {
  const worlds = pattern.worlds.filter((one) => target.worlds.includes(one));
  if (worlds.includes(world)) return;
  throw new HarnessError({
    code: 'no-match',
    message: `\`${pattern.id}\` does not run in the world \`${world}\`.`,
    hint: `Add \`-w ${worlds[0]}\`.`,
  });
}

interface Told extends Omit<RunResult, 'history'> {
  readonly digest: string;
  readonly file: string;
  readonly report: string | undefined;
  /** The faults as they hit in the world that the schedule came from, and here. */
  readonly faultsBefore?: readonly string[];
  readonly faultsHere?: readonly string[];
}

function inWords({ stdout }: Context, run: Told, twin: VariantName): string {
  const chalk = new Chalk({ level: stdout.colors });
  const tint = { valid: chalk.green, unknown: chalk.yellow, invalid: chalk.red };
  const lines = [
    `seed ${seedText(run.seed)} · ${twin} · ${plural(run.operations, 'operation')} · ${plural(run.faults, 'fault')}`,
    `${tint[run.valid](run.valid)}${run.anomalies.length > 0 ? `: ${run.anomalies.join(', ')}` : ''}`,
    ...run.verdicts.flatMap(({ checker, valid, summary, anomalies }) => [
      `  ${tint[valid](valid.padEnd(8))} ${checker}: ${summary}`,
      ...cycleLines(anomalies.find(({ cycle }) => cycle !== undefined)?.cycle ?? []).map(
        (line) => `           ${line}`,
      ),
    ]),
    ...run.doubts.map((doubt) => `  ${chalk.yellow('doubt')}    ${doubt}`),
    ...(run.signal ? [`  signal at ${(run.signal.at / 1e9).toFixed(3)} s: ${run.signal.because}`] : []),
    ...brought(run),
    `history  ${run.file}`,
    `sha256   ${run.digest}`,
    ...(run.report === undefined ? [] : [`report   ${run.report}`]),
  ];
  return `${lines.join('\n')}\n`;
}

function brought({ faultsBefore, faultsHere }: Told): string[] {
  if (faultsBefore === undefined || faultsHere === undefined) return [];
  const [before, here] = [faultsBefore.join(', '), faultsHere.join(', ')];
  if (here === before) return [`faults   the same, in the same order: ${here === '' ? 'none' : here}`];
  return [`faults   ${here === '' ? 'none' : here}`, `  before ${before === '' ? 'none' : before}`];
}
