/** Runs each flow without faults, to learn the calls of its steps, how long their work takes, and what changes by itself. */

import { isWrite } from '../../core/calls/effects.ts';
import { isControl } from '../../core/calls/transactions.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Nanos, Operation } from '../../core/model/types.ts';
import { groupsOf } from '../../core/util/groups.ts';
import { nextStep } from '../actions/steps.ts';
import type { Changes } from '../changes/observer.ts';
import { refusalOf } from '../crash/discover.ts';
import { narrowed } from '../crash/points.ts';
import type { Session } from '../crash/session.ts';
import { sampleQuiet } from '../crash/steps.ts';
import { familyOf, type NumberedCall, numbered, startOf, statementOf } from '../crash/traffic.ts';
import { cleaner, factsOfChanges } from './facts.ts';
import { type Instance, isAccepted, type Lab, withOutput } from './lab.ts';
import { look } from './scene.ts';

/** What a step that writes does when nothing goes wrong. */
export interface Learned {
  readonly step: string;
  /** The calls that it made both times. */
  readonly calls: readonly NumberedCall[];
  readonly operation: Operation;
  /** The tables that it changed. */
  readonly tables: ReadonlySet<string>;
  /** The first step of the flow that makes the same calls, and so probably runs the same code. */
  readonly like: string;
}

const waits = {
  simulated: { delayed: seconds(65), periodic: seconds(65) },
  real: { delayed: seconds(5), periodic: seconds(12) },
};

/**
 * Fills caches, lets the application create what it creates on first use, and reports the mistakes in the flows as a load would.
 * Resolves to how long the work of a step may pause.
 */
export async function warmUp(session: Session, firstSteps: readonly string[]): Promise<Nanos> {
  const since = session.now();
  for (const first of firstSteps) {
    let request = session.fresh(first);
    for (let step = session.application.actions.get(first)?.step; step !== undefined; ) {
      const { completion } = await session.ended(session.send(request));
      const next = nextStep(session.application.actions, request, completion.type === 'ok' ? completion.output : null);
      if (next === undefined || (completion.type !== 'ok' && !step.isRead)) break;
      request = { ...request, ...next };
      step = session.application.actions.get(next.action)?.step;
    }
  }
  const { delayed, periodic } = session.isSimulated() ? waits.simulated : waits.real;
  const end = session.now();
  const late = () =>
    session.ownSince(since, session.prefixOf(firstSteps[0] ?? '')).filter((call) => startOf(call) > end + sampleQuiet);
  await session.wait(delayed, 'delayed work');
  await session.calls.flush();
  if (late().length === 0) return sampleQuiet;
  const idle = await session.observeIdleAgain(periodic);
  session.addBackground(idle);
  const own = session.ownSince(since, session.prefixOf(firstSteps[0] ?? ''));
  // Work that waits for a slow poll may take a whole period. A broker that pushes a message has none.
  const periods = own
    .filter(({ isPush }) => !isPush)
    .filter((call) => call.isPoll || idle.some(({ request }) => request === call.request))
    .map(
      (poll) =>
        periodic /
        Math.max(1, idle.filter((call) => call.from === poll.from && statementOf(call) === statementOf(poll)).length),
    );
  return Math.round(
    Math.max(
      sampleQuiet,
      ...late()
        .filter(isWrite)
        .map((call) => startOf(call) - end + seconds(1)),
      ...periods.map((period) => 1.5 * period),
    ),
  );
}

interface Sample {
  readonly operation: Operation;
  readonly calls: readonly NumberedCall[];
  readonly tables: readonly string[];
}

/** Resolves to the steps that write, up to the first one that is not accepted, and to the reason for that. */
export async function learnFlow(lab: Lab, first: string, pause: Nanos): Promise<{ steps: Learned[]; doubt?: string }> {
  const { session } = lab;
  const samples: Sample[] = [];
  let doubt: string | undefined;
  for (const round of [1, 2]) {
    let [instance] = lab.fresh(first, 1) as [Instance];
    for (const step of lab.stepsAround(first)) {
      if (lab.isRead(step)) {
        instance = withOutput(instance, await lab.perform(instance, step));
        continue;
      }
      session.status(`learning what \`${step}\` does`);
      await look(lab, instance, step);
      await session.controls.sleep(milliseconds(50));
      addNoise(lab, await lab.drain());
      const operation = await session.ended(lab.send(instance, step));
      if (!isAccepted(operation)) doubt = `\`${step}\` was not accepted without any fault (${refusalOf(operation)})`;
      if (!isAccepted(operation)) break;
      instance = withOutput(instance, operation);
      const wait =
        round === 1 || samples.some((one) => one.operation.action === step && hasTail(one)) ? pause : milliseconds(200);
      await session.controls.sleep(wait);
      await session.untilQuiet(operation.calledAt, instance.key, wait);
      const { stores, providers } = await lab.drain();
      samples.push({
        operation,
        calls: await callsOf(session, operation),
        tables: [...stores, ...providers].map(({ table }) => table),
      });
    }
  }
  const learned = groupsOf(samples, ({ operation }) => operation.action).filter((both) => both.length === 2);
  const codeOf = (both: readonly Sample[]): string =>
    commonCalls(both.map(({ calls }) => calls))
      .map(statementOf)
      .join();
  const steps = learned.map((both): Learned => {
    const { operation, tables } = both[1] as Sample;
    const calls = commonCalls(both.map((one) => one.calls));
    const gaps = both.flatMap((one) =>
      one.calls.slice(1).map((call, index) => startOf(call) - startOf(one.calls[index] ?? call)),
    );
    const writes = calls.filter(isWrite).map(familyOf);
    if (both.some(hasTail))
      lab.tails.set(operation.action, { writes, pause: Math.max(pause, ...gaps.map((gap) => 1.5 * gap)) });
    const like = learned.find((other) => codeOf(other) === codeOf(both))?.[0].operation.action ?? operation.action;
    return {
      step: operation.action,
      calls,
      operation,
      tables: new Set(tables.filter((table) => !lab.noise.has(table))),
      like,
    };
  });
  doubt ??= whyBlind(lab, first);
  return { steps, ...(doubt !== undefined && { doubt }) };
}

/** A read that finds nothing at any stage of the flow has a wrong path, and would hide every difference. */
function whyBlind(lab: Lab, first: string): string | undefined {
  const attemptsOf = (read: string): readonly Operation[] =>
    lab.session.requests().filter(({ action }) => action === read);
  const finds = ({ completion }: Operation): boolean =>
    completion.type === 'ok' && completion.notes?.notFound === undefined;
  const last = lab
    .stepsAround(first)
    .filter(lab.isRead)
    .map(attemptsOf)
    .find((attempts) => !attempts.some(finds))
    ?.at(-1);
  return last && `the read \`${last.action}\` never succeeded (${isAccepted(last) ? 'HTTP 404' : refusalOf(last)})`;
}

/** Whether it went on after its answer, or handed work to a service that may be slower another time. */
function hasTail({ operation: { returnedAt = 0 }, calls }: Sample): boolean {
  const served = new Set([calls[0]?.from ?? '', ...calls.map(({ to }) => to)].map(serviceOf));
  return calls.some(
    (call) =>
      !isControl(call) &&
      (call.isPoll || !served.has(serviceOf(call.from)) || (isWrite(call) && call.sentAt > returnedAt)),
  );
}

/** The calls that the request has caused so far. */
export async function callsOf(session: Session, { calledAt, key = '' }: Operation): Promise<readonly NumberedCall[]> {
  await session.calls.flush();
  return numbered(session.ownSince(calledAt, key).filter((call) => startOf(call) >= calledAt));
}

/** Those of the last run that every run made. The others are cache misses, jobs, or the set-up of a connection. */
export const commonCalls = (runs: readonly (readonly NumberedCall[])[]): readonly NumberedCall[] =>
  narrowedCalls(runs.at(-1) ?? [], (call) => runs.every((calls) => calls.some(({ name }) => name === call.name)));

const narrowedCalls = (
  calls: readonly NumberedCall[],
  isKept: (call: NumberedCall) => boolean,
): readonly NumberedCall[] => narrowed({ calls, input: null, sentAt: 0, answeredAt: 0, endedAt: 0 }, isKept).calls;

/** A table that grows by itself is noise as a whole. Of any other, only the columns that changed are. */
export function addNoise(lab: Lab, { stores }: Changes): void {
  for (const { subject, path } of factsOfChanges('at once', 'store', stores, cleaner('\0', new Map())))
    lab.noise.add(subject + path);
}
