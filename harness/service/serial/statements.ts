/** Chooses the calls that a finding shows, and says which request made each. */
import { isControl } from '../../core/calls/transactions.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import { truncate } from '../../core/measure/format.ts';
import type { Call, Nanos, Operation } from '../../core/model/types.ts';
import type { Comparison } from '../../core/model/verdict.ts';
import { mayWrite } from '../crash/batches.ts';
import type { OwnCall } from '../crash/traffic.ts';

const maxStatements = 40;

/** A second request, which was sent while the first was held. */
export interface Overlap {
  readonly operation: Operation;
  readonly releasedAt: Nanos;
}

/** @param fault what happened to the call `hit` */
export function statementsOf(
  calls: readonly OwnCall[],
  hit: Call,
  fault: string,
  overlap?: Overlap,
): Comparison['statements'] {
  const { operation: { calledAt = Number.POSITIVE_INFINITY, returnedAt = 0 } = {}, releasedAt = 0 } = overlap ?? {};
  const isDuringHold = ({ sentAt, connection }: Call): boolean =>
    sentAt >= calledAt && sentAt < releasedAt && connection !== hit.connection;
  // If the second request was blocked, it goes on later, on the connections that it has used so far.
  const connections = new Set(calls.filter(isDuringHold).map(({ connection }) => connection));
  const isSecond = (call: Call): boolean =>
    isDuringHold(call) || (call.sentAt >= releasedAt && call.sentAt < returnedAt && connections.has(call.connection));
  const written = new Set(calls.filter(mayWrite).map(({ label }) => label.split(' ')[1]));
  const matters = (call: Call): boolean =>
    call.id === hit.id ||
    mayWrite(call) ||
    /^(BEGIN|COMMIT|ROLLBACK)/.test(call.label) ||
    (!isControl(call) && written.has(call.label.split(' ')[1]));
  const all = [...calls.filter(({ id }) => id !== hit.id), calls.find(({ id }) => id === hit.id) ?? hit]
    .filter(matters)
    .sort((a, b) => (a.answeredAt ?? a.sentAt) - (b.answeredAt ?? b.sentAt));
  const start = Math.max(
    0,
    Math.min(all.findIndex(({ id }) => id === hit.id) - 0.75 * maxStatements, all.length - maxStatements),
  );
  return all.slice(start, start + maxStatements).map((call) => ({
    request: Number(isSecond(call)),
    text: `${serviceOf(call.to)}: ${truncate(shortened(call.request), 240)}`,
    ...(call.id === hit.id && { fault }),
  }));
}

/** An ORM lists every column, which would push the condition out of sight. */
const shortened = (request: string): string =>
  request.replace(/\s+/g, ' ').replace(/^ ?SELECT [^()]{60,}? FROM /i, 'SELECT … FROM ');
