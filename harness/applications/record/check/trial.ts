/** Decides whether a flow does what was recorded, with as many replays as that takes. */
import type { Tap } from '../capture/tap.ts';
import type { Plan } from '../plan/model.ts';
import { type Difference, differencesOf, type Recording } from './differences.ts';
import type { Replay } from './replay.ts';

export interface Trial {
  readonly plan: Plan;
  /** The last one. */
  readonly replay: Replay;
  /** All of its differences. */
  readonly differences: readonly Difference[];
  /** Those that make the flow wrong. */
  readonly errors: readonly Difference[];
  /** The places that are known to differ between replays. */
  readonly varying: ReadonlySet<string>;
}

/** A value that differs from the recording is an error if this many replays agree on it. A duration in ms may repeat once by chance. */
const agreeingReplays = 3;
/** For the rows that a worker writes after the last answer. */
const pausesMs = [200, 600, 1500, 3000];

export interface Subject {
  readonly recording: Recording;
  readonly tap: Tap;
  /** Runs the plan with a new key. */
  run(plan: Plan): Promise<Replay>;
}

/**
 * @param known what the trials of a similar plan have shown, which saves replays
 * @param limit the most replays
 */
export async function trialOf(
  subject: Subject,
  plan: Plan,
  known?: Pick<Trial, 'varying' | 'errors'>,
  limit = agreeingReplays + 1,
): Promise<Trial> {
  const varying = new Set(known?.varying);
  let earlier: ReadonlyMap<string, string> | undefined;
  for (let count = 1; ; count++) {
    const { replay, differences } = await compare(subject, plan, varying);
    const isKnown = (one: Difference): boolean =>
      known?.errors.some(({ place, value }) => place === one.place && value === one.value) === true;
    const errors = differences.filter(
      (one) => one.severity === 'wrong' || (one.severity === 'suspect' && isKnown(one)),
    );
    if (errors.length > 0) return { plan, replay, differences, errors, varying: known?.varying ?? new Set() };
    const values = valuesByPlace(differences);
    // A value that was right only in the first replay is not one that varies.
    for (const [place, value] of earlier ?? []) if (values.get(place) !== value) varying.add(place);
    const suspects = differences.filter(({ severity, place }) => severity === 'suspect' && !varying.has(place));
    const hasNew = suspects.some(({ place }) => !earlier?.has(place));
    if (suspects.length === 0 || count >= limit || (count >= agreeingReplays && !hasNew))
      return { plan, replay, differences, errors: suspects, varying };
    earlier = values;
  }
}

function valuesByPlace(differences: readonly Difference[]): Map<string, string> {
  const values = new Map<string, string>();
  for (const { place, value } of differences) values.set(place, (values.get(place) ?? '') + value);
  return values;
}

async function compare(
  { recording, tap, run }: Subject,
  plan: Plan,
  varying: ReadonlySet<string>,
): Promise<Pick<Trial, 'replay' | 'differences'>> {
  let replay = await run(plan);
  let differences = differencesOf(recording, plan, replay);
  const mayComeLate = ({ aspect, severity, place, recorded }: Difference): boolean =>
    aspect === 'rows' &&
    (severity === 'wrong' || (severity === 'suspect' && !varying.has(place) && /^[a-z_]+$/i.test(String(recorded))));
  // A wrong answer is not worth the wait, and without the wait a missing row says nothing.
  const answers = differences.filter(({ aspect }) => aspect !== 'rows');
  if (answers.some(({ severity }) => severity === 'wrong')) return { replay, differences: answers };
  for (const pause of pausesMs) {
    if (!differences.some(mayComeLate)) break;
    replay = { ...replay, changes: [...replay.changes, await tap.wait(pause)] };
    differences = differencesOf(recording, plan, replay);
  }
  return { replay, differences };
}

/** The check of a finished flow: two replays in a row without an error. */
export async function checkTwice(subject: Subject, plan: Plan, varying: ReadonlySet<string>): Promise<Trial> {
  const first = await trialOf(subject, plan, { varying, errors: [] });
  return first.errors.length > 0 ? first : trialOf(subject, plan, first);
}
