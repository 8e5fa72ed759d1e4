/**
 * Checks the grants of the lock service:
 *
 * - no lease exceeds the maximum or the requested TTL (`lease-too-long`);
 * - after a restart, nothing is granted until any earlier lease must have expired (`granted-too-soon`);
 * - tokens strictly increase, across all keys (`token-regression`).
 */

import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { formatDuration } from '../../../../harness/core/measure/format.ts';
import type { History, Nanos, NodeEvent, NodeId } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { numberField } from '../../parts/fields.ts';

const name = 'leases';

/** A busy host reports events late. */
const toleranceOf = (history: History): Nanos =>
  history.header.world === 'sim' ? 1_000_000 + longestStall(history) : 200_000_000;

/** After these faults, a lock service cannot know that it ran before. */
const dataLossFaults = ['wipe', 'bit-flip', 'cut-short', 'disk-ignores-sync'];

export const leases: Checker = {
  name,
  check(history) {
    const longest = numberField(history.header.facts ?? {}, 'maximumTtlMs', Number.POSITIVE_INFINITY);
    const grants = history.events.filter(({ kind, name: note }) => kind === 'note' && note === 'granted');
    if (grants.length === 0) return abstained(name, 'no lease was granted');
    const anomalies = [
      ...tooLong(history, longest),
      ...tooSoon(history, grants, longest),
      ...tokenRegressions(history, grants),
    ];
    const text = `${grants.length} leases of at most ${longest} ms`;
    return anomalies.length === 0
      ? valid(name, text)
      : invalid(name, anomalies.slice(0, 10), `${text}. ${anomalies[0]?.because}`);
  },
};

const hasLostData = ({ faults }: History, node: NodeId, before: Nanos): boolean =>
  faults.some(({ nemesis, nodes, from }) => dataLossFaults.includes(nemesis) && nodes.includes(node) && from <= before);

function* tokenRegressions(history: History, grants: readonly NodeEvent[]): Iterable<Anomaly> {
  let newest = 0;
  for (const { node, at, data = null } of grants) {
    const token = numberField(data, 'token', 0);
    if (token <= newest && !hasLostData(history, node, at)) {
      const because = `Token regression: ${node} granted token ${token} at ${formatDuration(at)}, after it had granted ${newest}.`;
      yield { name: 'token-regression', because, operations: [], at };
    }
    newest = Math.max(newest, token);
  }
}

function* tooLong({ operations }: History, longest: number): Iterable<Anomaly> {
  for (const { action, completion, input, index, process, returnedAt } of operations) {
    if (action !== 'acquire' || completion.type !== 'ok' || returnedAt === undefined) continue;
    const ttlMs = numberField(completion.output, 'ttlMs', 0);
    const limit = Math.min(longest, Number(input));
    if (ttlMs <= limit) continue;
    const because = `Process ${process} was granted a lease of ${ttlMs} ms (operation ${index}; requested: ${input} ms, limit: ${longest} ms).`;
    yield { name: 'lease-too-long', because, operations: [index], at: returnedAt };
  }
}

function* tooSoon(history: History, grants: readonly NodeEvent[], longest: number): Iterable<Anomaly> {
  const starts = history.events.filter(({ kind }) => kind === 'started');
  for (const { node, at } of grants) {
    const start = starts.findLast((event) => event.node === node && event.at <= at);
    if (start === undefined || !grants.some((other) => other.node === node && other.at < start.at)) continue;
    if (at - start.at >= longest * 1e6 - toleranceOf(history)) continue;
    if (hasLostData(history, node, at)) continue;
    const because = `${node} granted a lease ${formatDuration(at - start.at)} after a restart, but earlier leases can last ${longest} ms.`;
    yield { name: 'granted-too-soon', because, operations: [], at };
  }
}
