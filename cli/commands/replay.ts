/**
 * `pitchpole replay`: repeats one run with every message recorded, and writes a report of it. In the simulator of the same release
 * the history is identical byte for byte, and its digest is printed for comparison.
 *
 * A stored history can also be replayed in the other world. The faults are injected at the same times, but Docker runs in real
 * time, so the history and the verdict may differ.
 */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { withRecordedConfig } from '../../controller/configuration/replay.ts';
import type { Context } from '../../controller/context.ts';
import {
  openProject,
  type Project,
  projectFlags,
  refuseOtherScenario,
  type SelectedPattern,
  withNodes,
} from '../../controller/lookup.ts';
import { allowAddressFlags } from '../../controller/options/allowed-addresses.ts';
import { flagsOf, overridesOf, type ResolvedSettings, resolveSettings } from '../../controller/options/options.ts';
import { knownViolations } from '../../controller/results/known-failures.ts';
import { describeProvenance, provenanceOf } from '../../controller/results/provenance.ts';
import { publish, type Request } from '../../controller/results/publish.ts';
import { imageFlags, onImage } from '../../controller/running/against.ts';
import {
  inChosenWorld,
  isSimulatedService,
  prepareServices,
  worldFlags,
} from '../../controller/running/simulated-services.ts';
import { slowProgress } from '../../controller/screen.ts';
import { stoppedNote } from '../../harness/core/faults/malfunction.ts';
import { storedRoundsOf } from '../../harness/core/measure/episodes.ts';
import { isOfOtherRelease } from '../../harness/core/model/release.ts';
import type { History, WorldKind } from '../../harness/core/model/types.ts';
import { fileLabelOf, mustPass } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError, inconclusiveExitCode } from '../../harness/core/util/errors.ts';
import { historyName, readHistory } from '../../harness/histories/store.ts';
import { limitCost, noEffort } from '../../harness/loop/search/cost.ts';
import { injectedOf } from '../../harness/run/cross-backend-replay.ts';
import type { Origin } from '../../harness/run/replay.ts';
import { type Overrides, withKnown } from '../../harness/run/run-config.ts';
import { findTest } from '../../targets/catalogue/find-test.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { Finding, RunResult } from '../../targets/catalogue/results.ts';
import { findingOfRuns } from '../../targets/catalogue/single-runs.ts';
import { variantLabel, variantOf } from '../../targets/catalogue/tests.ts';
import type { BreakFlags } from '../replay/breakpoint.ts';
import { openCallLog } from '../replay/call-log.ts';
import { episodeToRepeat, noEpisodes, playingStored } from '../replay/episode.ts';
import { argumentsOf, inWorld, namedRun, type OriginFlags, recordedRun } from '../replay/origin.ts';
import { describeOtherRelease } from '../replay/other-release.ts';
import { play } from '../replay/play.ts';
import { refuseOptions, refuseWorld } from '../replay/refusals.ts';
import { createReplayCheck } from '../replay/replay-check.ts';
import { replayText } from '../replay/replay-text.ts';
import { withCommand } from '../replay/suite-command.ts';
import { storedHistory } from '../stored-history.ts';

// These are replays too. As entry points of their own, they would split the package into eight more files.
export { debug } from './debug.ts';
export { inspect } from './inspect.ts';

interface Flags extends BreakFlags, OriginFlags {
  readonly compose?: readonly string[];
  readonly episode?: string;
  readonly logCalls?: string;
  readonly json?: boolean;
  readonly config?: string;
  readonly [name: string]: unknown;
}

export async function replay(context: Context, what: string, flags: Flags): Promise<number> {
  if (flags.seeds === undefined && flags.workers !== undefined)
    throw new HarnessError({
      code: 'bad-usage',
      message: '--workers applies only with --seeds.',
      hint: 'Add that, or remove it.',
    });
  const configured = await openProject(context.folder, flags.config);
  const path = resolve(context.folder, await storedHistory(context, what, flags.config));
  const stored = existsSync(path) ? readHistory(path).history : undefined;
  if (stored !== undefined) refuseOtherScenario(stored.header, flags.scenario);
  const opened = await withCommand(context, configured, what, stored, flags);
  const recorded = stored && findTest(opened.registry, stored.header);
  if (stored && recorded) context.stderr.write(describeOtherRelease(stored, recorded.test.scenario));
  if (stored !== undefined && recorded?.test.kind === 'points') {
    if (flags.episode !== undefined) throw noEpisodes(recorded.pattern.id);
    const { replayPoints } = await import('../replay/replay-points.ts');
    return replayPoints(context, opened, recorded, { history: stored, folder: dirname(path) }, flags);
  }
  const asked = resolveSettings({ ...flags, seed: undefined, variant: undefined }, context.variables, {
    ...opened.config,
    // Stored rounds have their own length and nodes.
    ...(storedRoundsOf(stored) && { duration: undefined, nodes: undefined }),
  });
  const resized = withNodes(
    opened,
    asked.origins.nodes === 'flag' ? asked.settings.nodes : stored?.header.nodes.length,
  );
  if (flags.seeds === undefined) return replayOnce(context, { what, stored, opened: resized, asked }, flags);
  return (await import('../replay/many-timings.ts')).replayWithSeeds(context, resized, what, stored, flags);
}

interface Replayed {
  /** The argument of the command. */
  readonly what: string;
  readonly stored: History | undefined;
  readonly opened: Project;
  readonly asked: ResolvedSettings;
}

async function replayOnce(context: Context, { what, stored, opened, asked }: Replayed, flags: Flags): Promise<number> {
  const { project, resolved, flags: systemFlags } = withRecordedConfig(context, opened, asked, stored?.header ?? what);
  const { settings, origins } = resolved;
  function originWith(overrides: Overrides): Origin {
    if (stored !== undefined) {
      const requested = origins.world === 'flag' ? settings.world : undefined;
      return inWorld(recordedRun(stored, project.registry, overrides), requested);
    }
    const named = namedRun(project.registry, what, flags);
    const known = knownViolations(project.config.knownFailures ?? [], named.pattern.id);
    return { ...named, world: settings.world, overrides: withKnown(named.test, overrides, known) };
  }
  const episode = episodeToRepeat(flags.episode, originWith({}), stored);
  const changes = { ...overridesOf(settings), ...defined({ episode }) };
  const origin = originWith({ ...changes, ...playingStored(stored, flags.episode, changes) });
  const { pattern, test, seed, world, overrides = {} } = origin;
  const nodes = origin.nodes ?? overrides.nodes;
  const [chosen] = onImage([{ target: origin.target, pattern }], settings.image, { nodes }) as [SelectedPattern];
  refuseWorld(stored === undefined ? inChosenWorld(chosen, resolved) : chosen, world);
  refuseOptions(project, chosen, world, resolved);
  const log = (text: string): void => context.stderr.write(`${text}\n`);
  const simulation = isSimulatedService(chosen, world)
    ? await prepareServices(context, { chosen: [chosen], nodes, recorded: stored?.header })
    : undefined;
  const callLog =
    flags.logCalls === undefined ? undefined : openCallLog(flags.logCalls, chosen.target, world, context.stderr);
  const breakpoint = await breakpointOf(context, flags, chosen.target, world);
  const clusters =
    world === 'docker'
      ? await (await import('../../controller/running/clusters.ts')).openClusters(project, false, log, settings)
      : undefined;
  const original = stored === undefined || stored.header.world === world ? undefined : stored;
  const replayFlags = [
    ...worldFlags(chosen.target, world, project),
    ...imageFlags(settings.image),
    ...allowAddressFlags(world === 'docker' ? settings.allowAddress : []),
    ...projectFlags(project),
    ...flagsOf(overrides),
    ...systemFlags,
  ];
  const provenance =
    simulation && provenanceOf(chosen.target.name, project, simulation.provenances[chosen.target.name]);
  const check = createReplayCheck({
    root: resolve(context.folder, settings.out),
    origin,
    stored,
    flags: replayFlags,
    isChanged: Object.keys(changes).length > 0,
    provenance,
    log,
  });
  const request: Request = {
    purpose: 'follow-up',
    project,
    settings,
    world,
    baseSeed: seed,
    seeds: 1,
    patterns: [pattern.id],
    command: [
      'replay',
      ...argumentsOf(origin, project, stored && { file: what, world: stored.header.world }),
      ...imageFlags(settings.image),
      ...projectFlags(project),
      ...flagsOf(changes),
      ...systemFlags,
    ],
    replay: () => ({ flags: replayFlags, provenance: provenance ?? clusters?.provenanceOf(pattern.id) }),
  };
  const file = historyName(pattern, test, fileLabelOf(test));
  let digest = '';
  let differences: readonly string[] = [];
  const { result, folder, paths, exitCode } = await publish(context, request, async ({ store, signal }) => {
    const options = {
      ...origin,
      target: chosen.target,
      registries: project.registry,
      signal,
      heartbeat: slowProgress(context.stderr, pattern.id),
    };
    const probes = {
      ...defined({ createWorld: clusters?.createWorld ?? breakpoint?.createWorld, sink: breakpoint?.onLine, callLog }),
      // A node that has kept a trial busy would do so again.
      ...(stored?.events.some(({ name }) => name === stoppedNote) && limitCost(noEffort).probes),
    };
    const { run, ...played } = await play({ store, file, options, probes, stored, check, log });
    ({ digest, differences } = played);
    // A run that came from a file can only be replayed from a file.
    const runs = {
      [variantOf(test)]: {
        ...run,
        ...((stored ?? storedRoundsOf(run.history)) && { replayFile: resolve(store.folder, file) }),
      },
    };
    const differing = differences.length > 0 && { 'differs from the recorded run': differences.join('; ') };
    return {
      findings: [findingOfRuns({ ...chosen, test, runs, interrupted: signal.aborted })],
      environment: { ...simulation?.servers, ...differing },
    };
  }).finally(() => {
    breakpoint?.close();
    callLog?.close();
    return clusters?.close();
  });
  const finding = result.findings[0] as Finding;
  const {
    history,
    replayFile: _,
    ...run
  } = finding.tests.map(({ buggy, shown }) => buggy?.shown ?? shown)[0] as RunResult;
  const details = {
    digest,
    file: resolve(folder, file),
    report: paths.at(-1),
    ...(differences.length > 0 && { differences }),
    ...(original && history && { faultsBefore: injectedOf(original), faultsHere: injectedOf(history) }),
  };
  const used = describeProvenance([history?.header]);
  context.stdout.write(
    flags.json
      ? `${JSON.stringify({ ...run, ...details }, null, 2)}\n`
      : replayText(context, { ...run, ...details }, variantLabel(test), finding, used),
  );
  if (stored && isOfOtherRelease(stored.header) && run.valid === 'unknown' && !result.interrupted)
    return inconclusiveExitCode;
  // A buggy variant that is inconclusive has not failed as expected.
  return mustPass(test) || result.interrupted ? exitCode : Number(finding.outcome !== 'PASS');
}

/** The inspector is loaded only if it is asked for. */
async function breakpointOf({ stderr }: Context, flags: BreakFlags, target: Target, world: WorldKind) {
  if (flags.breakAt === undefined && flags.inspectPort === undefined) return undefined;
  return (await import('../replay/breakpoint.ts')).openBreakpoint(flags, target, world, stderr);
}
