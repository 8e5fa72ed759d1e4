/** Finds the writes that only some requests cause, or that come late, by sending the inputs of earlier requests again. */

import { isCacheFill, isCommit, isWrite } from '../../core/calls/effects.ts';
import type { Nanos, Operation } from '../../core/model/types.ts';
import { coverageOf } from './coverage.ts';
import { hasCall, type Point, pointsOf, regularCalls, type Sample } from './points.ts';
import { record, sampleOf } from './sample.ts';
import type { Session } from './session.ts';
import { kindOf, type NumberedCall, numbered, type OwnCall, signatureOf, startOf } from './traffic.ts';

/** The calls so far that need a point, and that the action's samples give none. */
export async function rareCallsOf(
  session: Session,
  action: string,
  samples: readonly Sample[],
): Promise<readonly OwnCall[]> {
  const { leftovers } = await coverageOf(session, pointsOf(action, samples), [action]);
  const unknown = leftovers.filter(({ reason }) => ['irregular', 'unrelated', 'setup'].includes(reason));
  return [
    ...unknown.map(({ call }) => call).filter((call) => !mayBeJob(call, session)),
    ...furtherWrites(session, action, samples),
  ];
}

/** Resolves to samples with the rare calls that could be caused twice, or to undefined if an invariant did not hold. */
export async function branchesOf(
  session: Session,
  action: string,
  samples: readonly Sample[],
): Promise<readonly Sample[] | undefined> {
  const rare = await rareCallsOf(session, action, samples);
  if (rare.length === 0) return [];
  session.status(`recording the rare calls of \`${action}\``);
  const [regular, signatures] = [regularCalls(samples), new Set(rare.map(signatureOf))];
  const isRare = (call: NumberedCall): boolean =>
    !regular.has(call.name) && signatures.has(signatureOf(call)) && !mayBeJob(call, session);
  const further = furtherWrites(session, action, samples);
  const delay = delayOf(rare, samples.at(-1) as Sample);
  const found: Sample[] = [];
  const isConfirmed = ({ name }: NumberedCall): boolean => found.filter((sample) => hasCall(sample, name)).length > 1;
  for (const request of firstAttempts(session, action)) {
    for (let attempt = 0; attempt < 2; attempt++) {
      const recording = await record(session, session.competitorOf(request), delay);
      if (recording === undefined) return undefined;
      const sample = sampleOf(session, recording);
      found.push(sample);
      if (sample.calls.filter(isRare).every(isConfirmed)) break;
    }
  }
  for (const call of further) if (!isConfirmed(call)) session.unconfirmed.add(call.id);
  return found.map((sample) => branchOf(sample, regular, (call) => isRare(call) && isConfirmed(call)));
}

/**
 * A write that first came among the faults belongs to a recovery, or to an input that discovery did not draw. This sends those
 * inputs twice more, so that the coverage can tell. Resolves to whether the invariants still hold.
 */
export async function retryWithoutFaults(session: Session, points: readonly Point[]): Promise<boolean> {
  const { leftovers } = await coverageOf(session, points, []);
  const writes = leftovers.filter(({ reason }) => reason === 'recovery');
  const requests = new Set(new Map(writes.map(({ call, request }) => [signatureOf(call), request])).values());
  for (const request of [...requests, ...requests]) {
    if ((await record(session, session.competitorOf(request))) === undefined) return false;
  }
  return true;
}

/** The writes that a request made more often than the samples do. */
function furtherWrites(session: Session, action: string, samples: readonly Sample[]): readonly NumberedCall[] {
  const regular = regularCalls(samples);
  // In the warm-up, work that follows a response overlaps with the next requests.
  const late = samples.flatMap(({ calls, answeredAt }) =>
    calls.filter(({ sentAt }) => sentAt > answeredAt).map(signatureOf),
  );
  const awaited = firstAttempts(session, action)
    .flatMap(({ key = '', calledAt, returnedAt = calledAt }) =>
      numbered(session.ownSince(calledAt, key).filter(({ sentAt }) => sentAt >= calledAt && sentAt <= returnedAt)),
    )
    .filter((call) => regular.has(`${signatureOf(call)} 1`) && !late.includes(signatureOf(call)));
  const seen = [...awaited, ...samples.flatMap(({ calls }) => calls)];
  return seen
    .filter(({ number, name }) => number > 1 && !regular.has(name))
    .filter((call) => isWrite(call) && !isCacheFill(call, seen) && !mayBeJob(call, session));
}

const mayBeJob = (call: OwnCall, { periodic }: Session): boolean =>
  !call.hasKey && !call.isPoll && periodic.has(kindOf(call));

const firstAttempts = (session: Session, action: string): readonly Operation[] =>
  session.requests().filter((one, index, all) => one.action === action && all[index - 1]?.key !== one.key);

/** How long after the last request its calls still came. */
function delayOf(rare: readonly OwnCall[], { sentAt, endedAt }: Sample): Nanos {
  const latest = Math.max(...rare.map(startOf));
  return latest > endedAt ? latest - sentAt : 0;
}

/** Keeps the regular and the wanted calls. The commit of a wanted call gets its own name, because its number may be a regular one's. */
function branchOf(sample: Sample, regular: ReadonlySet<string>, isWanted: (call: NumberedCall) => boolean): Sample {
  const uncommitted = new Map<number, NumberedCall>();
  const calls = sample.calls.flatMap((call): NumberedCall[] => {
    const write = uncommitted.get(call.connection);
    if (isCommit(call) && write !== undefined) {
      uncommitted.delete(call.connection);
      return [{ ...call, name: `${call.name} ${write.name}`, branch: write.label }];
    }
    if (isWanted(call)) uncommitted.set(call.connection, call);
    return isWanted(call) || regular.has(call.name) ? [call] : [];
  });
  return { ...sample, calls };
}
