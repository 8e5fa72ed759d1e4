/** Turns the calls of an action into crash points: a fault at a call, and the window that it opens. */

import { isCommit } from '../../core/calls/effects.ts';
import { type CallFault, type CallPoint, stubFaults } from '../../core/faults/cluster.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import type { Call, Json, Nanos } from '../../core/model/types.ts';
import { type NumberedCall, startOf } from './traffic.ts';

/** One request without faults. */
export interface Sample {
  readonly input: Json;
  /** When the recording of its calls ended. */
  readonly endedAt: Nanos;
  readonly sentAt: Nanos;
  readonly answeredAt: Nanos;
  readonly calls: readonly NumberedCall[];
}

export interface Point {
  /** The same in every run of the same application, such as `order/api/kill-before/redis:LPUSH`. */
  readonly id: string;
  readonly action: string;
  /** The service that makes the call. */
  readonly caller: string;
  readonly fault: CallFault;
  /** Such as `api → redis: LPUSH`. */
  readonly call: string;
  /** Such as "api killed after `db: COMMIT`, before `redis: LPUSH`". */
  readonly window: string;
  /** It is tried only if it is named, like a `kill-after` that opens the same window as the next call's `kill-before`. */
  readonly isRedundant: boolean;
  /** Lower ranks are tried first: a hold between a check and its write, a kill between two effects, a lost reply to an effect. */
  readonly rank: number;
  /** The calls as they were recorded, and the request that caused them. */
  readonly examples: readonly Call[];
  readonly sample: Sample;
  /** Only some requests cause the call. */
  readonly isRare: boolean;
  trap(key: string): CallPoint;
}

/** Calls that are sent together, before the first is answered. No fault can come between them. */
type Step = readonly [NumberedCall, ...NumberedCall[]];

const lastOf = (step: Step): NumberedCall => step.at(-1) as NumberedCall;
const endOf = (step: Step): Nanos => lastOf(step).answeredAt ?? Number.POSITIVE_INFINITY;

function stepsOf(calls: readonly NumberedCall[]): readonly Step[] {
  const steps: [NumberedCall, ...NumberedCall[]][] = [];
  for (const call of calls) {
    const open = steps.findLast(([first]) => first.connection === call.connection);
    if (open !== undefined && !open[0].isPoll && call.sentAt < Math.max(open[0].answeredAt ?? 0, open[0].sentAt + 1))
      open.push(call);
    else steps.push([call]);
  }
  return steps;
}

/** `db: COMMIT #2`, or `redis: XACK, XDEL` for a pipeline. */
function nameOf(step: Step): string {
  const commands = step.filter(({ label }) => label !== 'MULTI' && label !== 'EXEC');
  const labels = (commands.length > 0 ? commands : step).map(({ label }) => label);
  const suffix = step.length === 1 ? suffixOf(step[0]) : '';
  return `${serviceOf(step[0].to)}: ${[...new Set(labels)].join(', ')}${suffix && ` ${suffix}`}`;
}

const suffixOf = ({ number, branch }: NumberedCall): string =>
  branch ? `(${branch})` : number > 1 ? `#${number}` : '';

/**
 * The names of the calls that belong to the action. A call that most samples lack and that does not mention the key is a
 * rare background job, or the setup of a connection.
 */
export function regularCalls(samples: readonly Sample[]): ReadonlySet<string> {
  const all = samples.flatMap(({ calls }) => calls);
  const isRegular = ({ name, hasKey }: NumberedCall): boolean =>
    hasKey || 2 * all.filter((other) => other.name === name).length > samples.length;
  return new Set(all.filter(isRegular).map(({ name }) => name));
}

export const hasCall = ({ calls }: Sample, name: string): boolean => calls.some((call) => call.name === name);

/**
 * The points of an action, in the order of its calls.
 *
 * @param branches further requests, each with its regular calls and with rare ones that get points too
 */
export function pointsOf(
  action: string,
  samples: readonly Sample[],
  branches: readonly Sample[] = [],
): readonly Point[] {
  const regular = regularCalls(samples);
  const isRare = ({ name }: NumberedCall): boolean => !samples.every((sample) => hasCall(sample, name));
  const pointsAt = (isKept: (call: NumberedCall) => boolean): readonly Point[] =>
    samples.flatMap((sample) => pointsOfSample(action, { ...sample, calls: sample.calls.filter(isKept) }, isRare));
  const points = new Map<string, Point>();
  for (const point of [
    ...pointsAt(({ name }) => regular.has(name)),
    ...branches.flatMap((sample) => pointsOfSample(action, sample, isRare)).filter((point) => point.isRare),
  ]) {
    if (points.get(point.id)?.isRedundant !== false) points.set(point.id, point);
  }
  // A pipeline that begins or ends with a lookalike can also be named by its other calls.
  for (const point of pointsAt(({ name, isLookalike }) => regular.has(name) && !isLookalike)) {
    if (!points.has(point.id)) points.set(point.id, { ...point, isRedundant: true });
  }
  return [...points.values()];
}

function pointsOfSample(action: string, sample: Sample, isRareCall: (call: NumberedCall) => boolean): readonly Point[] {
  const steps = stepsOf(sample.calls);
  const precedes = (a: Step, b: Step): boolean => a !== b && a[0].from === b[0].from && endOf(a) <= startOf(b[0]);
  return steps.flatMap((step) => {
    const [first] = step;
    const [previous, next] = [steps.findLast((a) => precedes(a, step)), steps.find((b) => precedes(step, b))];
    const caller = serviceOf(first.from);
    const answered = step.findLast(({ isOneWay }) => !isOneWay);
    const isRare = step.some(isRareCall);
    const between = (after: Step | undefined, before: Step | undefined): string =>
      [after && `after \`${nameOf(after)}\``, before && `before \`${nameOf(before)}\``].filter(Boolean).join(', ');
    const point = (fault: CallFault, window: string, rank: number, isRedundant = false): Point => {
      const call = fault === 'kill-after' ? lastOf(step) : fault === 'lose-reply' ? (answered ?? first) : first;
      const id = `${action}/${caller}/${fault}/${serviceOf(call.to)}:${call.label}${suffixOf(call)}`;
      const trap = (key: string): CallPoint => trapOf(call, fault, key);
      const origin = { examples: step, sample, isRare };
      return {
        id,
        action,
        caller,
        fault,
        call: `${caller} → ${nameOf(step)}`,
        window,
        isRedundant,
        rank,
        trap,
        ...origin,
      };
    };
    // A statement before its commit has no lasting effect.
    const isLasting = isCommit(lastOf(step)) || !['postgres', 'mysql'].includes(first.protocol);
    const followsRead = previous !== undefined && /^(SELECT|H?GET|EXISTS)\b/.test(lastOf(previous).label);
    // A rare call and its neighbor are tried with different inputs.
    const isSameWindow =
      next !== undefined && !isRare && !next.some(isRareCall) && !next[0].isPoll && !answersBetween(step, next, sample);
    const onRequest = [
      point('kill-before', `${caller} killed ${between(previous, step)}`, isHandover(previous, step) ? 1 : 7),
      point('hold', `${caller} held ${between(previous, step)}`, followsRead ? 0 : isLasting ? 3 : 6),
    ];
    for (const fault of first.isToStub ? stubFaults : []) {
      onRequest.push(point(fault, `${caller} got a ${fault.slice(-3)} for \`${nameOf(step)}\``, 2));
    }
    const lost = `${first.isPush ? '' : 'the reply to '}\`${nameOf(step)}\``;
    const afterRank = isHandover(step, next) ? 1 : isLasting ? 4 : 7;
    return [
      ...(first.isPoll ? [] : onRequest),
      ...(answered ? [point('lose-reply', `${caller} lost ${lost}`, isLasting ? 2 : 5)] : []),
      point('kill-after', `${caller} killed ${between(step, next)}`, afterRank, isSameWindow),
    ];
  });
}

/** Whether one effect is complete and the next has not begun: after a commit, or between two callees. */
const isHandover = (a: Step | undefined, b: Step | undefined): boolean =>
  a !== undefined && b !== undefined && (isCommit(lastOf(a)) || serviceOf(a[0].to) !== serviceOf(b[0].to));

/** Whether the client or another service gets an answer between two calls. A kill before and after that answer differ. */
function answersBetween(a: Step, b: Step, { answeredAt, calls }: Sample): boolean {
  const answers = calls.filter(({ to }) => to === a[0].from).map((call) => call.answeredAt ?? 0);
  const isServing = a[0].from === calls[0]?.from;
  return [...answers, ...(isServing ? [answeredAt] : [])].some((at) => at > endOf(a) && at < b[0].sentAt);
}

function trapOf(call: NumberedCall, fault: CallFault, key: string): CallPoint {
  const { from, to, occurrence, follows, except } = call;
  const matching = ({ label, hasKey, isPoll }: Pick<NumberedCall, 'label' | 'hasKey' | 'isPoll'>) => ({
    label,
    ...(hasKey && { contains: key }),
    ...(isPoll && { skipEmpty: true }),
  });
  const link = { from: serviceOf(from), to: serviceOf(to) };
  return {
    ...link,
    ...matching(call),
    occurrence,
    fault,
    ...(except && { except }),
    ...(follows && { after: matching(follows) }),
  };
}
