/** How a history stores a step of a flow: as an operation of the action `<flow>.<step>`, whose input carries all that it needs. */
import type { Invocation, Json, JsonObject, JsonPath } from './types.ts';

/** A change to the request that a step sends. Each path starts with `url` or `body`. */
export type RequestEdit =
  | { readonly do: 'reverse' | 'swap'; readonly at: readonly JsonPath[] }
  | { readonly do: 'set'; readonly at: readonly JsonPath[]; readonly to: number };

export type StepInput = {
  /** What the flow's `input` returned. */
  readonly input: Json;
  /** The outputs of the earlier steps, by name. */
  readonly outputs: JsonObject;
  /** The user who sends it, if not the one whose turn it is. */
  readonly user?: number;
  /** It is sent with other cookies or a second login, as from another device. */
  readonly inSecondSession?: true;
  /** It is sent out of the flow's order or after a fault, so an output may be missing and its function may throw. */
  readonly isProbe?: true;
  /** How a probe differs from the request that the step would send. */
  readonly edit?: RequestEdit;
};

/** Undefined for any other operation. */
export function stepInputOf({ action = '', input }: Partial<Invocation>): StepInput | undefined {
  const isStep = action.includes('.') && typeof input === 'object' && input && 'input' in input && 'outputs' in input;
  return isStep ? (input as StepInput) : undefined;
}

/** The input that the test drew, without the outputs that a step carries. */
export const drawnInputOf = (invocation: Partial<Invocation>): Json =>
  (stepInputOf(invocation) ?? invocation).input ?? null;

/** The action of a request in a recorded suite, such as `suite.POST /carts/:id/pay#3fa2@17`. */
export const recordedStep = (route: string, shape: string, position: number): string =>
  `suite.${route}#${shape}@${position}`;

const recorded = /^(?<id>suite\.(?<route>.+)#[\da-f]{4})(@\d+)?$/;

/** The step as the IDs of points have it. A recorded one loses its position, which changes with the suite. */
export const stepIdOf = (action: string): string => recorded.exec(action)?.groups?.id ?? action;

/** `pay` for `buy.pay`, and the route of a recorded step. */
export const stepNameOf = (action: string): string =>
  recorded.exec(action)?.groups?.route ?? action.slice(action.lastIndexOf('.') + 1);

/** The key of its output in `outputs`. */
export const outputNameOf = (action: string): string => (recorded.test(action) ? action : stepNameOf(action));

/** `buy.pay`, or the route of a recorded step. */
export const shownNameOf = (action: string): string => (recorded.test(action) ? stepNameOf(action) : action);

export const isRecordedStep = (action: string): boolean => recorded.test(action);

/** The routes in the ID of a suite's point. For any other point, the step or action with which its ID starts. */
export function stepsOfPoint(id: string): readonly string[] {
  return id.match(/suite\..+?#[\da-f]{4}/g)?.map(stepNameOf) ?? id.split('/', 1);
}
