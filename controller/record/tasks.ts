/** Finds the tasks in a recording, and refuses one that has none or is too large. */

import { sumBy } from 'es-toolkit';
import { type Exchange, isStatic, lineOf } from '../../harness/applications/record/capture/exchange.ts';
import { firstPlan } from '../../harness/applications/record/plan/plan.ts';
import { selectRequests } from '../../harness/applications/record/plan/requests.ts';
import { type Task, tasksIn } from '../../harness/applications/record/plan/split.ts';
import { stepsFor } from '../../harness/applications/record/plan/steps.ts';
import { isOnlyLogin } from '../../harness/applications/record/repair/starts.ts';
import { counted } from '../../harness/core/measure/format.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Context } from '../context.ts';

/** Of one flow. `races` tries pairs of steps, so its time grows with the square of their number. */
const maxWrites = 50;
/** Each response is searched for the values of later requests. */
const maxResponseMegabytes = 100;
const maxRequests = 5000;
const maxListed = 5;

export interface Tasks {
  readonly tasks: readonly Task[];
  /** A sentence for each task that was left out. */
  readonly problems: readonly string[];
}

const badInput = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-input', message, hint });

const writesOf = ({ requests }: Task): number => requests.filter(({ isWrite }) => isWrite).length;

/** @throws HarnessError */
export async function findTasks({ stderr }: Context, exchanges: readonly Exchange[]): Promise<Tasks> {
  refuseLarge(exchanges.filter((one) => !isStatic(one)));
  const { requests, refused } = await selectRequests(exchanges);
  for (const exchange of refused.slice(0, maxListed))
    stderr.write(`Left out, because it was refused: ${lineOf(exchange)}\n`);
  if (refused.length > maxListed)
    stderr.write(`Left out ${counted(refused.length - maxListed, 'more refused write')}.\n`);

  const all = tasksIn(requests).filter(
    (task) => writesOf(task) > 0 && !isOnlyLogin(firstPlan(stepsFor(task.requests))),
  );
  if (all.length === 0) {
    const exception = requests.some(({ isWrite }) => isWrite) ? ', except the login' : '';
    throw badInput(
      `The recording has no successful request that writes${exception}.`,
      'Record a task that creates or changes something.',
    );
  }
  const tasks = all.filter((task) => writesOf(task) <= maxWrites);
  const problems = all
    .filter((task) => !tasks.includes(task))
    .map(
      (task) =>
        `A task of ${counted(writesOf(task), 'write')} that depend on each other is too long (limit: ${maxWrites}).`,
    );
  if (tasks.length === 0) throw badInput(problems[0] ?? '', 'Record a shorter task.');
  const count = sumBy(tasks, (task) => task.count);
  if (count > 1) stderr.write(`Found ${count} independent tasks of ${counted(tasks.length, 'shape')}.\n`);
  return { tasks, problems };
}

function refuseLarge(exchanges: readonly Exchange[]): void {
  const megabytes = Math.ceil(sumBy(exchanges, ({ response }) => response.length) / 1e6);
  const hint = 'Record fewer tests at a time.';
  if (megabytes > maxResponseMegabytes)
    throw badInput(
      `The recording has ${megabytes} MB of responses besides static files (limit: ${maxResponseMegabytes} MB).`,
      hint,
    );
  if (exchanges.length > maxRequests)
    throw badInput(
      `The recording has ${counted(exchanges.length, 'request')} besides static files (limit: ${maxRequests.toLocaleString('en')}).`,
      hint,
    );
}
