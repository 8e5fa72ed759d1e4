/**
 * `pitchpole replay`: repeats one run with every message recorded, and writes a report of it. In the simulator the history is
 * identical byte for byte, and its digest is printed for comparison.
 *
 * A stored history can also be replayed in the other world. The faults are injected at the same times, but Docker runs in real
 * time, so the history and the verdict may differ.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { withRecordedConfig } from '../../controller/configuration/replay.ts';
import type { Context } from '../../controller/context.ts';
import { findPattern, flawNamed, openProject, type Project, type SelectedPattern } from '../../controller/lookup.ts';
import { flagsOf, overridesOf, resolveSettings } from '../../controller/options/options.ts';
import { refuseUnknownSettings } from '../../controller/options/set.ts';
import { refuseNemeses, refuseWorkload } from '../../controller/options/validate-options.ts';
import * as read from '../../controller/options/values.ts';
import type { Registry } from '../../controller/registry.ts';
import { describeProvenance } from '../../controller/results/provenance.ts';
import { writeReportFiles } from '../../controller/results/reporting.ts';
import { exitCodeOfRun, suiteOfOne } from '../../controller/results/suite-of-one.ts';
import { imageFlags, onImage } from '../../controller/running/against.ts';
import {
  inChosenWorld,
  isSimulatedService,
  prepareServices,
  refuseForSimulatedServices,
  worldFlags,
} from '../../controller/running/simulated-services.ts';
import type { Target } from '../../harness/core/model/target.ts';
import type { History, WorldKind } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import {
  createRunId,
  createStore,
  historyName,
  listLogs,
  logsName,
  readHistory,
} from '../../harness/histories/store.ts';
import { checkReplayedFaults, injectedOf } from '../../harness/run/cross-backend-replay.ts';
import { type Origin, originOf, replay as replayRun } from '../../harness/run/replay.ts';
import {
  faultPlanOf,
  isControl,
  type Overrides,
  type VariantName,
  variantLabel,
} from '../../harness/run/run-config.ts';
import { crashPatternId } from '../../harness/service/crash/blame.ts';
import { displayStatus } from '../../reports/model.ts';
import { statusLabel } from '../../reports/status.ts';
import { selectionFlags, selectionOf } from '../../reports/text.ts';
import type { BreakFlags } from '../replay/breakpoint.ts';
import { createReplayCheck } from '../replay/replay-check.ts';
import { replayText } from '../replay/replay-text.ts';
import { storedHistory } from '../stored-history.ts';

interface Flags extends BreakFlags {
  readonly flaw?: string;
  readonly seed?: string;
  readonly variant?: string;
  readonly json?: boolean;
  readonly config?: string;
  readonly [name: string]: unknown;
}

export async function replay(context: Context, what: string, flags: Flags): Promise<number> {
  const opened = await openProject(context.folder, flags.config);
  const path = resolve(context.folder, await storedHistory(context, what, flags.config));
  const stored = existsSync(path) ? readHistory(path).history : undefined;
  const service = stored && opened.registry.targets[stored.header.target];
  if (stored !== undefined && service !== undefined && isCrashTest(stored, service)) {
    return replayCrashTest(context, opened, service, stored, flags);
  }
  const asked = resolveSettings({ ...flags, seed: undefined, variant: undefined }, context.variables, {
    ...opened.config,
  });
  const { project, resolved, flags: systemFlags } = withRecordedConfig(context, opened, asked, stored?.header ?? what);
  const { settings, origins } = resolved;
  const changes = overridesOf(settings);
  const origin: Origin =
    stored === undefined
      ? { ...namedRun(project.registry, what, flags), world: settings.world, overrides: changes }
      : inWorld(storedRun(stored, project.registry, changes), origins.world === 'flag' ? settings.world : undefined);
  const { pattern, flaw, variant, seed, world, overrides = {} } = origin;
  const nodes = origin.nodes ?? overrides.nodes;
  const [chosen] = onImage([{ target: origin.target, pattern }], settings.image, { nodes }) as [SelectedPattern];
  refuseWorld(stored === undefined ? inChosenWorld(chosen, resolved) : chosen, world);
  refuseForSimulatedServices([chosen], { origins, settings: { ...settings, world } });
  refuseUnknownSettings(chosen.target, changes.set);
  refuseNemeses(settings, project);
  refuseWorkload(settings, [chosen], project);
  const log = (text: string): void => context.stderr.write(`${text}\n`);
  const simulation = isSimulatedService(chosen, world)
    ? await prepareServices(context, { project, chosen: [chosen], nodes })
    : undefined;
  const breakpoint = await breakpointOf(context, flags, chosen.target, world);
  const clusters =
    world === 'docker'
      ? await (await import('../../controller/running/clusters.ts')).openClusters(project, false, log)
      : undefined;
  const store = createStore(resolve(context.folder, settings.out), createRunId(seed, new Date()));
  const file = historyName(pattern, flaw, variant);
  const history = store.openHistory(file);
  const original = stored === undefined || stored.header.world === world ? undefined : stored;
  const replayFlags = [
    ...worldFlags(chosen.target, world, project),
    ...imageFlags(settings.image),
    ...flagsOf(overrides),
    ...systemFlags,
  ];
  const root = resolve(context.folder, settings.out);
  const provenance = simulation?.provenances[chosen.target.name];
  const check = createReplayCheck({
    root,
    origin,
    stored,
    flags: replayFlags,
    isChanged: Object.keys(changes).length > 0,
    provenance,
    log,
  });
  const createWorld = clusters?.createWorld ?? breakpoint?.createWorld;
  try {
    const { run: replayed, digest } = await replayRun({
      ...origin,
      target: chosen.target,
      registries: project.registry,
      ...defined({ createWorld }),
      sink(line) {
        check.onLine(line);
        breakpoint?.onLine(line);
        history.sink(line);
      },
      rewrite: (lines) => store.saveHistory(file, lines),
      ...(world === 'docker' || simulation !== undefined ? { logs: resolve(store.folder, logsName(file)) } : {}),
      signal: context.signal,
    });
    history.close();
    const differing = check.end(replayed);
    const run = original === undefined ? replayed : checkReplayedFaults(replayed, original);
    const { interrupted, ...finished } = run;
    const result = { ...finished, ...listLogs(store.folder, file, run.history.header.nodes) };
    // A run that came from a file can only be replayed from a file.
    const source = stored === undefined ? {} : { toldBy: resolve(store.folder, file) };
    const suite = suiteOfOne({
      id: store.id,
      version: context.version,
      ...chosen,
      flaw,
      runs: { [variant]: { ...result, ...source, file } },
      interrupted,
      flags: replayFlags,
      config: project.configFile,
      folder: context.folder,
      environment: {
        ...simulation?.servers,
        ...(differing.length > 0 && { 'differs from the recorded run': differing.join('; ') }),
      },
      command: [
        'replay',
        ...argumentsOf(origin, project, stored && { file: what, world: stored.header.world }),
        ...imageFlags(settings.image),
        ...flagsOf(changes),
        ...systemFlags,
      ],
    });
    store.saveResult(suite);
    const paths = await writeReportFiles(suite, store.folder, { reporter: ['html'], json: false });
    const summary = {
      ...result,
      history: undefined,
      digest,
      file: resolve(store.folder, file),
      report: paths.at(-1),
      ...(differing.length === 0 ? {} : { differences: differing }),
      ...(original === undefined ? {} : { faultsBefore: injectedOf(original), faultsHere: injectedOf(run.history) }),
    };
    const outcome = suite.findings.map((finding) => statusLabel(displayStatus(finding))).join();
    context.stdout.write(
      flags.json
        ? `${JSON.stringify(summary, null, 2)}\n`
        : replayText(context, summary, variantLabel(flaw, variant), outcome, describeProvenance([run.history.header])),
    );
    if (interrupted) return exitCodes.interrupted;
    return exitCodeOfRun(result, variant, flaw);
  } finally {
    history.close();
    breakpoint?.close();
    await clusters?.close();
  }
}

/** The arguments that select this run: its history file and any other world, or its pattern and seed. */
function argumentsOf(
  origin: Origin,
  project: Project,
  stored?: { readonly file: string; readonly world: WorldKind },
): string[] {
  const { target, pattern, flaw, variant, seed, world } = origin;
  if (stored !== undefined) return [shellWord(stored.file), ...(stored.world === world ? [] : ['-w', world])];
  const selection = selectionFlags(selectionOf(pattern, flaw, variant));
  return [pattern.id, ...selection, '--seed', seedText(seed), ...worldFlags(target, world, project)];
}

const isCrashTest = ({ header }: History, { name, patterns }: Target): boolean =>
  header.pattern === crashPatternId(name) && !patterns.some(({ id }) => id === header.pattern);

/** A crash test has no schedule. Its replay finds the calls again, and tries the points that failed. */
async function replayCrashTest(context: Context, project: Project, service: Target, stored: History, flags: Flags) {
  const { config, json, image, out, offline: _, world, ...others } = flags;
  const [name] = Object.keys(others).filter((other) => others[other] !== undefined);
  if (name !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The option \`${name}\` does not apply to the history of a crash test.`,
      hint: `Remove it, or run \`pitchpole crash ${service.name}\`.`,
    });
  }
  const { crashService, replayFlags } = await import('../crash/service.ts');
  return crashService(context, project, service, {
    config,
    json,
    image,
    out,
    ...replayFlags(service, stored),
    ...defined({ world }),
  });
}

/** The inspector is loaded only if it is asked for. */
async function breakpointOf({ stderr }: Context, flags: BreakFlags, target: Target, world: WorldKind) {
  if ((flags.breakAt ?? flags.inspectPort) === undefined) return undefined;
  return (await import('../replay/breakpoint.ts')).openBreakpoint(flags, target, world, stderr);
}

function namedRun(
  registry: Registry,
  id: string,
  { flaw: flawName, seed, variant: variantName }: Flags,
): Omit<Origin, 'world' | 'overrides'> {
  const chosen = findPattern(registry, id);
  const flaw = flawNamed(chosen, flawName);
  if (seed === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`replay ${id}\` needs a seed.`,
      hint: 'Add --seed with the seed that was printed, or pass the history file instead of the pattern.',
    });
  }
  const usual: VariantName = isControl(flaw) ? 'fixed' : 'flawed';
  const variant: VariantName = read.choice('flawed', 'fixed')(variantName ?? usual, '--variant');
  return { ...chosen, flaw, variant, seed: read.seed(seed, '--seed') };
}

/** The stored run with the user's overrides. If they replace the faults, a new schedule is drawn. */
function storedRun({ header }: History, registry: Registry, changes: Overrides): Origin {
  const { schedule, nodes, ...origin } = originOf(header, registry);
  const otherFaults = faultPlanOf(changes) !== undefined || changes.nemesis !== undefined;
  return {
    ...origin,
    overrides: { ...origin.overrides, ...changes },
    settings: { ...origin.settings, ...changes.set },
    ...(otherFaults || schedule === undefined ? {} : { schedule }),
    ...(changes.nodes !== undefined || nodes === undefined ? {} : { nodes }),
  };
}

/** Moves a run to the requested world. */
function inWorld(origin: Origin, requested: WorldKind | undefined): Origin {
  if (requested === undefined || requested === origin.world) return origin;
  return { ...origin, world: requested, sourceWorld: origin.sourceWorld ?? origin.world };
}

function refuseWorld({ target, pattern }: SelectedPattern, world: WorldKind): void {
  const worlds = pattern.worlds.filter((kind) => target.worlds.includes(kind));
  if (worlds.includes(world)) return;
  throw new HarnessError({
    code: 'no-match',
    message: `\`${pattern.id}\` does not run in the world \`${world}\`.`,
    hint: `Add \`-w ${worlds[0]}\`.`,
  });
}
