/** Runs an action alone and without faults, to learn which calls it causes and how long they take. */
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Nanos, Operation } from '../../core/model/types.ts';
import { preview } from '../mistakes.ts';
import { type Point, pointsOf, regularCalls, type Sample } from './points.ts';
import type { Session } from './session.ts';
import { linkOf, numbered, startOf } from './traffic.ts';

/** What an action does when nothing goes wrong. */
export interface Profile {
  readonly points: readonly Point[];
  /** The names of the calls that every request makes. */
  readonly expected: readonly string[];
  /** Calls that were seen too rarely to be the action's own. */
  readonly ignored: readonly string[];
  /** From the request to its last call. */
  readonly duration: Nanos;
  /** A request that causes no call for this long has finished, or is waiting for a timeout. */
  readonly quiet: Nanos;
  readonly slowestCall: Nanos;
}

const sampleCount = 3;
/** Requests that run before the samples. They fill pools and caches, and expose violations that need no fault. */
const warmUpCount = 10;
/** How many rejected requests in a row are tolerated. */
export const maxRejections = 20;
/** Work that no invariant waits for is seen if it starts within this time. */
const sampleQuiet = milliseconds(1200);

export function refusalOf({ completion }: Operation): string {
  if (completion.type === 'ok') return 'accepted';
  return completion.output === undefined ? completion.error : preview(completion.output);
}

/** Resolves to whether the invariants hold afterwards. */
export async function warmUp(session: Session, action: string): Promise<boolean> {
  for (let count = 0; count < warmUpCount; count++) {
    const request = session.fresh(action);
    await session.conclude(request, session.send(request));
    // If a plain repeat has a second effect, no fault is to blame for that.
    if (session.isIdempotent(action) && count % 3 === 0) await session.conclude(request, session.send(request));
  }
  await session.untilQuiet(session.now(), `${action}-`, milliseconds(300));
  return session.settle();
}

/** Resolves to the reason if the action was never accepted, and to undefined if an invariant did not hold. */
export async function discover(session: Session, action: string): Promise<Profile | string | undefined> {
  const samples: Sample[] = [];
  await session.untilQuiet(session.now(), `${action}-`, sampleQuiet);
  for (let rejections = 0; samples.length < sampleCount; ) {
    const request = session.fresh(action);
    const since = session.now();
    const operation = await session.ended(session.send(request));
    const isAccepted = operation.completion.type === 'ok';
    await session.untilQuiet(since, request.key, milliseconds(200));
    if (!(await session.settle())) return undefined;
    if (operation.completion.type !== 'fail') await session.untilQuiet(since, request.key, sampleQuiet);
    if (!isAccepted && ++rejections >= maxRejections) {
      if (samples.length > 0) break;
      return `none of ${rejections} \`${action}\` requests was accepted (${refusalOf(operation)})`;
    }
    if (!isAccepted) continue;
    await session.calls.flush();
    const calls = numbered(session.ownSince(since, request.key));
    samples.push({ sentAt: since, answeredAt: operation.returnedAt ?? since, calls });
  }
  return profileOf(action, samples);
}

function profileOf(action: string, samples: readonly Sample[]): Profile {
  const regular = regularCalls(samples);
  const all = samples.flatMap(({ calls }) => calls);
  const timelines = samples.map(({ sentAt, calls }) => [
    sentAt,
    ...calls.filter(({ name }) => regular.has(name)).map((call) => call.answeredAt ?? startOf(call)),
  ]);
  const gaps = timelines.flatMap((times) => times.slice(1).map((time, index) => time - (times[index] as Nanos)));
  const latencies = all.filter(({ name }) => regular.has(name)).map((call) => (call.answeredAt ?? 0) - startOf(call));
  const rare = all.filter(({ name }) => !regular.has(name));
  return {
    points: pointsOf(action, samples),
    expected: [...regular].filter((name) => all.filter((call) => call.name === name).length === samples.length),
    ignored: [...new Set(rare.map((call) => `${linkOf(call)}: ${call.label}`))],
    duration: Math.max(...timelines.map((times) => Math.max(...times) - Math.min(...times))),
    quiet: Math.min(seconds(3), Math.max(milliseconds(200), ...gaps.map((gap) => 2 * gap))),
    slowestCall: Math.max(0, ...latencies),
  };
}
