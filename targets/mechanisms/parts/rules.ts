/** What the rules of all protocols share: a step with the types of its protocol, demands, moments, and faults that make rare steps common. */
import type { Cause, NodeStep, Rules } from '../../../harness/core/model/rules.ts';
import type { FaultRule } from '../../../harness/core/model/target.ts';
import type { Nanos, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { field } from './fields.ts';
import { within } from './scenario.ts';

export interface Step<Message, State> extends Omit<NodeStep, 'sent' | 'state'> {
  /** What the process showed after its last step; in its first the same as `state`. */
  readonly before: State;
  readonly state: State;
  readonly sent: readonly { readonly to: NodeId; readonly body: Message }[];
  /** Where a message is the cause: what it says, and who sent it. */
  readonly heard: Message | undefined;
  readonly peer: NodeId;
  /** Where a timer is. */
  readonly timer: string | undefined;
}

export interface RuleContext<Settings> {
  readonly settings: Settings;
  readonly nodes: readonly NodeId[];
  /** @param rule as a sentence without a full stop */
  demand(holds: boolean, rule: string): void;
}

/**
 * Reports the first demand of a run that does not hold.
 *
 * @param ofRun what it returns is called when a process starts, and gives the rule for all steps of that process
 */
export const protocolRules =
  <Settings>(
    settingsOf: (variant: VariantSettings) => Settings,
    ofRun: (context: RuleContext<Settings>) => (start: NodeStep) => (step: NodeStep) => void,
  ): Rules =>
  (variant, nodes) => {
    let broken: string | undefined;
    const demand = (holds: boolean, rule: string): void => {
      if (!holds) broken ??= rule;
    };
    const ofProcess = ofRun({ settings: settingsOf(variant), nodes, demand });
    const started = new Set<NodeId>();
    const processes = new Map<NodeId, (step: NodeStep) => void>();
    return (step) => {
      if (broken !== undefined) return undefined;
      // A sync that the factory of a node's first process began may end before that is started.
      const isStart = step.cause.kind === 'start';
      if (!processes.has(step.node) || (isStart && started.has(step.node))) processes.set(step.node, ofProcess(step));
      if (isStart) started.add(step.node);
      processes.get(step.node)?.(step);
      if (broken === undefined) return undefined;
      return { name: 'protocol-violation', because: `${step.node} broke a rule on ${inWords(step.cause)}: ${broken}` };
    };
  };

function inWords(cause: Cause): string {
  if (cause.kind === 'message') return `${field(cause.body, 'type') ?? field(cause.body, 'kind')} from ${cause.from}`;
  return cause.kind === 'timer' ? `its timer ${cause.name}` : `a ${cause.kind}`;
}

export function stepOf<Message, State>(
  { node, from, to, cause, sent, answers, disk, timers }: NodeStep,
  state: State,
  before: State = state,
): Step<Message, State> {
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
    sent: sent as Step<Message, State>['sent'],
    heard: cause.kind === 'message' ? (cause.body as Message) : undefined,
    peer: cause.kind === 'message' ? cause.from : node,
    timer: cause.kind === 'timer' ? cause.name : undefined,
  };
}

/** For the steps of one process, whose `inspect` gives a new value each time. */
export function eachStep<Message, State>(
  ...rules: readonly ((step: Step<Message, State>) => void)[]
): (step: NodeStep) => void {
  let before: State | undefined;
  return (plain) => {
    const step = stepOf<Message, State>(plain, plain.state as State, before);
    before = step.state;
    for (const rule of rules) rule(step);
  };
}

type Named<Name> = { readonly type: Name } | { readonly kind: Name };

/** What a step has sent of this `type` or `kind`. */
export const allSent = <Message extends Named<string>, const Name extends string>(
  { sent }: Step<Message, unknown>,
  name: Name,
) =>
  sent.filter(({ body }) => ('type' in body ? body.type : body.kind) === name) as {
    readonly to: NodeId;
    readonly body: Extract<Message, Named<Name>>;
  }[];

/** Also in the order of their fields, on which hashes depend. */
export const areAlike = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** One message to each of these nodes, and no other. */
export const goTo = (sent: readonly { readonly to: NodeId }[], nodes: readonly NodeId[]): boolean =>
  sent.length === nodes.length && nodes.every((node) => sent.some(({ to }) => to === node));

/** How long a timer that this step has set will take. */
export const timerOf = ({ timers }: Pick<NodeStep, 'timers'>, name: string): Nanos | undefined =>
  timers.findLast((timer) => timer.name === name)?.after;

export const appendsOf = ({ disk }: Pick<NodeStep, 'disk'>): number =>
  disk.filter(({ operation }) => operation === 'append').length;

/** A node has looked at its clock at some moment of a step: so a rule allows what it may have seen, and asks for what it must have. */
export type Moment = Pick<NodeStep, 'from' | 'to'>;
export const never: Moment = { from: Number.NEGATIVE_INFINITY, to: Number.NEGATIVE_INFINITY };
export const mayHavePassed = (time: Nanos, since: Moment, now: Moment): boolean => now.to - since.from >= time;
export const hasPassed = (time: Nanos, since: Moment, now: Moment): boolean => now.from - since.to > time;

/** A short fault with little time to recover in between. */
export const again = (nemesis: string, options: FaultRule['options'] = {}, lasts = within(100, 500)): FaultRule => ({
  ...{ nemesis, options, lasts },
  first: within(300, 1500),
  gap: within(300, 1200),
});

export const lateMessages: readonly FaultRule[] = [
  again('duplicate', { target: 'all', share: 0.3 }, within(400, 900)),
  again('reorder', { target: 'all', byMs: 400 }, within(300, 900)),
  again('clog', { target: 'random' }),
  again('disk-slow', { byMs: 120 }),
];
