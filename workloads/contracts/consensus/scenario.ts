/** What all consensus scenarios share: a light load on every node, and the checks that define the mechanism. */
import { crashes } from '../../../checkers/availability/crashes.ts';
import { linearizable } from '../../../checkers/consistency/linearizable.ts';
import { splitBrain } from '../../../checkers/coordination/split-brain.ts';
import { nothing } from '../../../harness/core/generators/generators.ts';
import { seconds } from '../../../harness/core/model/define.ts';
import type { Workload } from '../../../harness/core/model/target.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { Refusal } from '../../../harness/core/util/errors.ts';
import { append } from '../../append.ts';
import { register } from '../../register.ts';
import type { Call, Given, Plan, ScenarioDefinition } from '../parts/definition.ts';
import { untilWorks } from '../parts/try-out.ts';
import { type Group, groupOf } from './group.ts';
import type { Promises } from './options.ts';
import { growingTerms } from './terms.ts';

interface ConsensusScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** Its usual length, in election timeouts. */
  readonly timeouts: number;
  readonly nemeses: readonly string[];
  /** All nodes start again from their disks. None may crash then, and lists show more than registers do. */
  readonly restartsAll?: true;
  /** A node that was removed may exit, or refuse requests. */
  readonly removesNodes?: true;
  limit?(promises: Promises): Checker;
  steps(group: Group): Promise<string>;
}

export const scenario = (definition: ConsensusScenario): ScenarioDefinition<Promises> => ({
  ...definition,
  plan: (given) => planOf(definition, given),
});

/** `Group.readBack` replaces the final reads, because it also knows the keys of the steps. */
const registers: Workload = { ...register, final: () => nothing };
const lists: Workload = { ...append, final: () => nothing, checkers: () => [linearizable({ model: append.model })] };

const readingLists =
  (call: Call): Call =>
  (invocation) =>
    call(invocation.action === 'read' ? { ...invocation, action: 'list' } : invocation);

function planOf(definition: ConsensusScenario, { promises, service, has }: Given<Promises>): Plan {
  const { timeouts, nemeses, restartsAll, removesNodes, limit, steps } = definition;
  const { electionTimeout } = promises;
  const action = restartsAll && has('append') ? 'append' : 'write';
  const mayCrash = !restartsAll || service.scenario.acceptedCrashes !== undefined;
  return {
    ...(action === 'append' ? { workload: lists, adapt: readingLists } : { workload: registers }),
    workloadOptions: { aimedReads: true, readShare: 0.5, boundaryShare: 0, ...(action === 'write' && { casShare: 0 }) },
    concurrency: 3 * service.nodes.length,
    rate: Math.ceil(Math.min(60, Math.max(6, seconds(60) / electionTimeout))),
    duration: timeouts * electionTimeout,
    nemeses,
    // Followers may refuse everything, and the steps prove what had to succeed. Only 0 turns the recovery check off.
    leastSuccess: removesNodes ? 0 : 0.001,
    acceptedCrashes: removesNodes ? service.clientNodes : [],
    checkers: [splitBrain({ signs: 2 }), growingTerms, mayCrash ? [] : crashes(), limit?.(promises) ?? []].flat(),
    async steps(controls) {
      const group = groupOf(controls, promises, action);
      await tryOut(group, action);
      // Gives the log some length.
      await group.wait(0.25);
      const situation = await steps(group);
      return `${situation}; ${await group.readBack()}`;
    },
  };
}

async function tryOut(group: Group, action: string): Promise<void> {
  const { promises, patience, within, soFar } = group;
  await untilWorks(group, action, 3 * promises.electionTimeout);
  await untilWorks(group, 'read');
  const hasData = (): boolean =>
    soFar().operations.some(({ completion: { type, output } }) => type === 'ok' && [output ?? []].flat().length > 0);
  if (await within(patience, hasData)) return;
  throw new Refusal(
    `The operation \`${action === 'write' ? 'read' : 'list'}\` never returned anything that \`${action}\` had stored.`,
    'Check its path, and the field that it takes from the answer. `get` returns null for a 404.',
  );
}
