/**
 * A replica copies the primary's log, exposes it up to the position that the primary allows, and serves reads while it
 * is up to date.
 */
import { completeJoin } from './join.ts';
import type { Start } from './log.ts';
import { apply, leaseOf, type Member, rebuild, send } from './member.ts';
import type { Answer, Entry, Read, Ship } from './messages.ts';
import { enterEpoch } from './primary.ts';

export function onShip(member: Member, from: string, message: Ship): void {
  const { log, environment } = member;
  const { epoch } = log.pledge;
  if (message.epoch < epoch || (message.epoch === epoch && member.leadership !== undefined)) {
    acknowledge(member, from, message, false, log.length);
    return;
  }
  if (message.epoch > epoch) enterEpoch(member, message.epoch);
  member.primary = from;
  member.campaign = undefined;
  member.lastContactAt = environment.clock.monotonic();
  const { after, afterEpoch, entries } = message;
  if (log.epochAt(after) !== afterEpoch) {
    acknowledge(member, from, message, false, startOfEpoch(member, after));
    return;
  }
  const end = after + entries.length;
  appendEntries(member, after, entries, () => {
    if (log.pledge.epoch === message.epoch) acknowledge(member, from, message, true, Math.min(end, log.durable));
  });
  member.visible = Math.max(member.visible, Math.min(end, message.visible));
  apply(member);
  const { heard: echo } = message;
  // Until its first entry commits, a primary does not know which writes its predecessors acknowledged.
  const isCurrent = log.epochAt(message.visible) === message.epoch;
  if (echo?.life === member.life && member.visible >= message.visible && isCurrent)
    member.freshAsOf = Math.max(member.freshAsOf, echo.at);
}

/** Returns the position from which to compare again after a mismatch: just before the conflicting epoch. */
const startOfEpoch = ({ log }: Member, position: number): number =>
  position > log.length ? log.length : (log.starts.findLast(([start]) => start <= position) as Start)[0] - 1;

/** Keeps entries that already match, because the message may be an old one that arrived out of order. */
function appendEntries(member: Member, after: number, entries: readonly Entry[], durable: () => void): void {
  const { log } = member;
  const firstNew = entries.findIndex(({ epoch }, index) => log.epochAt(after + index + 1) !== epoch);
  if (firstNew < 0) {
    durable();
    return;
  }
  const length = after + firstNew;
  if (length < log.length) rewind(member, length);
  log.append(entries.slice(firstNew), durable);
}

/** Truncates a conflicting suffix. It was either never acknowledged or written by an asynchronous primary. */
function rewind(member: Member, length: number): void {
  const { log, environment, table } = member;
  environment.note('rewound', { from: log.length, to: length });
  environment.metrics.add('replication_rewound_entries_total', log.length - length);
  log.cut(length);
  member.visible = Math.min(member.visible, length);
  if (table.position > length) rebuild(member);
}

function acknowledge(member: Member, to: string, message: Ship, matches: boolean, has: number): void {
  const { log, table, life, environment } = member;
  if (matches && has >= message.length) completeJoin(member, message.epoch);
  send(member, to, {
    type: 'shipped',
    epoch: log.pledge.epoch,
    shipEpoch: message.epoch,
    matches,
    has,
    sentAt: message.sentAt,
    said: { life, at: environment.clock.monotonic() },
    table: { position: table.position, checksum: table.checksumAt(table.position) as number },
  });
}

/** A late or duplicate rebuild request wastes work but is harmless. */
export function onRebuild(member: Member): void {
  member.environment.note('rebuilt', { position: member.table.position });
  rebuild(member);
}

export function readAtReplica(member: Member, read: Read, reply: (acknowledge: Answer) => void): void {
  const { settings, environment, visible, primary } = member;
  const lag = environment.clock.monotonic() - member.freshAsOf;
  if (settings.lagAware && (lag > leaseOf(member) || isMissingWrite(member, read))) {
    reply({ ok: false, error: 'behind', primary });
    return;
  }
  // The lag is unknown until the first contact with a primary.
  if (Number.isFinite(lag)) environment.metrics.set('replication_lag_seconds', lag / 1e9);
  reply({ ok: true, value: member.table.read(read.key), position: visible });
}

/** Whether this replica is missing a write that the client has seen or that other clients may have read. */
function isMissingWrite({ settings, log, visible }: Member, { key, seen }: Read): boolean {
  if (settings.mode === 'sync')
    return log.entriesAfter(visible, log.length).some(({ command }) => command?.key === key);
  return settings.mode === 'semi-sync' && seen > visible;
}
