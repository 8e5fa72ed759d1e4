/** Brings the application into the state in which a schedule begins. */

import { milliseconds } from '#harness/core/model/define';
import type { StepInput } from '#harness/core/model/flow-step';
import type { Operation } from '#harness/core/model/types';
import { isAccepted } from '#harness/service/actions/answers';
import type { Competitors, Schedule, View } from '../model.ts';
import { type FlowRunner, type Instance, Refusal, type Start, type Starting, withOutput } from './flows.ts';

/** Rewinds if that works, and otherwise runs the earlier steps under a fresh name. @throws Refusal */
export async function startOf(flows: FlowRunner, schedule: Schedule, how: Starting = {}): Promise<Start> {
  return (await flows.rewinding?.startOf(schedule, how)) ?? freshStart(flows, schedule);
}

const usersOf = ({ requests }: Schedule): number => (requests.some(({ from }) => from === 'another-user') ? 2 : 1);

/** The same for schedules that begin alike. */
export const stateOf = (schedule: Schedule): string =>
  JSON.stringify([schedule.before, usersOf(schedule), schedule.setup ?? {}]);

/** @throws Refusal */
export async function freshStart(flows: FlowRunner, schedule: Schedule): Promise<Start> {
  const { before: step, setup = {} } = schedule;
  const users = usersOf(schedule);
  const state = stateOf(schedule);
  const { unused } = flows;
  flows.unused = undefined;
  if (unused?.state === state) return unused;

  const { competitors, used = 0, unread = [], isEvicted } = setup;
  const arrived = await flows.before(step, competitors ? 1 : users, setup);
  const owner = arrived[0] as Instance;
  async function use(turn: number): Promise<void> {
    const operation = await sendAsCompetitor(flows, owner, step, competitors as Competitors, turn);
    if (!isAccepted(operation)) throw new Refusal(operation);
  }
  for (let count = 0; count < used; count++) await use(count + 2);
  if (competitors && users === 2) {
    const { competitor, refused } = await competitorOf(flows, owner, step, competitors, 1);
    if (refused) throw new Refusal(refused);
    arrived.push(competitor);
  }

  // An earlier try may have left an old value in a shared entry.
  if (isEvicted) await use(1);
  const views = new Map<string, View>();
  const instances: Instance[] = [];
  for (const instance of arrived) {
    const view = await flows.view(instance, step, { unread });
    views.set(instance.key, view);
    // A step may need the output of a read, although the flow has not come so far.
    const { outputs } = [...view.values()].map(({ operation }) => operation).reduce(withOutput, instance);
    instances.push({ ...instance, outputs: { ...outputs, ...instance.outputs } });
  }
  if (isEvicted) await use(1);
  await flows.executor.controls.sleep(milliseconds(10));
  await flows.observer.drain();
  return { state, instances, views };
}

/** Resolves to the competitor's request of the step, or to an earlier one that was not accepted. */
export async function sendAsCompetitor(
  flows: FlowRunner,
  owner: Instance,
  step: string,
  competitors: Competitors,
  turn: number,
) {
  const { competitor, refused } = await competitorOf(flows, owner, step, competitors, turn);
  return refused ?? flows.perform(competitor, step);
}

/** A client that has the owner's outputs, and has come as far as the step. */
async function competitorOf(
  flows: FlowRunner,
  owner: Instance,
  step: string,
  { own, hasSameName, isSameUser }: Competitors,
  turn: number,
): Promise<{ readonly competitor: Instance; readonly refused?: Operation }> {
  const { executor } = flows;
  let competitor = { ...owner, user: isSameUser ? owner.user : turn % (executor.application.users ?? 1) };
  if (!hasSameName) {
    const [{ key, input }] = flows.fresh(step, 1) as [Instance];
    const competing = executor.competingInput(step, { input: owner.input }, { input }) as StepInput;
    competitor = { ...competitor, key, input: competing.input };
  }
  for (const earlier of own) {
    const operation = await flows.pass(competitor, earlier);
    if (!isAccepted(operation) && !flows.isRead(earlier)) return { competitor, refused: operation };
    competitor = withOutput(competitor, operation);
  }
  return { competitor };
}
