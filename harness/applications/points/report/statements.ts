/** Chooses the calls that a finding shows, and says which request made each. */

import { isControl } from '#harness/core/calls/transactions';
import { serviceOf } from '#harness/core/faults/topology';
import { truncate } from '#harness/core/measure/format';
import type { Call } from '#harness/core/model/types';
import type { Comparison } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { mayWrite } from '../calls/batches.ts';
import { tableOf } from '../calls/traffic.ts';
import { type Execution, type FlowPoint, injectionOf } from '../model.ts';

const maxStatements = 40;

export function statementsOf(point: FlowPoint, { calls, injected, operations }: Execution): Comparison['statements'] {
  if (injected === undefined) return [];
  const { call: hit, healedAt: releasedAt } = injected;
  const second = operations[injectionOf(point)?.meanwhile ?? -1];
  const { calledAt = Number.POSITIVE_INFINITY, returnedAt = 0 } = second ?? {};
  const fault = second === undefined ? point.fault : 'held';
  const isDuringHold = ({ sentAt, connection }: Call): boolean =>
    sentAt >= calledAt && sentAt < releasedAt && connection !== hit.connection;
  // If the second request was blocked, it goes on later, on the connections that it has used so far.
  const connections = new Set(calls.filter(isDuringHold).map(({ connection }) => connection));
  const isSecond = (call: Call): boolean =>
    isDuringHold(call) || (call.sentAt >= releasedAt && call.sentAt < returnedAt && connections.has(call.connection));
  const written = new Set(calls.filter(mayWrite).map(tableOf));
  const matters = (call: Call): boolean =>
    call.id === hit.id ||
    mayWrite(call) ||
    /^(BEGIN|COMMIT|ROLLBACK)/.test(call.label) ||
    (!isControl(call) && written.has(tableOf(call)));
  const all = [...calls.filter(({ id }) => id !== hit.id), calls.find(({ id }) => id === hit.id) ?? hit]
    .filter(matters)
    .sort((a, b) => (a.answeredAt ?? a.sentAt) - (b.answeredAt ?? b.sentAt));
  return excerptOf(all, hit, isSecond).map((call) => ({
    request: Number(isSecond(call)),
    text: `${serviceOf(call.to)}: ${truncate(shortened(call.request), 240)}`,
    ...(call.id === hit.id && { fault }),
  }));
}

/** Keeps the fault, the reads that went stale during it, and each kind of write of both requests. The calls near the fault fill the rest. */
export function excerptOf(calls: readonly Call[], hit: Call, isSecond: (call: Call) => boolean): readonly Call[] {
  const at = calls.findIndex(({ id }) => id === hit.id);
  const distanceOf = (call: Call): number => Math.abs(calls.indexOf(call) - at);
  const firstsOfKind = groupsOf(calls, (call) => `${isSecond(call)} ${call.label}`).map(([first]) => first);
  const byImportance = new Set([
    calls[at],
    ...firstsOfKind.filter((call) => tableOf(call) === tableOf(hit)),
    ...firstsOfKind.filter(({ sentAt }) => sentAt < hit.sentAt),
    ...firstsOfKind.filter((call) => mayWrite(call) || isControl(call)),
    ...calls.toSorted((a, b) => distanceOf(a) - distanceOf(b)),
  ]);
  const kept = [...byImportance].slice(0, maxStatements);
  return calls.filter((call) => kept.includes(call));
}

/** An ORM lists every column, which would push the condition out of sight. */
const shortened = (request: string): string =>
  request.replace(/\s+/g, ' ').replace(/^ ?SELECT [^()]{60,}? FROM /i, 'SELECT … FROM ');
