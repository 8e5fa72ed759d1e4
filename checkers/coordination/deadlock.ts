/**
 * Nobody waits in a circle: a process that waits for a lock whose holder waits, directly or through others, for a lock that the first
 * one holds, will never get it (`deadlock`). For locks that are taken by `acquire` and given back by `release`, each process one
 * operation at a time.
 *
 * A service that looks for circles, or leases that run out, ends them after a moment: so only those count that last. After a fault the
 * service may not know who holds what, or who waits: circles of what was asked for before the last one are not judged.
 */

import { isDisturbed } from '../../harness/core/measure/series.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Json, Nanos, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../harness/core/model/verdict.ts';
import { longestStall } from '../lib/stalls.ts';

export interface DeadlockOptions {
  /** So long a circle may last (250). */
  readonly withinMs?: number;
}

const name = 'deadlock';

/** Anomalies told one by one; the rest are counted. */
const told = 5;

/** A process that waits for a lock, or certainly holds it. */
interface Claim {
  readonly operation: Operation;
  readonly from: Nanos;
  readonly until: Nanos;
}

interface Circle {
  readonly waits: readonly Claim[];
  /** When the first of those locks was asked for that are held. */
  readonly begun: Nanos;
  readonly from: Nanos;
  readonly until: Nanos;
}

export const deadlock = ({ withinMs = 250 }: DeadlockOptions = {}): Checker => ({
  name,
  check(history) {
    const asked = history.operations.filter(({ action }) => action === 'acquire');
    const waits = asked.map((operation): Claim => {
      const { calledAt: from, returnedAt: until = history.endedAt } = operation;
      return { operation, from, until };
    });
    const holds = asked.flatMap((operation) => tenureOf(operation, history));
    if (holds.length === 0) return abstained(name, 'not judged: nobody was granted a lock');
    const limit = milliseconds(withinMs) + longestStall(history);
    const circles = waits
      .flatMap((wait) => [
        ...circlesFrom({ waits: [wait], begun: wait.from, ...spanOf(wait) }, { waits, holds, limit }),
      ])
      .filter(({ begun, until }) => !isDisturbed(history, { from: begun, to: until }, { besides: ['lull'] }));
    const text = `${asked.length} asked for a lock, ${circles.length} circles of those who wait for each other`;
    if (circles.length === 0) return valid(name, text);
    const anomalies = circles.slice(0, told).map(anomalyOf);
    return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
  },
});

function tenureOf(operation: Operation, { operations, endedAt }: History): readonly Claim[] {
  const { completion, process, key, calledAt, returnedAt: from } = operation;
  if (completion.type !== 'ok' || from === undefined) return [];
  const release = operations.find(
    (one) => one.action === 'release' && one.process === process && one.key === key && one.calledAt >= from,
  );
  const ttlMs = fieldOf(completion.output, 'ttlMs') ?? Number.POSITIVE_INFINITY;
  const leaseEnds = calledAt + milliseconds(ttlMs + (fieldOf(completion.output, 'waitedMs') ?? 0));
  return [{ operation, from, until: Math.min(release?.calledAt ?? endedAt, leaseEnds) }];
}

interface Claims {
  readonly waits: readonly Claim[];
  readonly holds: readonly Claim[];
  readonly limit: Nanos;
}

const spanOf = ({ from, until }: Claim): Pick<Claim, 'from' | 'until'> => ({ from, until });

/** What is left of a path's time when this is true as well; undefined where that is too short. */
function during(path: Circle, { from, until }: Claim, limit: Nanos): Pick<Claim, 'from' | 'until'> | undefined {
  const both = { from: Math.max(path.from, from), until: Math.min(path.until, until) };
  return both.until - both.from > limit ? both : undefined;
}

/** From a process to the holder of what it waits for, and on to what that one waits for, as long as all of it is true at once. */
function* circlesFrom(path: Circle, claims: Claims): Iterable<Circle> {
  const first = path.waits[0] as Claim;
  const last = path.waits.at(-1) as Claim;
  for (const hold of claims.holds) {
    const { process, key, calledAt } = hold.operation;
    const held = during(path, hold, claims.limit);
    if (key !== last.operation.key || process === last.operation.process || held === undefined) continue;
    const longer = { ...path, ...held, begun: Math.min(path.begun, calledAt) };
    if (process === first.operation.process) yield longer;
    if (path.waits.some(({ operation }) => operation.process === process)) continue;
    for (const wait of claims.waits) {
      const { operation } = wait;
      // Each circle is told once: from the first of its requests on.
      if (operation.process !== process || operation.index < first.operation.index) continue;
      const both = during(longer, wait, claims.limit);
      if (both !== undefined) yield* circlesFrom({ ...longer, ...both, waits: [...path.waits, wait] }, claims);
    }
  }
}

function anomalyOf({ waits, from, until }: Circle): Anomaly {
  const links = waits.map(({ operation: { process, key } }, place) => {
    const holder = waits[(place + 1) % waits.length]?.operation.process;
    return `process ${process} waited for ${key}, which process ${holder} held`;
  });
  const lasted = `${Math.round((until - from) / 1e6)} ms`;
  return {
    name: 'deadlock',
    because: `For ${lasted} ${links.join(', and ')}.`,
    operations: waits.map(({ operation }) => operation.index),
    at: from,
  };
}

function fieldOf(output: Json, field: string): number | undefined {
  if (typeof output !== 'object' || output === null || Array.isArray(output)) return undefined;
  const value = (output as { readonly [key: string]: Json })[field];
  return typeof value === 'number' ? value : undefined;
}
