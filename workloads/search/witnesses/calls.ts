/** The operations and hooks that the move `call-each` calls. The load alone may leave one out, or send it only during faults. */

import { isOk } from '#harness/core/measure/outcomes';
import { commonestError } from '#harness/core/measure/serving';
import { type HookOutcome, hookOutcomeNote, type StepControls } from '#harness/core/model/steps';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Generation, Watches } from '../generation.ts';
import { firstWait, hasEvents, watchChange } from '../play/watch-checks.ts';
import { receivedBy } from '../play/watches.ts';
import type { Aim } from './aims.ts';

export interface Call extends Pick<Aim, 'name' | 'isSeenIn' | 'lackIn'> {
  /** Makes one attempt at this node. The move repeats it until the history shows a success. @param number counts from 0 */
  attempt(node: NodeId, number: number): Promise<unknown>;
}

export const callsOf = (controls: StepControls, generation: Generation): Call[] => [
  ...(generation.calls ?? []),
  ...(generation.watches === undefined ? [] : [resumedWatch(controls, generation.watches, generation.reactsWithin)]),
  ...hookCalls(controls, generation),
];

type IsOfIt = (operation: Operation) => boolean;

/** @param isOfIt tells its operations from others. Default: by their action. */
export const operationCall = (name: string, attempt: Call['attempt'], isOfIt?: IsOfIt): Call => ({
  ...operationSucceeded(name, isOfIt),
  attempt,
});

export const operationSucceeded = (
  name: string,
  isOfIt: IsOfIt = ({ action }) => action === name,
): Omit<Call, 'attempt'> => ({
  name,
  isSeenIn: ({ operations }) => operations.some((one) => isOfIt(one) && isOk(one)),
  lackIn: ({ operations }) => `no \`${name}\` succeeded${errorsOf(operations.filter(isOfIt))}`,
});

export const errorsOf = (attempts: readonly Operation[]): string =>
  attempts.length === 0 || attempts.every(isOk) ? '' : ` (${commonestError(attempts)})`;

export const hookOutcomesIn = ({ events }: History): HookOutcome[] =>
  events.filter(({ name }) => name === hookOutcomeNote).map(({ data }) => data as HookOutcome);

export const describeFailedHook = (action: string): string => `the hook \`${action}\` never succeeded`;

export const hookSucceeded = (action: string): Omit<Call, 'attempt'> => ({
  name: action,
  isSeenIn: (history) => hookOutcomesIn(history).some((call) => call.action === action && call.type === 'ok'),
  lackIn: () => describeFailedHook(action),
});

function hookCalls({ clientNodes, hook, random }: StepControls, generation: Generation): Call[] {
  const { crashes, replicas, actionOfHook = (name: string): string => name } = generation;
  const chores = new Set(clientNodes.flatMap((node) => Object.keys(crashes.hooksAt?.(node) ?? {})));
  const calls = [...chores].map(
    (name): Call => ({
      ...hookSucceeded(actionOfHook(name)),
      attempt: async (node) => crashes.hooksAt?.(node)[name]?.(),
    }),
  );
  if (!replicas?.hooks?.includes('transfer')) return calls;
  const transfer = (node: NodeId): Promise<unknown> =>
    hook({ action: 'transfer', node, input: random.pick(replicas.nodes().filter((other) => other !== node)) });
  return [...calls, { ...hookSucceeded(actionOfHook('transfer')), attempt: transfer }];
}

const isResumed = ({ action, input }: Operation): boolean => action === 'watch' && input !== null;

/** Resumes after the newest event, because a store need not keep any older version. */
function resumedWatch(controls: StepControls, watches: Watches, reactsWithin: Nanos): Call {
  return {
    name: 'watch',
    async attempt(node, number) {
      const wait = 2 ** number * firstWait * reactsWithin;
      const atNode = { ...watches, nodes: [node] };
      const { watches: fresh } = await watchChange(controls, atNode, wait);
      const newest = fresh.flatMap(receivedBy).at(-1)?.version;
      if (newest !== undefined) await watchChange(controls, atNode, wait, newest + 1);
    },
    isSeenIn: ({ operations }) => operations.filter(isResumed).some(hasEvents),
    lackIn: ({ operations }) => `no resumed watch received an event${errorsOf(operations.filter(isResumed))}`,
  };
}
