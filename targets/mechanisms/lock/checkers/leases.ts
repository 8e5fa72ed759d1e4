/**
 * What the lock promises of leases, and what may therefore never happen: a lease that is longer than the longest one, or than was
 * asked for (`lease-too-long`), a grant by a restarted lock before the leases of its former life have run out
 * (`granted-too-soon`), whether or not anybody held one, and a token that comes again (`token-regression`), whatever the key.
 */
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import type { History, Nanos, NodeEvent, NodeId } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { numberField } from '../../parts/fields.ts';

const name = 'leases';

/** A busy machine tells of events late. */
const toleranceOf = (history: History): Nanos =>
  history.header.world === 'sim' ? 1_000_000 + longestStall(history) : 200_000_000;

/** After these a lock does not know that it has lived before. */
const takesData = ['wipe', 'bit-flip', 'cut-short', 'disk-ignores-sync'];

export const leases: Checker = {
  name,
  check(history) {
    const longest = numberField(history.header.facts ?? {}, 'maximumTtlMs', Number.POSITIVE_INFINITY);
    const grants = history.events.filter(({ kind, name: note }) => kind === 'note' && note === 'granted');
    if (grants.length === 0) return abstained(name, 'not judged: nobody was granted a lease');
    const anomalies = [
      ...tooLong(history, longest),
      ...tooSoon(history, grants, longest),
      ...tokensAgain(history, grants),
    ];
    const text = `${grants.length} leases of at most ${longest} ms`;
    return anomalies.length === 0
      ? valid(name, text)
      : invalid(name, anomalies.slice(0, 10), `${text}. ${anomalies[0]?.because}`);
  },
};

const isBereft = ({ faults }: History, node: NodeId, before: Nanos): boolean =>
  faults.some(({ nemesis, nodes, from }) => takesData.includes(nemesis) && nodes.includes(node) && from <= before);

function* tokensAgain(history: History, grants: readonly NodeEvent[]): Iterable<Anomaly> {
  let newest = 0;
  for (const { node, at, data = null } of grants) {
    const token = numberField(data, 'token', 0);
    if (token <= newest && !isBereft(history, node, at)) {
      const because = `${node} granted token ${token} at ${Math.round(at / 1e6)} ms, and had granted ${newest} before; tokens must grow.`;
      yield { name: 'token-regression', because, operations: [], at };
    }
    newest = Math.max(newest, token);
  }
}

function* tooLong({ operations }: History, longest: number): Iterable<Anomaly> {
  for (const { action, completion, input, index, process, returnedAt } of operations) {
    if (action !== 'acquire' || completion.type !== 'ok' || returnedAt === undefined) continue;
    const ttlMs = numberField(completion.output, 'ttlMs', 0);
    const most = Math.min(longest, Number(input));
    if (ttlMs <= most) continue;
    const because = `Process ${process} was granted a lease of ${ttlMs} ms (operation ${index}); it asked for ${input}, and the longest is ${longest} ms.`;
    yield { name: 'lease-too-long', because, operations: [index], at: returnedAt };
  }
}

function* tooSoon(history: History, grants: readonly NodeEvent[], longest: number): Iterable<Anomaly> {
  const starts = history.events.filter(({ kind }) => kind === 'started');
  for (const { node, at } of grants) {
    const start = starts.findLast((event) => event.node === node && event.at <= at);
    if (start === undefined || !grants.some((other) => other.node === node && other.at < start.at)) continue;
    if (at - start.at >= longest * 1e6 - toleranceOf(history)) continue;
    if (isBereft(history, node, at)) continue;
    const because = `${node} granted a lease ${Math.round((at - start.at) / 1e6)} ms after it had started again; those of its former life may last for ${longest} ms.`;
    yield { name: 'granted-too-soon', because, operations: [], at };
  }
}
