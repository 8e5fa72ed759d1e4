/**
 * The primary: takes writes, ships its log, and acknowledges a write when as many have it as the mode asks for. It leads for as long as
 * a majority has heard it within the lease.
 */
import type { Nanos, NodeId } from '../../../harness/core/model/types.ts';
import { enter } from './election.ts';
import type { Written } from './log.ts';
import { leaseOf, type Member, majorityOf, type Progress, perform, type Reign, rebuild, send } from './member.ts';
import type { Answer, Command, Entry, Read, Shipped } from './messages.ts';

/** The election is won. */
export function lead(member: Member): void {
  const { log, environment, others, campaign } = member;
  const { clock, metrics, self, note } = environment;
  const now = clock.monotonic();
  const begin = (node: NodeId): Progress => ({
    has: 0,
    sent: log.length,
    heardAt: campaign?.votes.has(node) ? campaign.at : Number.NEGATIVE_INFINITY,
    // The last primary may have let it answer reads until a moment ago.
    readsSince: now,
    said: null,
    life: undefined,
  });
  const reign: Reign = {
    first: log.length + 1,
    progress: new Map(others.map((node) => [node, begin(node)] as const)),
    waiting: [],
  };
  // Its table is what all others are compared with.
  if (member.settings.comparesTables) rebuild(member);
  member.reign = reign;
  member.primary = self;
  member.campaign = undefined;
  metrics.add('replication_failovers_total');
  note('leader', { term: log.pledge.epoch });
  // What earlier primaries have left becomes certain with this entry, never by itself (figure 8 of the Raft paper).
  append(member, reign, { epoch: log.pledge.epoch, command: null });
  beat(member, reign);
}

/** Whoever waits hears that nobody knows: the next primary may have the write, or not. */
export function resign(member: Member): void {
  const { reign, environment } = member;
  if (reign === undefined) return;
  member.reign = undefined;
  member.primary = null;
  environment.timers.cancel('heartbeat');
  environment.note('resigned', { term: member.log.pledge.epoch });
  for (const { reply } of reign.waiting) reply({ ok: false, error: 'deposed' });
}

function beat(member: Member, reign: Reign): void {
  const { settings, environment } = member;
  if (!isHeard(member, reign)) {
    resign(member);
    return;
  }
  environment.timers.set('heartbeat', settings.heartbeatMs * 1e6, () => beat(member, reign));
  for (const [node, progress] of reign.progress) ship(member, node, progress, true);
  settle(member);
}

/** A little less than the lease, since clocks do not run alike. */
function isHeard(member: Member, reign: Reign): boolean {
  return !member.settings.fenced || heardBy(member, reign).length + 1 >= majorityOf(member);
}

const heardBy = (member: Member, { progress }: Reign): readonly Progress[] => {
  const since = member.environment.clock.monotonic() - 0.95 * leaseOf(member);
  return [...progress.values()].filter(({ heardAt }) => heardAt > since);
};

function append(member: Member, reign: Reign, entry: Entry): void {
  member.log.append([entry], () => settle(member));
  for (const [node, progress] of reign.progress) ship(member, node, progress, false);
}

function ship(member: Member, to: NodeId, progress: Progress, isBeat: boolean): void {
  const { log, settings, environment, reign } = member;
  const after = progress.sent;
  const entries = log.behind(after, settings.batchEntries);
  if (entries.length === 0 && !isBeat) return;
  progress.sent += entries.length;
  send(member, to, {
    type: 'ship',
    epoch: log.pledge.epoch,
    after,
    afterEpoch: log.epochAt(after),
    entries,
    length: log.length,
    visible: settings.mode === 'async' ? committed(member, reign as Reign) : member.visible,
    sentAt: environment.clock.monotonic(),
    heard: progress.said,
  });
}

export function onShipped(member: Member, from: NodeId, message: Shipped): void {
  const { log, reign, settings, environment } = member;
  if (message.epoch > log.pledge.epoch) {
    enter(member, message.epoch);
    return;
  }
  const progress = reign?.progress.get(from);
  if (progress === undefined || message.epoch !== log.pledge.epoch || isFormer(progress, message)) return;
  progress.heardAt = Math.max(progress.heardAt, message.sentAt);
  if (!message.matches) {
    progress.sent = message.has;
    ship(member, from, progress, true);
    return;
  }
  progress.has = Math.max(progress.has, message.has);
  if (settings.mode !== 'sync' || progress.has >= member.visible) {
    progress.said = message.said;
    progress.readsSince = environment.clock.monotonic();
  }
  settle(member);
  compare(member, from, message);
  ship(member, from, progress, false);
}

/** A node that was started again says anew what it has: its disk may be another one. The newer process answers the newer message. */
function isFormer(progress: Progress, { said, sentAt }: Shipped): boolean {
  if (said.life === progress.life) return false;
  if (sentAt < progress.heardAt) return true;
  progress.life = said.life;
  progress.has = 0;
  return false;
}

function compare(member: Member, from: NodeId, { table }: Shipped): void {
  const own = member.table.checksumAt(table.position);
  if (own === undefined || own === table.checksum || !member.settings.comparesTables) return;
  member.environment.metrics.add('replication_checksum_mismatches_total');
  send(member, from, { type: 'rebuild' });
}

/** Shows as much of the log as may be shown, and answers those who have waited for that. */
function settle(member: Member): void {
  const { reign } = member;
  if (reign === undefined) return;
  member.visible = Math.max(member.visible, showable(member, reign));
  perform(member);
  const { visible } = member;
  const ready = reign.waiting.filter(({ position }) => position <= visible);
  reign.waiting = reign.waiting.filter(({ position }) => position > visible);
  for (const { position, reply } of ready) reply({ ok: true, value: null, position });
}

function showable(member: Member, reign: Reign): number {
  const { log, settings, environment } = member;
  if (settings.mode === 'async') return log.durable;
  const certain = committed(member, reign);
  if (settings.mode === 'semi-sync') return certain;
  // Clocks do not run alike: a replica that still answers reads is never left out.
  const since: Nanos = environment.clock.monotonic() - 1.05 * leaseOf(member);
  const readers = [...reign.progress.values()].filter(({ readsSince }) => readsSince > since);
  return Math.min(certain, ...readers.map(({ has }) => has));
}

/** A majority has it on its disks, so that whoever is chosen next has it too. */
function committed(member: Member, reign: Reign): number {
  const { log, settings } = member;
  const all = [log.durable, ...[...reign.progress.values()].map(({ has }) => has)].sort((a, b) => b - a);
  const needed = settings.fenced ? majorityOf(member) : Math.floor((heardBy(member, reign).length + 1) / 2) + 1;
  const position = all[needed - 1] ?? 0;
  return log.epochAt(position) === log.pledge.epoch ? position : 0;
}

export function write(member: Member, command: Command, reply: (answer: Answer) => void): void {
  const { reign, log } = member;
  if (reign === undefined || !isHeard(member, reign)) {
    reply({ ok: false, error: 'not-primary', primary: reign === undefined ? member.primary : null });
    return;
  }
  const last = log.lastOf(command.session);
  if (last !== undefined && last.number > command.number) {
    reply({ ok: false, error: 'outdated' });
    return;
  }
  if (last?.number !== command.number) append(member, reign, { epoch: log.pledge.epoch, command });
  reign.waiting.push({ position: (log.lastOf(command.session) as Written).position, reply });
  settle(member);
}

export function readAtPrimary(member: Member, reign: Reign, { key }: Read, reply: (answer: Answer) => void): void {
  // Before its first entry is certain it does not know what its predecessors have acknowledged.
  if (member.visible < reign.first || !isHeard(member, reign)) reply({ ok: false, error: 'busy' });
  else reply({ ok: true, value: member.table.read(key), position: member.visible });
}
