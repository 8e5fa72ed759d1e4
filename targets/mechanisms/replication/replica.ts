/** The replica: takes over the primary's log, shows as much of it as it is told, and answers reads while it keeps up. */
import { enter } from './election.ts';
import { belong } from './joining.ts';
import type { Start } from './log.ts';
import { leaseOf, type Member, perform, rebuild, send } from './member.ts';
import type { Answer, Entry, Read, Ship } from './messages.ts';

export function onShip(member: Member, from: string, message: Ship): void {
  const { log, environment } = member;
  const { epoch } = log.pledge;
  if (message.epoch < epoch || (message.epoch === epoch && member.reign !== undefined)) {
    answer(member, from, message, false, log.length);
    return;
  }
  if (message.epoch > epoch) enter(member, message.epoch);
  member.primary = from;
  member.campaign = undefined;
  member.heardAt = environment.clock.monotonic();
  const { after, afterEpoch, entries } = message;
  if (log.epochAt(after) !== afterEpoch) {
    answer(member, from, message, false, startOfEpoch(member, after));
    return;
  }
  const end = after + entries.length;
  takeOver(member, after, entries, () => {
    if (log.pledge.epoch === message.epoch) answer(member, from, message, true, Math.min(end, log.durable));
  });
  member.visible = Math.max(member.visible, Math.min(end, message.visible));
  perform(member);
  const { heard } = message;
  if (heard?.life === member.life && member.visible >= message.visible)
    member.freshAsOf = Math.max(member.freshAsOf, heard.at);
}

/** What stands there of this epoch is not the primary's: they are to be compared before it. */
const startOfEpoch = ({ log }: Member, position: number): number =>
  position > log.length ? log.length : (log.starts.findLast(([start]) => start <= position) as Start)[0] - 1;

/** Entries that are here already stay: the message may be an old one, overtaken by others. */
function takeOver(member: Member, after: number, entries: readonly Entry[], durable: () => void): void {
  const { log } = member;
  const known = entries.findIndex(({ epoch }, place) => log.epochAt(after + place + 1) !== epoch);
  if (known < 0) {
    durable();
    return;
  }
  const length = after + known;
  if (length < log.length) rewind(member, length);
  log.append(entries.slice(known), durable);
}

/** No other node has what stands behind: it was never acknowledged, or this was an asynchronous primary. */
function rewind(member: Member, length: number): void {
  const { log, environment, table } = member;
  environment.note('rewound', { from: log.length, to: length });
  environment.metrics.add('replication_rewound_entries_total', log.length - length);
  log.cut(length);
  member.visible = Math.min(member.visible, length);
  if (table.position > length) rebuild(member);
}

function answer(member: Member, to: string, message: Ship, matches: boolean, has: number): void {
  const { log, table, life, environment } = member;
  if (matches && has >= message.length) belong(member, message.epoch);
  send(member, to, {
    type: 'shipped',
    epoch: log.pledge.epoch,
    matches,
    has,
    sentAt: message.sentAt,
    said: { life, at: environment.clock.monotonic() },
    table: { position: table.position, checksum: table.checksumAt(table.position) as number },
  });
}

/** A late or repeated one costs work and does no harm. */
export function onRebuild(member: Member): void {
  member.environment.note('rebuilt', { position: member.table.position });
  rebuild(member);
}

export function readAtReplica(member: Member, read: Read, reply: (answer: Answer) => void): void {
  const { settings, environment, visible, primary } = member;
  const lag = environment.clock.monotonic() - member.freshAsOf;
  if (settings.lagAware && (lag > leaseOf(member) || lacks(member, read))) {
    reply({ ok: false, error: 'behind', primary });
    return;
  }
  // One that has never heard a primary cannot say how far it is behind.
  if (Number.isFinite(lag)) environment.metrics.set('replication_lag_seconds', lag / 1e9);
  reply({ ok: true, value: member.table.read(read.key), position: visible });
}

/** Something that this client has seen, or that others may have read already. */
function lacks({ settings, log, visible }: Member, { key, seen }: Read): boolean {
  if (settings.mode === 'sync') return log.behind(visible, log.length).some(({ command }) => command?.key === key);
  return settings.mode === 'semi-sync' && seen > visible;
}
