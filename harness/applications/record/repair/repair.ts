/**
 * Turns the tasks of a recording into flows by experiment, on a stack where the recorded names are taken and the counters have moved.
 * For each flow: keep everything, repair each error, settle the doubts, remove what is not needed, and check twice.
 */
import type { Tap } from '../capture/tap.ts';
import type { Recording } from '../check/differences.ts';
import { checkTwice, type Subject, type Trial, trialOf } from '../check/trial.ts';
import type { Plan } from '../plan/model.ts';
import { choosing, decisionFor, firstPlan, slotsOf } from '../plan/plan.ts';
import type { Task } from '../plan/split.ts';
import { stepsFor } from '../plan/steps.ts';
import type { Site } from '../write/config.ts';
import { flowNameOf, stepNamesOf, unique } from '../write/names.ts';
import { Refinement, separateCounters, shortened } from './refine.ts';
import { createRunner, type Runner } from './runner.ts';
import { type Experiments, isBetter, isRateLimited, isRight, search } from './search.ts';
import { startsFor } from './starts.ts';

export interface Repaired {
  readonly name: string;
  readonly recording: Recording;
  /** It has errors if the flow could not be repaired. */
  readonly trial: Trial;
  readonly replays: number;
}

export interface RepairOptions {
  readonly site: Site;
  readonly tap: Tap;
  /** The recording was made elsewhere, so this stack lacks its data. */
  readonly isImported: boolean;
  /** Called for each replay. */
  progress(flow: string, replays: number, activity: string): void;
}

/** For one flow. No new try starts after that. */
const maxReplays = 150;

export async function* repairAll(tasks: readonly Task[], options: RepairOptions): AsyncGenerator<Repaired> {
  const runner = createRunner(options.site, options.tap);
  const done: Repaired[] = [];
  for (const task of tasks) {
    const plan = firstPlan(stepsFor(task.requests));
    const name = nameOfFlow(plan, tasks, done);
    if (options.isImported) await runner(name, asRecorded(plan));
    const repaired = await repair(
      name,
      task,
      done.map(({ trial }) => trial.plan),
      runner,
      options,
    );
    done.push(repaired);
    yield repaired;
  }
}

export const nameOfFlow = (plan: Plan, tasks: readonly Task[], earlier: readonly Pick<Repaired, 'name'>[]): string =>
  tasks.length === 1
    ? 'main'
    : unique(
        flowNameOf(plan),
        earlier.map(({ name }) => name),
      );

function asRecorded(plan: Plan): Plan {
  const fresh = slotsOf(plan)
    .map((slot) => decisionFor(plan, slot))
    .filter(({ choice }) => choice.kind === 'fresh');
  return choosing(plan, ...fresh.map(({ origin }) => [origin, { kind: 'constant' }] as const));
}

/** What came of one starting plan. */
interface Result extends Pick<Repaired, 'recording' | 'trial'> {
  /** It has differences that only a new stack can settle. */
  readonly isUncertain: boolean;
}

async function repair(
  name: string,
  task: Task,
  others: readonly Plan[],
  runner: Runner,
  { tap, progress }: RepairOptions,
): Promise<Repaired> {
  let replays = 0;
  let activity = 'comparing it with the recording';
  function run(plan: Plan): ReturnType<Runner> {
    progress(name, ++replays, activity);
    return runner(name, plan);
  }
  const isExhausted = (): boolean => replays >= maxReplays;

  async function resultOf(start: Plan): Promise<Result> {
    const recording = { steps: start.steps, isPart: task.isPart };
    const subject = { recording, tap, run };
    const postponed: string[] = [];
    const trial = await repairFrom(start, subject, {
      run,
      isExhausted,
      postpone: (places) => postponed.push(...places),
      attempt(plan, similar, limit) {
        if (similar !== undefined) activity = activityAfter(similar);
        return trialOf(subject, plan, similar, limit);
      },
    });
    const varying = new Set([...trial.varying].filter((place) => !postponed.includes(place)));
    return { recording, trial: { ...trial, varying }, isUncertain: postponed.length > 0 };
  }

  async function bestFor(requests: Task['requests']): Promise<Result> {
    const [first, ...rest] = startsFor(stepsFor(requests), others);
    let best = await resultOf(first as Plan);
    for (const start of rest) {
      if (isRight(best.trial) || !mayGoOn(best)) break;
      // A whole search is only worth it if this start gets past the error, with the repairs so far.
      const { plan, errors } = best.trial;
      const next = { ...start, choices: plan.choices, rawForms: plan.rawForms, waits: plan.waits };
      const probe = await trialOf({ recording: { ...best.recording, steps: start.steps }, tap, run }, next, best.trial);
      if (errors[0]?.step === plan.login || probe.errors[0]?.place !== errors[0]?.place)
        best = better(best, await resultOf(next));
    }
    return best;
  }
  const mayGoOn = ({ trial }: Result): boolean => !isRateLimited(trial) && !isExhausted();

  const alone = await bestFor(task.requests);
  const needsOthers = task.isPart && (alone.isUncertain || !isRight(alone.trial)) && mayGoOn(alone);
  const { recording, trial } = needsOthers ? better(alone, await bestFor(task.widened)) : alone;
  return { name, replays, recording, trial: isRight(trial) ? trial : shortened(trial) };
}

const better = (first: Result, second: Result): Result =>
  isBetter(second.trial, first.trial) || (isRight(second.trial) && !second.isUncertain) ? second : first;

function activityAfter({ plan, errors: [error] }: Trial): string {
  if (error === undefined) return 'trying what can go';
  return `repairing the ${error.aspect} of \`${stepNamesOf(plan).get(error.step.index)}\`${error.path && ` (${error.path})`}`;
}

async function repairFrom(start: Plan, subject: Subject, experiments: Experiments): Promise<Trial> {
  const first = await search(experiments, await experiments.attempt(start));
  if (!isRight(first)) return first;
  await separateCounters(experiments, first.plan);
  const second = await search(experiments, await experiments.attempt(first.plan, first));
  if (!isRight(second)) return second;

  const refinement = new Refinement(experiments, second);
  await refinement.dropHeaders();
  await refinement.settleDoubts();
  await refinement.simplifyValues();
  await refinement.dropSteps();
  return search(experiments, await checkTwice(subject, refinement.best.plan, refinement.best.varying));
}
