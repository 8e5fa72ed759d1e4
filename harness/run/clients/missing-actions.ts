/** Finds out, before anything is started, whether a client lacks an action that its workload uses. */
import type { Generator } from '../../core/generators/generator.ts';
import type { ClientFactory, Workload, WorkloadPlan } from '../../core/model/target.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { createRandom } from '../../core/util/random.ts';

/** Enough steps to see an action that makes up 1% of the load. */
const steps = 2000;

/** @throws HarnessError if the client lists its actions, as `httpClient` does, and one is missing */
export function refuseMissingActions(
  target: string,
  { actions }: ClientFactory & { readonly actions?: readonly string[] },
  workload: Workload,
  plan: WorkloadPlan,
): void {
  if (actions === undefined) return;
  // A stream of its own, so that the run's operations do not depend on this trial.
  const trial = { ...plan, random: createRandom(0) };
  const used = new Set(
    [() => workload.generator(trial), () => workload.final?.(trial)].flatMap((create) => sample(create, trial)),
  );
  const missing = [...used].filter((action) => !actions.includes(action)).map((action) => `\`${action}\``);
  if (missing.length === 0) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The client of \`${target}\` has no ${missing.join(' and no ')}, which the \`${workload.name}\` workload uses.`,
    hint: `Add ${missing.length === 1 ? 'it' : 'them'} to the client. \`pitchpole explain ${workload.name}\` describes the actions.`,
  });
}

/** The first actions of a generator that never sees a completion. */
function sample(create: () => Generator | undefined, { random, nodes }: WorkloadPlan): readonly string[] {
  const actions: string[] = [];
  try {
    let generator = create();
    for (let count = 0, now = 0; generator !== undefined && count < steps; count++) {
      const step = generator.next({ now, random, free: [0, 1, 2, 3], threads: 4, nodes });
      if (step.kind === 'done' || (step.kind === 'wait' && step.until === undefined)) break;
      if (step.kind === 'invoke') actions.push(step.invocation.action);
      else now = step.until ?? now;
      generator = step.next;
    }
  } catch {
    // A generator may need the history or more threads. If the error is real, the run reports it.
  }
  return actions;
}
