/** Shared parts of protocol rules: typed steps, assertions, time comparisons, and faults that provoke rare steps. */
import type { Cause, NodeStep, Rules } from '#harness/core/model/rules';
import type { FaultRule } from '#harness/core/model/target';
import type { Nanos, NodeId, VariantSettings } from '#harness/core/model/types';
import { field } from './fields.ts';
import { within } from './scenario.ts';

export interface ProtocolStep<Message, State> extends Omit<NodeStep, 'sent' | 'state'> {
  /** The state after the previous step of this process. In its first step, this is the same object as `state`. */
  readonly before: State;
  readonly state: State;
  readonly sent: readonly { readonly to: NodeId; readonly body: Message }[];
  /** The message that caused the step, if any. */
  readonly received: Message | undefined;
  /** The sender of that message. For other causes, the node itself. */
  readonly peer: NodeId;
  /** The name of the timer that caused the step, if any. */
  readonly timer: string | undefined;
}

export interface RuleContext<Settings> {
  readonly settings: Settings;
  readonly nodes: readonly NodeId[];
  /** Asserts a rule. Write `rule` as a lower-case sentence without a full stop. */
  demand(holds: boolean, rule: string): void;
}

/**
 * Creates rules that report the first failed assertion of a run.
 *
 * @param forRun returns a function that is called when a process starts and returns the check for that process's steps
 */
export const protocolRules =
  <Settings>(
    settingsOf: (variant: VariantSettings) => Settings,
    forRun: (context: RuleContext<Settings>) => (start: NodeStep) => (step: NodeStep) => void,
  ): Rules =>
  (variant, nodes) => {
    let violated: string | undefined;
    const demand = (holds: boolean, rule: string): void => {
      if (!holds) violated ??= rule;
    };
    const forProcess = forRun({ settings: settingsOf(variant), nodes, demand });
    const started = new Set<NodeId>();
    const processes = new Map<NodeId, (step: NodeStep) => void>();
    return (step) => {
      if (violated !== undefined) return undefined;
      // A sync started by the factory of a node's first process can complete before the `start` step.
      const isStart = step.cause.kind === 'start';
      if (!processes.has(step.node) || (isStart && started.has(step.node))) processes.set(step.node, forProcess(step));
      if (isStart) started.add(step.node);
      processes.get(step.node)?.(step);
      if (violated === undefined) return undefined;
      return {
        name: 'protocol-violation',
        because: `Protocol violation at ${step.node} while handling ${describeCause(step.cause)}: ${violated}`,
      };
    };
  };

function describeCause(cause: Cause): string {
  if (cause.kind === 'message') return `${field(cause.body, 'type') ?? field(cause.body, 'kind')} from ${cause.from}`;
  return cause.kind === 'timer' ? `timer ${cause.name}` : `a ${cause.kind}`;
}

export function stepOf<Message, State>(
  { node, from, to, cause, sent, answers, disk, timers }: NodeStep,
  state: State,
  before: State = state,
): ProtocolStep<Message, State> {
  return {
    node,
    from,
    to,
    cause,
    answers,
    disk,
    timers,
    state,
    before,
    sent: sent as ProtocolStep<Message, State>['sent'],
    received: cause.kind === 'message' ? (cause.body as Message) : undefined,
    peer: cause.kind === 'message' ? cause.from : node,
    timer: cause.kind === 'timer' ? cause.name : undefined,
  };
}

/** Applies `rules` to each step of one process. The node's `inspect` must return a new object on every call. */
export function eachStep<Message, State>(
  ...rules: readonly ((step: ProtocolStep<Message, State>) => void)[]
): (step: NodeStep) => void {
  let before: State | undefined;
  return (untyped) => {
    const step = stepOf<Message, State>(untyped, untyped.state as State, before);
    before = step.state;
    for (const rule of rules) rule(step);
  };
}

type Named<Name> = { readonly type: Name } | { readonly kind: Name };

/** Returns the messages of the given `type` or `kind` that a step sent. */
export const allSent = <Message extends Named<string>, const Name extends string>(
  { sent }: ProtocolStep<Message, unknown>,
  name: Name,
) =>
  sent.filter(({ body }) => ('type' in body ? body.type : body.kind) === name) as {
    readonly to: NodeId;
    readonly body: Extract<Message, Named<Name>>;
  }[];

/** Deep equality that includes field order, because hashes depend on it. */
export const jsonEquals = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Whether exactly one message was sent to each of `nodes`, and none to any other node. */
export const areSentTo = (sent: readonly { readonly to: NodeId }[], nodes: readonly NodeId[]): boolean =>
  sent.length === nodes.length && nodes.every((node) => sent.some(({ to }) => to === node));

/** Returns the duration of the named timer, if this step set it. */
export const timerOf = ({ timers }: Pick<NodeStep, 'timers'>, name: string): Nanos | undefined =>
  timers.findLast((timer) => timer.name === name)?.after;

export const appendsOf = ({ disk }: Pick<NodeStep, 'disk'>): number =>
  disk.filter(({ operation }) => operation === 'append').length;

/**
 * The interval in which a step read its clock. The exact instant is unknown, so rules permit an action if the time
 * `mayHavePassed`, and require it only if the time `hasPassed`.
 */
export type StepInterval = Pick<NodeStep, 'from' | 'to'>;
export const never: StepInterval = { from: Number.NEGATIVE_INFINITY, to: Number.NEGATIVE_INFINITY };
export const mayHavePassed = (time: Nanos, since: StepInterval, now: StepInterval): boolean =>
  now.to - since.from >= time;
export const hasPassed = (time: Nanos, since: StepInterval, now: StepInterval): boolean => now.from - since.to > time;

/** A short, recurring fault with little recovery time in between. */
export const recurring = (
  nemesis: string,
  options: FaultRule['options'] = {},
  lasts = within(100, 500),
): FaultRule => ({
  nemesis,
  options,
  lasts,
  first: within(300, 1500),
  gap: within(300, 1200),
});

export const lateMessages: readonly FaultRule[] = [
  recurring('duplicate', { target: 'all', share: 0.3 }, within(400, 900)),
  recurring('reorder', { target: 'all', byMs: 400 }, within(300, 900)),
  recurring('clog', { target: 'random' }),
  recurring('disk-slow', { byMs: 120 }),
];
