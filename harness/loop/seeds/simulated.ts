/**
 * Plays the seeds of a service in the simulator. A run of real programs takes a second or more, so the order matters: all tests run
 * their first seed, then failures are shrunk, and then the other seeds run. A failure is announced as soon as it is found.
 *
 * Every failure that the report shows, and one in ten of the other runs, is executed twice. The two hashes must match, but a
 * violation counts even if they do not.
 */
import { anomaliesTitle } from '../../core/measure/format.ts';
import type { RunResult } from '../../core/model/finding.ts';
import type { Target } from '../../core/model/target.ts';
import type { Continuation } from '../../core/model/types.ts';
import { firstUnaccepted } from '../../core/test/known.ts';
import { fileLabelOf, mustPass } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { seedText } from '../../core/util/random.ts';
import { seedOf } from '../../run/run-config.ts';
import { canContinue, type Job } from '../job.ts';
import { withoutFiles } from '../results/runs.ts';
import { attempt, createSession, record, type Session } from '../workers/session.ts';
import type { Pool } from '../workers/task.ts';
import { createTurns, type Turns } from '../workers/turns.ts';
import type { PlannedRun, SeedPlayer } from './budget.ts';
import { onFreshClusters, suffixOf } from './fresh-clusters.ts';
import { type ShortScripts, shrinkService } from './shrink-service.ts';

/** One in this many runs is executed twice. */
const determinismCheckEvery = 10;
/** The rank of all tasks but shrinking and the seeds of a test that must pass, whose rank is their number. */
const urgent = -1;

/** What the tests of a suite share. */
interface Shared {
  readonly pool: Pool;
  readonly turns: Turns;
  /** Once a test of a service has failed, its tests run no further seeds after their first. */
  readonly stopAtFailure: boolean;
  /** The services with a failed test. */
  readonly failed: Set<Target>;
  readonly scripts: ShortScripts;
}

/** Returns a function that makes the player of each test in a suite. */
export function seedsInSimulator(pool: Pool, stopAtFailure: boolean): (job: Job) => SeedPlayer {
  const shared: Shared = { pool, stopAtFailure, turns: createTurns(pool.width), failed: new Set(), scripts: new Map() };
  let tests = 0;
  return (job) => playerOf(shared, job, mustPass(job.test) ? tests++ : 0);
}

const inTurn = ({ pool, turns }: Shared, rank: number): Pool => ({
  width: pool.width,
  run: (task, progress) => turns.take(rank, () => pool.run(task, progress)),
});

/** @param position the number of the test in the suite, so that different tests repeat different seeds */
function playerOf(shared: Shared, job: Job, position: number): SeedPlayer {
  const { pool, turns, stopAtFailure, failed, scripts } = shared;
  const { target, test, baseSeed, share, errors, flags } = job;
  const session = createSession(inTurn(shared, urgent), job);
  /** The failed run that the report would show, with the history of its first execution. */
  let failure: RunResult | undefined;
  /** The latest run that was stored. */
  let stored: RunResult | undefined;
  let hasAnnounced = false;

  async function perform({ seed, index }: PlannedRun): Promise<RunResult | undefined> {
    const isRepeated = (position + index) % determinismCheckEvery === 0;
    if (index === 0 && mustPass(test)) {
      // The report shows the first seed unless another one fails, so it is stored at once.
      const name = `${fileLabelOf(test)}.${seedText(seed)}`;
      stored = await record(session, { seed }, { twice: isRepeated, name }, pool);
      return stored && withoutFiles(stored);
    }
    const result = await attempt(
      session,
      { kind: 'play', ...session.base, seed, twice: isRepeated && index > 0 },
      pool,
    );
    if (result?.kind !== 'play') return undefined;
    if (result.run.valid === 'invalid') failure = shownAmong([failure ?? [], result.run].flat(), job);
    return withoutFiles(result.run);
  }
  async function playSeed(plan: PlannedRun): Promise<readonly RunResult[] | undefined> {
    const run = await perform(plan);
    if (run?.valid !== 'invalid' || !mustPass(test)) return run && [run];
    const later = await continuationsOf(session, run, pool);
    failed.add(target);
    if (!hasAnnounced) job.announce(`failed on seed ${seedText(run.seed)}: ${anomaliesTitle(run.anomalies)}`);
    hasAnnounced = true;
    return [run, ...later];
  }
  const isNeeded = (index: number): boolean =>
    canContinue(job) && !(stopAtFailure && mustPass(test) && failed.has(target) && index > share.from);

  return {
    width: pool.width,
    play: ([plan]) =>
      turns.take(
        mustPass(test) ? plan.index : urgent,
        () => playSeed(plan),
        () => isNeeded(plan.index),
      ),
    async record(run) {
      if (errors.length > 0) return undefined;
      const { hash, seed, continuation } = run;
      if (continuation !== undefined) return record(continuing(session, continuation), run, defined({ hash }));
      const first = failure?.seed === seed ? { run: failure } : undefined;
      if (stored?.seed !== seed) stored = await record(session, run, defined({ hash, first }));
      return stored;
    },
    async sample({ seed } = { seed: seedOf(baseSeed, 0) }) {
      // After an error, such as a difference between two executions, no run is offered for a replay.
      if (!share.isHome || errors.length > 0) return undefined;
      return stored?.seed === seed ? stored : record(session, { seed });
    },
    playAs: (name, plan) => record(session, plan, { name }),
    // With `--bail`, the suite ends at this finding, so it does not wait for the first seeds of the other tests.
    shrink: (run) => shrinkService(session, run, inTurn(shared, flags.bail ? urgent : share.from + 0.5), scripts),
  };
}

/** The run with the first seed, unless only another has a new violation. */
function shownAmong(failures: readonly RunResult[], { baseSeed, known }: Job): RunResult | undefined {
  const position = ({ seed }: RunResult): number => (seed - baseSeed) >>> 0;
  return firstUnaccepted(
    failures.toSorted((a, b) => position(a) - position(b)),
    known,
  );
}

const continuing = ({ pool, job }: Session, continuation: Continuation): Session =>
  createSession(pool, { ...job, overrides: { ...job.overrides, continuation } });

/** The runs that follow on fresh clusters, if a known failure has cut this one short. */
function continuationsOf(session: Session, first: RunResult, pool: Pool): Promise<RunResult[]> {
  const { test, overrides } = session.job;
  return onFreshClusters(first, 'sim', overrides, async (continuation) => {
    const name = `${fileLabelOf(test)}.${seedText(first.seed)}${suffixOf(continuation)}`;
    const run = await record(continuing(session, continuation), first, { name }, pool);
    return run && withoutFiles(run);
  });
}
