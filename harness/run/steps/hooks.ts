/** Calls a hook as a fault, so that the report draws it and a script repeats it. */

import type { Nemesis } from '../../core/faults/cluster.ts';
import type { Recorder } from '../../core/history/history.ts';
import { hasErrorKind } from '../../core/measure/outcomes.ts';
import { type HookOutcome, hookFault, hookOutcomeNote } from '../../core/model/steps.ts';
import type { Completion, Invocation, JsonObject, NodeId } from '../../core/model/types.ts';
import type { World } from '../../core/model/world.ts';
import type { DirectClients } from '../clients/direct-clients.ts';

export type HookNemesis = Nemesis & {
  /** The outcome of each call, by the options of its fault. */
  readonly outcomes: WeakMap<JsonObject, Completion>;
};

export function createHookNemesis(
  world: World,
  clients: DirectClients,
  recorder: Recorder,
  clientNodes: readonly NodeId[],
): HookNemesis {
  const outcomes = new WeakMap<JsonObject, Completion>();
  return {
    name: hookFault,
    about: 'calls a hook of the service',
    needs: [],
    outcomes,
    async inject({ record, over, isLoadOver, cluster, random }, options) {
      const invocation = options as unknown as Invocation;
      const { action, input, node = random.pick(clientNodes) } = invocation;
      record([node], `${action}${input === null ? '' : ` ${JSON.stringify(input)}`} at ${node}`);
      // The clients of simulated programs have a network only inside an action.
      world.at(world.now(), () => clients.invokeUnrecorded(invocation, node, (done) => outcomes.set(options, done)));
      while (!outcomes.has(options) && !(over() && isLoadOver?.())) await cluster.sleep(5_000_000);
      const outcome = outcomes.get(options);
      if (outcome !== undefined)
        recorder.event({
          at: world.now(),
          node,
          kind: 'note',
          name: hookOutcomeNote,
          data: outcomeOf(action, outcome),
        });
      if (outcome?.type === 'fail') record([], `refused: ${outcome.error}`);
      if (outcome?.type === 'info') record([], `outcome unknown: ${outcome.error}`);
      return undefined;
    },
  };
}

const outcomeOf = (action: string, completion: Completion): HookOutcome => ({
  action,
  type: completion.type,
  ...(completion.notes?.declined && { declined: true }),
  ...((hasErrorKind(completion, 'timeout') || hasErrorKind(completion, 'unreachable')) && { isUnanswered: true }),
});
