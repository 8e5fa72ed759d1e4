/**
 * Runs a test of a service in the simulator. A run of real programs takes a second or more, where a mechanism takes milliseconds, so
 * each seed is a task of its own, and the order matters: all tests run their first seed, then failures are shrunk, and then the
 * other seeds run. A failure is announced as soon as it is found.
 *
 * Every failure that the report shows, and one in ten of the other runs, is executed twice. The two hashes must match, but a
 * violation counts even if they do not.
 */

import { lineageOf } from '../../core/codec/header.ts';
import { storedRoundsOf } from '../../core/measure/episodes.ts';
import { anomaliesTitle } from '../../core/measure/format.ts';
import type { RunResult, ShrunkRun, Verified } from '../../core/model/finding.ts';
import type { Target } from '../../core/model/target.ts';
import type { Continuation } from '../../core/model/types.ts';
import { failuresIn } from '../../core/search/failures.ts';
import { firstUnaccepted, relevantNames, unacceptedIn } from '../../core/test/known.ts';
import { mustPass } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { seedText } from '../../core/util/random.ts';
import { seedOf } from '../../run/run-config.ts';
import type { SearchingRunner } from '../examine.ts';
import { gapsOf, withInterval } from '../results/progress.ts';
import { addVerified, compact, noSearch, sumVerified, verifiedOf, withoutFiles } from '../results/runs.ts';
import { shrinkBySteps } from '../shrink/by-steps.ts';
import type { Pool } from '../workers/pool.ts';
import { createTurns, type Turns } from '../workers/turns.ts';
import { onFreshClusters, suffixOf } from './fresh-clusters.ts';
import {
  attempt,
  canContinue,
  createSession,
  record,
  type Session,
  type SimOptions,
  saveProgress,
  shrink,
} from './session.ts';
import { search } from './sim-runner.ts';

/** By then a script is either small or needs many more runs, which `pitchpole shrink` does. */
const shrinkLimits = { maxRuns: 30, maxOperations: 2000 };
/** A run that has shrunk its own sequence gains little from a script, and a long one would take minutes. */
const maxOperationsWithSequence = 500;
/** A script with more operations than this is too long to read. */
const maxShortScript = 20;
/** One in this many runs is executed twice. */
const determinismCheckEvery = 10;
/** The rank of all tasks but shrinking and the seeds of a test that must pass, whose rank is their number. */
const urgent = -1;

/** See `SuiteOptions`. */
interface Policy {
  readonly stopAtFailure: boolean;
  readonly shrinkFirst: boolean;
}

/** What the tests of a suite share. */
interface Shared extends Policy {
  readonly pool: Pool;
  readonly turns: Turns;
  /** The services with a failed test. */
  readonly failed: Set<Target>;
  /** By service and anomaly: whether a short script has been found, once the shrinking that has been asked for is over. */
  readonly shrunk: Map<string, Promise<boolean>>;
}

export function createServiceRunners(pool: Pool, policy: Policy): (options: SimOptions) => SearchingRunner {
  const shared: Shared = { ...policy, pool, turns: createTurns(pool.width), failed: new Set(), shrunk: new Map() };
  const inTurn: Pool = { ...pool, run: (task, progress) => shared.turns.take(urgent, () => pool.run(task, progress)) };
  let tests = 0;
  return (options) =>
    createRunner(shared, createSession(inTurn, { ...options, brief: false }), mustPass(options.test) ? tests++ : 0);
}

/** @param position the number of the test in the suite, so that different tests repeat different seeds */
function createRunner(shared: Shared, session: Session, position: number): SearchingRunner {
  const { test, baseSeed, share, errors } = session.options;
  /** The failed runs that have not been recorded, with their histories. */
  const failedRuns = new Map<number, RunResult>();
  return {
    search: () => search(session),
    verify: () => verify(shared, session, position, failedRuns),
    async record(run) {
      if (errors.length > 0) return undefined;
      const { hash, seed, continuation } = run;
      if (continuation !== undefined) return record(continuing(session, continuation), run, defined({ hash }));
      const failed = failedRuns.get(seed);
      const expected = defined({ hash, first: failed && { run: failed } });
      if (session.kept?.seed !== seed) session.kept = await record(session, run, expected);
      return session.kept;
    },
    async sample({ seed } = { seed: seedOf(baseSeed, 0) }) {
      // After an error, such as a difference between two executions, no run is offered for a replay.
      if (!share.isHome || errors.length > 0) return undefined;
      return session.kept?.seed === seed ? session.kept : record(session, { seed });
    },
    resolve: (plan) => record(session, plan, { name: 'resolved' }),
    async shrink(failure) {
      if (failure.unrepeatable !== undefined) return undefined;
      if (storedRoundsOf(failure.history) !== undefined) return shrinkNewFailure(session, failure);
      return mustPass(test) ? shrinkUnlessKnown(shared, session, failure) : shrinkRun(shared, session, session.kept);
    },
  };
}

async function shrinkNewFailure(session: Session, failure: RunResult): Promise<ShrunkRun | undefined> {
  const { known } = session.options;
  const [first] = failuresIn(failure.verdicts, known);
  if (first === undefined || unacceptedIn(failure, known).length === 0) return undefined;
  return (
    failure.history && shrinkBySteps(session, failure.history, { failure: first, name: 'shrunk', isThorough: false })
  );
}

const continuing = ({ pool, options }: Session, continuation: Continuation): Session =>
  createSession(pool, { ...options, overrides: { ...options.overrides, continuation } });

/** Adds the runs that follow on fresh clusters, if a known failure has cut the run of a seed short. */
async function withContinuations(session: Session, runs: Verified, pool: Pool): Promise<Verified> {
  const [first] = runs.failed;
  if (first === undefined) return runs;
  const later = await onFreshClusters(first, 'sim', session.options.overrides, async (continuation) => {
    const name = `fixed.${seedText(first.seed)}${suffixOf(continuation)}`;
    const run = await record(continuing(session, continuation), first, { name }, pool);
    return run && withoutFiles(run);
  });
  return sumVerified([runs, ...later.map(verifiedOf)]);
}

/**
 * One bug usually fails several tests, so their failures are shrunk one after another until a script is short. The others wait for
 * that, or their findings could stop the suite while the shrinking is under way.
 */
function shrinkUnlessKnown(shared: Shared, session: Session, failure: RunResult): Promise<ShrunkRun | undefined> {
  const { target, known } = session.options;
  const key = JSON.stringify([target.name, relevantNames(failure, known)[0]]);
  const earlier = shared.shrunk.get(key) ?? Promise.resolve(false);
  const own = earlier.then((isKnown) => (isKnown ? undefined : shrinkRun(shared, session, failure)));
  shared.shrunk.set(
    key,
    own.then(
      (shrunk) => isShort(shrunk) || earlier,
      () => earlier,
    ),
  );
  return own;
}

const isShort = (shrunk: ShrunkRun | undefined): boolean =>
  shrunk?.run.history !== undefined &&
  (lineageOf(shrunk.run.history.header).script?.operations.length ?? Number.POSITIVE_INFINITY) <= maxShortScript;

async function shrinkRun(
  { pool, turns, shrinkFirst }: Shared,
  session: Session,
  original: RunResult | undefined,
): Promise<ShrunkRun | undefined> {
  if (original?.history === undefined) return undefined;
  // Any edit changes all later turns of a Linux program's threads, so a shorter script hardly ever fails.
  if (original.history.header.linux !== undefined) return undefined;
  const hasSequence = original.verdicts
    .flatMap(({ anomalies }) => anomalies)
    .some(({ reproduction, episode }) => reproduction !== undefined && episode === undefined);
  if (hasSequence && original.history.operations.length > maxOperationsWithSequence) return undefined;
  const { share, known } = session.options;
  const rank = shrinkFirst ? urgent : share.from + 0.5;
  const inTurn: Pool = { ...pool, run: (task, progress) => turns.take(rank, () => pool.run(task, progress)) };
  return shrink(session, { seed: original.seed, original, ...defined({ known }), ...shrinkLimits }, inTurn);
}

/** Keeps the run that the report would show: the one with the first seed, unless only another has a new violation. */
function keepFailure(failedRuns: Map<number, RunResult>, run: RunResult, { baseSeed, known }: SimOptions): void {
  const position = ({ seed }: RunResult): number => (seed - baseSeed) >>> 0;
  const candidates = [...failedRuns.values(), run].sort((a, b) => position(a) - position(b));
  const shown = firstUnaccepted(candidates, known) ?? run;
  failedRuns.clear();
  failedRuns.set(shown.seed, shown);
}

async function verify(
  { pool, turns, stopAtFailure, failed }: Shared,
  session: Session,
  position: number,
  failedRuns: Map<number, RunResult>,
): Promise<Verified> {
  const { target, test, baseSeed, share, tick, announce } = session.options;
  let { verified: total, done } = session.options.progress();
  const gaps = gapsOf(done, share.to, share.from).map(([from, to]) => ({ from, to }));
  const isNeeded = (index: number): boolean =>
    canContinue(session) && !(stopAtFailure && failed.has(target) && index > share.from);

  const perform = async (index: number): Promise<Verified | undefined> => {
    const seed = seedOf(baseSeed, index);
    const twice = (position + index) % determinismCheckEvery === 0;
    if (index > 0) {
      const result = await attempt(
        session,
        { kind: 'verify', ...session.base, seeds: [seed], twice: twice ? [seed] : [] },
        pool,
      );
      if (result?.kind !== 'verify') return undefined;
      const { kept, ...runs } = result;
      if (kept !== undefined) keepFailure(failedRuns, kept, session.options);
      return runs;
    }
    // The report shows the first seed unless another one fails, so it is stored at once.
    session.kept = await record(session, { seed }, { twice, name: `fixed.${seedText(seed)}` }, pool);
    return session.kept && verifiedOf(withoutFiles(session.kept));
  };
  const runSeed = async (index: number): Promise<void> => {
    const first = await perform(index);
    if (first === undefined) return;
    const result = await withContinuations(session, first, pool);
    tick(test, 1);
    const [failure] = result.failed;
    if (failure !== undefined) {
      failed.add(target);
      if (total.failed.length === 0)
        announce(`failed on seed ${seedText(failure.seed)}: ${anomaliesTitle(failure.anomalies)}`);
    }
    total = compact(addVerified(total, result, baseSeed));
    done = withInterval(done, [index, index + 1]);
    saveProgress(session, { verified: total, done });
    if (failure !== undefined) session.options.checkpoint?.({ searched: noSearch, verified: total, interrupted: true });
  };
  const runGaps = async (): Promise<void> => {
    for (let gap = gaps[0]; gap !== undefined && isNeeded(gap.from); gap = gaps[0]) {
      const index = gap.from++;
      if (gap.from === gap.to) gaps.shift();
      await turns.take(
        index,
        () => runSeed(index),
        () => isNeeded(index),
      );
    }
  };
  await Promise.all(Array.from({ length: pool.width }, runGaps));
  return total;
}
