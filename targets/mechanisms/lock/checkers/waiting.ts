/**
 * What the lock promises to those who wait: a lock that is free is theirs at once (`kept-waiting`), and nobody else's: no lease is granted
 * for a request that was answered already, or given up (`granted-to-nobody`).
 *
 * When a lock is free its own notes tell, and at the latest the end of the lease. Whoever was hit by a fault meanwhile is excused.
 */
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import type { History, Nanos, NodeEvent, NodeId, Operation } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';

const name = 'waiting';

interface Lease {
  readonly lock: NodeId;
  readonly key: string;
  readonly holder: string;
  readonly token: number;
  readonly from: Nanos;
  readonly until: Nanos;
}

export const waiting: Checker = {
  name,
  check(history) {
    const leases = leasesOf(history);
    const asked = history.operations.filter(({ action }) => action === 'acquire');
    if (leases.length === 0) return abstained(name, 'not judged: nobody was granted a lease');
    const anomalies = [...keptWaiting(history, leases, asked), ...unclaimed(history, leases, asked)];
    const text = `${asked.length} asked for a lock, ${leases.length} leases were granted`;
    return anomalies.length === 0
      ? valid(name, text)
      : invalid(name, anomalies.slice(0, 10), `${text}. ${anomalies[0]?.because}`);
  },
};

/** How long an idle lock may take to be granted: the disk may have a say, and events are told late. */
const patienceOf = (history: History): Nanos =>
  history.header.world === 'sim' ? 250_000_000 + longestStall(history) : 1_000_000_000;

function leasesOf({ events }: History): readonly Lease[] {
  const notes = events.filter(({ kind }) => kind === 'note');
  const ends = new Map<string, Nanos>();
  const idOf = ({ node, data = null }: NodeEvent): string => `${node} ${field(data, 'key')} ${field(data, 'token')}`;
  for (const note of notes) if (note.name === 'expired' || note.name === 'released') ends.set(idOf(note), note.at);
  return notes
    .filter((note) => note.name === 'granted')
    .map((note) => {
      const { node, at, data = null } = note;
      const end = at + numberField(data, 'ttlMs', 0) * 1e6;
      return {
        ...{ lock: node, key: String(field(data, 'key')), holder: String(field(data, 'holder')) },
        ...{ token: numberField(data, 'token', 0), from: at, until: Math.min(end, ends.get(idOf(note)) ?? end) },
      };
    });
}

const lives: readonly NodeEvent['kind'][] = ['started', 'crashed', 'killed', 'power-cut'];

const isDown = ({ events }: History, node: NodeId, at: Nanos): boolean => {
  const last = events.findLast((event) => event.node === node && event.at <= at && lives.includes(event.kind));
  return last !== undefined && last.kind !== 'started';
};

/** A fault on one of these nodes, one that is down, or a start of the lock, which grants nothing at first. */
function isExcused(history: History, nodes: readonly NodeId[], from: Nanos, to: Nanos): boolean {
  const { faults, events } = history;
  const settled = from - 1_000_000_000;
  return (
    nodes.some((node) => isDown(history, node, from)) ||
    faults.some(
      (fault) =>
        fault.skipped === undefined &&
        fault.from <= to &&
        (fault.until ?? to) >= settled &&
        fault.nodes.some((node) => nodes.includes(node)),
    ) ||
    events.some(({ kind, node, at }) => kind === 'started' && nodes.includes(node) && at >= settled && at <= to)
  );
}

function* keptWaiting(history: History, leases: readonly Lease[], asked: readonly Operation[]): Iterable<Anomaly> {
  const patience = patienceOf(history);
  const lock = leases[0]?.lock ?? '';
  for (const { key, calledAt, returnedAt, completion, node, index, process } of asked) {
    const token = completion.type === 'ok' ? numberField(completion.output, 'token', -1) : undefined;
    const granted =
      token === undefined ? undefined : leases.find((lease) => lease.token === token && lease.key === key);
    // A refusal says nothing, and neither does a request that was still open at the end.
    const to = completion.type === 'info' ? returnedAt : granted?.from;
    if (to === undefined) continue;
    const before = leases.filter((lease) => lease.key === key && lease.from < to);
    const free = Math.max(calledAt, ...before.map(({ until }) => until));
    // A request that was lost on its way, nobody waits for: so it counts what has happened since it was made.
    if (to - free <= patience || isExcused(history, [lock, node], calledAt, to)) continue;
    const because = `Process ${process} asked for ${key} at ${inMs(calledAt)} (operation ${index}); it was free from ${inMs(free)} on, and ${granted === undefined ? 'it was never granted' : `was granted at ${inMs(to)}`}.`;
    yield { name: 'kept-waiting', because, operations: [index], at: to };
  }
}

function* unclaimed(history: History, leases: readonly Lease[], asked: readonly Operation[]): Iterable<Anomaly> {
  const heard = new Set(
    asked.map(
      ({ key, completion }) => `${key} ${completion.type === 'ok' ? numberField(completion.output, 'token', -1) : -1}`,
    ),
  );
  const open = asked.filter(({ completion }) => completion.type !== 'ok');
  for (const { lock, key, holder, token, from } of leases) {
    if (heard.has(`${key} ${token}`)) continue;
    // Whoever waits still may get it; else it is that of the latest who has given up.
    const fits = (one: Operation): boolean => one.key === key && one.node === holder && one.calledAt <= from;
    const place = open.findLastIndex((one) => fits(one) && (one.returnedAt ?? from) >= from);
    const chosen = place >= 0 ? place : open.findLastIndex(fits);
    const [request] = chosen < 0 ? [] : open.splice(chosen, 1);
    const gone = request?.returnedAt;
    if (request !== undefined && (gone === undefined || from - gone <= patienceOf(history))) continue;
    // A holder that died has forgotten for whom it asked, and whose request this was nobody can tell any more.
    const unanswered = asked.find((one) => one.completion.type !== 'ok' && fits(one));
    if (unanswered !== undefined && isExcused(history, [lock, holder], unanswered.calledAt, from)) continue;
    const why =
      gone === undefined ? 'all that it had asked for had been answered' : `that request was given up at ${inMs(gone)}`;
    const because = `${lock} granted ${key} to ${holder} at ${inMs(from)} (token ${token}), and nobody waited for it: ${why}.`;
    yield { name: 'granted-to-nobody', because, operations: request === undefined ? [] : [request.index], at: from };
  }
}

const inMs = (time: Nanos): string => `${Math.round(time / 1e6)} ms`;
