/**
 * The placement: which shard owns which slot, and who moves next. A move is in its journal before anybody hears of it, so that a slot which
 * was promised to one shard is never given to another one after a crash.
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { numberField } from '../parts/fields.ts';
import { type Journal, openJournal } from '../parts/journal.ts';
import type { Message, Owner } from './messages.ts';
import { ownersOf } from './ring.ts';
import type { Settings } from './settings.ts';

type Entry =
  | { readonly do: 'move'; readonly slot: number; readonly owner: Owner }
  | { readonly do: 'moved'; readonly slot: number }
  /** The slot has its shard for itself. */
  | { readonly do: 'isolate'; readonly slot: number; readonly shard: NodeId }
  /** These slots belong on the shard of the first. */
  | { readonly do: 'gather'; readonly slots: readonly number[] }
  /** So many shards are in use. */
  | { readonly do: 'resize'; readonly shards: number }
  /** Moments below this one may have been given. */
  | { readonly do: 'reserve'; readonly until: number };

/** The document's "Shard CPU >80%". */
const hotFrom = 0.8;
/** One busy moment makes no celebrity. */
const hotReports = 3;

/** @param adjust takes an operator's other commands */
export function createPlacement(
  environment: Environment,
  settings: Settings,
  shards: readonly NodeId[],
  adjust: (command: Json) => Json,
  open = openJournal,
): Node {
  const { nodes, roles, disk, network, timers, metrics, note } = environment;
  const routers = nodes.filter((node) => roles[node] === 'router');
  let inUse = shards.length - 1;
  let owners: readonly Owner[] = ownersOf(shards.slice(0, inUse), settings).map((shard) => ({ shard, epoch: 0 }));
  /** Who should have which, until something changes that. */
  let wanted: readonly NodeId[] | undefined;
  /** Slots on their way, and to whom. */
  const moves = new Map<number, Owner>();
  /** Moves that are being written. A second one of the same slot would have the same epoch, and perhaps another shard. */
  let unwritten = 0;
  let isolated: { readonly slot: number; readonly shard: NodeId } | undefined;
  let gathered: readonly number[] = [];
  /** How often in a row a shard has said that the same slot keeps it busy. */
  const suspects = new Map<NodeId, { readonly slot: number; readonly times: number }>();
  /** Moments for transactions: of each thousand only the end is in the journal. */
  let [moment, reserved] = [0, 0];
  let journal: Journal | undefined;

  const send = (to: NodeId, message: Message): void => network.send(to, message as unknown as Json);
  const tellAll = (): void => {
    for (const router of routers) send(router, { kind: 'table', owners });
  };
  const apply = (entry: Entry): void => {
    if (entry.do === 'resize' || entry.do === 'isolate' || entry.do === 'gather') wanted = undefined;
    if (entry.do === 'resize') inUse = entry.shards;
    else if (entry.do === 'isolate') isolated = entry;
    else if (entry.do === 'gather') gathered = entry.slots;
    else if (entry.do === 'reserve') reserved = Math.max(reserved, entry.until);
    else if (entry.do === 'move') moves.set(entry.slot, entry.owner);
    else {
      owners = owners.with(entry.slot, moves.get(entry.slot) ?? (owners[entry.slot] as Owner));
      moves.delete(entry.slot);
    }
  };
  const log = (entry: Entry, then: () => void): void =>
    journal?.append(entry as unknown as Json, () => {
      apply(entry);
      then();
    });

  const giveMoment = (to: NodeId, id: number): void => {
    const answer = (): void => send(to, { kind: 'answer', id, body: { value: ++moment } });
    if (moment < reserved) answer();
    else log({ do: 'reserve', until: moment + 1000 }, answer);
  };

  const give = (slot: number, { shard, epoch }: Owner): void =>
    send((owners[slot] as Owner).shard, { kind: 'give', slot, to: shard, epoch });
  /** The document's "Denormalize data for common access patterns": what is asked for together lies together. */
  const placedOn = (used: readonly NodeId[]): readonly NodeId[] =>
    ownersOf(used, settings).map((shard, slot, all) =>
      gathered.includes(slot) ? (all[gathered[0] as number] as NodeId) : shard,
    );
  const wantedOwners = (): readonly NodeId[] => {
    const used = shards.slice(0, inUse);
    if (isolated === undefined || !used.includes(isolated.shard)) return placedOn(used);
    const { slot, shard } = isolated;
    const others = used.filter((other) => other !== shard);
    return placedOn(others).with(slot, shard);
  };
  /** The document's "Separate Big User infrastructure". */
  const isolate = (shard: NodeId, { busy, hottest, share }: Extract<Message, { kind: 'load' }>): void => {
    const isHot = busy >= hotFrom && share >= 0.5;
    const last = suspects.get(shard);
    const times = isHot ? 1 + (last?.slot === hottest ? last.times : 0) : 0;
    suspects.set(shard, { slot: hottest, times });
    if (!settings.isolatesHotSlots || times < hotReports || isolated?.slot === hottest) return;
    log({ do: 'isolate', slot: hottest, shard }, () => note('isolated', { slot: hottest, shard }));
  };
  /** Goes on with what is under way, and begins as much as may move at a time. */
  const balance = (): void => {
    for (const [slot, owner] of moves) give(slot, owner);
    wanted ??= wantedOwners();
    const target = wanted;
    const free = unwritten > 0 ? 0 : Math.max(0, settings.concurrentMoves - moves.size);
    const misplaced = owners.flatMap(({ shard }, slot) => (shard === target[slot] || moves.has(slot) ? [] : [slot]));
    for (const slot of misplaced.slice(0, free)) {
      const owner = { shard: target[slot] as NodeId, epoch: (owners[slot] as Owner).epoch + 1 };
      unwritten++;
      log({ do: 'move', slot, owner }, () => {
        unwritten--;
        give(slot, owner);
      });
    }
    metrics.set('rebalancing_operations_in_progress', moves.size);
    timers.set('balance', settings.moveEveryMs * 1e6, balance);
  };
  const resize = (): void => {
    log({ do: 'resize', shards: inUse === shards.length ? inUse - 1 : shards.length }, () =>
      note('resized', { inUse }),
    );
    timers.set('resize', settings.resizeEveryMs * 1e6, resize);
  };

  return {
    start() {
      const opened = open(disk, 'placement', () => {
        journal = opened.journal;
        balance();
        tellAll();
      });
      for (const entry of opened.records) apply(entry as unknown as Entry);
      moment = reserved;
      if (settings.resizeEveryMs > 0) timers.set('resize', settings.resizeEveryMs * 1e6, resize);
    },
    onMessage(from, body) {
      // What was found in the journal may still be lost until it is open.
      if (journal === undefined) return;
      const message = body as unknown as Message;
      if (message.kind === 'where') send(from, { kind: 'table', owners });
      if (message.kind === 'moment') giveMoment(from, message.id);
      if (message.kind === 'load') isolate(from, message);
      if (message.kind === 'scattered' && gathered.length === 0) log({ do: 'gather', slots: message.slots }, () => {});
      if (message.kind !== 'taken' || moves.get(message.slot)?.epoch !== message.epoch) return;
      const { slot, epoch } = message;
      const before = (owners[slot] as Owner).shard;
      log({ do: 'moved', slot }, () => {
        metrics.add('partition_moves_total');
        send(before, { kind: 'forget', slot, epoch });
        tellAll();
      });
    },
    onRequest() {},
    inspect: () => ({ role: 'placement', inUse, moving: moves.size, isolated: isolated ?? null }),
    control(command) {
      const wanted = numberField(command, 'shards', inUse);
      if (wanted !== inUse && wanted > 0 && wanted <= shards.length) log({ do: 'resize', shards: wanted }, () => {});
      return adjust(command);
    },
  };
}
