/** Decides which failures on the seeds of a simulated service are shrunk, and how far. */
import { storedRoundsOf } from '../../core/measure/episodes.ts';
import type { RunResult, ShrunkRun } from '../../core/model/finding.ts';
import { failuresIn } from '../../core/search/failures.ts';
import { relevantNames, unacceptedIn } from '../../core/test/known.ts';
import { mustPass } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { shrinkBySteps } from '../shrink/by-steps.ts';
import { type Session, shrink } from '../workers/session.ts';
import type { Pool } from '../workers/task.ts';

/** By then a script is either small or needs many more runs, which `pitchpole shrink` does. */
const shrinkLimits = { maxRuns: 30, maxOperations: 2000 };
/** A run that has shrunk its own sequence gains little from a script, and a long one would take minutes. */
const maxOperationsWithSequence = 500;
/** A script with more operations than this is too long to read. */
const maxShortScript = 20;

/** By service and anomaly: whether a short script has been found, once the shrinking that has been asked for is over. */
export type ShortScripts = Map<string, Promise<boolean>>;

/** @param pool for the runs of a script, which wait for their turn */
export async function shrinkService(
  session: Session,
  failure: RunResult,
  pool: Pool,
  scripts: ShortScripts,
): Promise<ShrunkRun | undefined> {
  if (failure.unrepeatable !== undefined) return undefined;
  if (storedRoundsOf(failure.history) !== undefined) return shrinkNewFailure(session, failure);
  return mustPass(session.job.test)
    ? shrinkUnlessKnown(session, failure, pool, scripts)
    : shrinkRun(session, failure, pool);
}

async function shrinkNewFailure(session: Session, failure: RunResult): Promise<ShrunkRun | undefined> {
  const { known } = session.job;
  const [first] = failuresIn(failure.verdicts, known);
  if (first === undefined || unacceptedIn(failure, known).length === 0) return undefined;
  return (
    failure.history && shrinkBySteps(session, failure.history, { failure: first, name: 'shrunk', isThorough: false })
  );
}

/**
 * One bug usually fails several tests, so their failures are shrunk one after another until a script is short. The others wait for
 * that, or their findings could stop the suite while the shrinking is under way.
 */
function shrinkUnlessKnown(
  session: Session,
  failure: RunResult,
  pool: Pool,
  scripts: ShortScripts,
): Promise<ShrunkRun | undefined> {
  const { target, known } = session.job;
  const key = JSON.stringify([target.name, relevantNames(failure, known)[0]]);
  const earlier = scripts.get(key) ?? Promise.resolve(false);
  const own = earlier.then((isKnown) => (isKnown ? undefined : shrinkRun(session, failure, pool)));
  scripts.set(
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
  (shrunk.run.history.header.script?.operations.length ?? Number.POSITIVE_INFINITY) <= maxShortScript;

async function shrinkRun(session: Session, original: RunResult, pool: Pool): Promise<ShrunkRun | undefined> {
  if (original.history === undefined) return undefined;
  // Any edit changes all later turns of a Linux program's threads, so a shorter script hardly ever fails.
  if (original.history.header.linux !== undefined) return undefined;
  const hasSequence = original.verdicts
    .flatMap(({ anomalies }) => anomalies)
    .some(({ reproduction, episode }) => reproduction !== undefined && episode === undefined);
  if (hasSequence && original.history.operations.length > maxOperationsWithSequence) return undefined;
  const { known } = session.job;
  return shrink(session, { seed: original.seed, original, ...defined({ known }), ...shrinkLimits }, pool);
}
