/** What all consensus scenarios share: a light load on every node, and snapshots in the background. */
import { nothing } from '#harness/core/generators/generators';
import { seconds } from '#harness/core/model/define';
import type { Workload } from '#harness/core/model/target';
import { Refusal } from '#harness/core/util/errors';
import { append } from '#workloads/append';
import { register } from '#workloads/register';
import { withBackgroundHooks } from '#workloads/search/background';
import type { Call, Given, Plan, ScenarioDefinition } from '../../parts/definition.ts';
import { untilWorks } from '../../parts/try-out.ts';
import type { Promises } from '../options.ts';
import { type Group, groupOf, snapshotHooks } from './group.ts';

interface ConsensusScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** Its usual length, in election timeouts. */
  readonly timeouts: number;
  readonly nemeses: readonly string[];
  /** All nodes start again from their disks. Lists then show more than registers do. */
  readonly restartsAll?: true;
  /** A node that was removed may exit, or refuse requests. */
  readonly removesNodes?: true;
  /** No snapshots are taken in the background, because the steps take their own, or measure a time. */
  readonly isUndisturbed?: true;
  readonly shows?: readonly string[];
  steps(group: Group): Promise<string>;
}

export const scenario = (definition: ConsensusScenario): ScenarioDefinition<Promises> => ({
  ...definition,
  plan: (given) => planOf(definition, given),
});

/** `Group.readBack` replaces the final reads, because it also knows the keys of the steps. The model has the checkers. */
export const registers: Workload = { ...register, final: () => nothing, checkers: () => [] };
const lists: Workload = { ...append, final: () => nothing, checkers: () => [] };

const readingLists =
  (call: Call): Call =>
  (invocation) =>
    call(invocation.action === 'read' ? { ...invocation, action: 'list' } : invocation);

function planOf(definition: ConsensusScenario, given: Given<Promises>): Plan {
  const { promises, service, has } = given;
  const { timeouts, nemeses, restartsAll, removesNodes, isUndisturbed, shows = [], steps } = definition;
  const { electionTimeout } = promises;
  const action = restartsAll && has('append') ? 'append' : 'write';
  return {
    ...(action === 'append' ? { workload: lists, adapt: readingLists } : { workload: registers }),
    workloadOptions: { aimedReads: true, readShare: 0.5, boundaryShare: 0, ...(action === 'write' && { casShare: 0 }) },
    concurrency: 3 * service.nodes.length,
    rate: Math.ceil(Math.min(60, Math.max(6, seconds(60) / electionTimeout))),
    duration: timeouts * electionTimeout,
    nemeses,
    // Followers may refuse everything, and the steps prove what had to succeed. Only 0 turns the recovery check off.
    leastSuccess: removesNodes ? 0 : 0.001,
    shows,
    async steps(controls) {
      const group = groupOf(controls, given, action);
      await awaitLoad(group, action);
      // Gives the log some length.
      await group.wait(controls.vary(0.25, 0.5, 1));
      const hooks = isUndisturbed ? [] : snapshotHooks(group);
      const situation = await withBackgroundHooks(controls, hooks, () => steps(group));
      return `${situation}; ${await group.readBack()}`;
    },
  };
}

/** Waits until the load has stored something, and has read it. */
export async function awaitLoad(group: Group, action: string): Promise<void> {
  const { promises, patience, within, soFar } = group;
  await untilWorks(group, action, 3 * promises.electionTimeout);
  await untilWorks(group, 'read');
  const hasData = (): boolean =>
    soFar().operations.some(({ completion: { type, output } }) => type === 'ok' && [output ?? []].flat().length > 0);
  const wasRead = await within(patience, hasData);
  if (wasRead) return;
  throw new Refusal(
    `The operation \`${action === 'write' ? 'read' : 'list'}\` never returned anything that \`${action}\` had stored.`,
    'Check its path, and the field that it takes from the answer. `get` returns null for a 404.',
  );
}
