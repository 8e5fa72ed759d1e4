/**
 * A shard: the registers of its slots. A change is in its journal before it is done, so nobody ever reads what a power failure could take
 * back; and every change of ownership stands in the same journal, in its place among the writes.
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { field } from '../parts/fields.ts';
import { type Journal, openJournal } from '../parts/journal.ts';
import { createService } from '../parts/service.ts';
import type { Message, Request, Rows } from './messages.ts';
import { ownersOf } from './ring.ts';
import type { Settings } from './settings.ts';
import { act, type RowAction } from './versions.ts';

type Command =
  | { readonly do: 'perform'; readonly name: string; readonly request: Request }
  | { readonly do: 'release'; readonly slot: number; readonly epoch: number }
  | { readonly do: 'own'; readonly slot: number; readonly epoch: number; readonly rows: Rows };

interface Slot {
  epoch: number;
  owned: boolean;
  rows: Map<string, Json>;
}

const reportEveryMs = 250;

export function createShard(
  environment: Environment,
  settings: Settings,
  first: readonly NodeId[],
  open = openJournal,
): Node {
  const { self, disk, network } = environment;
  const service = createService(environment, { workers: 1 });
  const slots: Slot[] = ownersOf(first, settings).map((owner) => ({
    epoch: 0,
    owned: owner === self,
    rows: new Map(),
  }));
  let journal: Journal | undefined;
  const placements = environment.nodes.filter((node) => environment.roles[node] === 'placement');
  const heard = new Set<string>();
  let requests = new Map<number, number>();
  const slotAt = (slot: number): Slot => slots[slot] as Slot;
  const send = (to: NodeId, message: Message): void => network.send(to, message as unknown as Json);

  /** Undefined where the slot has gone meanwhile. */
  const perform = ({ slot, key, action, input }: Request): Json | undefined => {
    const { owned, rows } = slotAt(slot);
    if (!owned) return undefined;
    const value = rows.get(key) ?? null;
    if (action === 'read') return value;
    if (action === 'row') {
      const { answer, row } = act(rows.get(key), input as unknown as RowAction, settings.keptVersions);
      if (row !== undefined) rows.set(key, row);
      return answer;
    }
    const [expected, replacement] = action === 'cas' ? (input as readonly [Json, Json]) : [value, input];
    if (value === expected) rows.set(key, replacement);
    return { swapped: value === expected };
  };
  const apply = (command: Command): Json | undefined => {
    if (command.do === 'perform') {
      heard.add(command.name);
      return perform(command.request);
    }
    const slot = slotAt(command.slot);
    if (command.epoch <= slot.epoch) return undefined;
    slot.epoch = command.epoch;
    slot.owned = command.do === 'own';
    if (command.do === 'own') slot.rows = new Map(command.rows);
    return undefined;
  };
  /** Commands are applied in the order of the journal, each when it is on the disk. */
  const log = (command: Command, then: (value: Json | undefined) => void): void =>
    journal?.append(command as unknown as Json, () => then(apply(command)));

  const copy = (slot: number, to: NodeId, epoch: number): void =>
    void service.submit(settings.copyMs * 1e6, () =>
      send(to, { kind: 'take', slot, epoch, rows: [...slotAt(slot).rows], from: self }),
    );

  const report = (): void => {
    const all = [...requests.values()].reduce((sum, count) => sum + count, 0);
    const [hottest = 0, most = 0] = [...requests].sort(([, a], [, b]) => b - a)[0] ?? [];
    requests = new Map();
    const busy = Math.min(1, (all * settings.requestMs) / reportEveryMs);
    environment.metrics.set('partition_cpu_utilization_percent', Math.round(100 * busy));
    environment.metrics.set('partition_slots', slots.filter(({ owned }) => owned).length);
    environment.metrics.set('partition_request_rate_per_second', (1000 * all) / reportEveryMs);
    for (const node of placements) send(node, { kind: 'load', busy, hottest, share: all === 0 ? 0 : most / all });
    environment.timers.set('report', reportEveryMs * 1e6, report);
  };

  const hear = (from: NodeId, message: Message): void => {
    switch (message.kind) {
      case 'request': {
        const { id, request } = message;
        const name = `${from} ${id}`;
        // The network may bring a request twice, and the second time nothing may be done or said.
        if (heard.has(name)) return;
        heard.add(name);
        requests.set(request.slot, (requests.get(request.slot) ?? 0) + 1);
        const answer = (value: Json | undefined): void =>
          send(from, { kind: 'answer', id, body: value === undefined ? { elsewhere: true } : { value } });
        service.submit(settings.requestMs * 1e6, () => {
          if (request.action === 'read' || field(request.input, 'do') === 'look') answer(perform(request));
          else log({ do: 'perform', name, request }, answer);
        });
        return;
      }
      case 'give': {
        const { slot, to, epoch } = message;
        if (slotAt(slot).epoch > epoch) return;
        if (settings.releasesFirst && slotAt(slot).owned)
          log({ do: 'release', slot, epoch }, () => copy(slot, to, epoch));
        else copy(slot, to, epoch);
        return;
      }
      case 'take': {
        const { slot, epoch, rows } = message;
        const taken = (): void => {
          for (const node of placements) send(node, { kind: 'taken', slot, epoch });
        };
        if (slotAt(slot).epoch >= epoch) taken();
        else service.submit(settings.copyMs * 1e6, () => log({ do: 'own', slot, epoch, rows }, taken));
        return;
      }
      case 'forget': {
        const { slot, epoch } = message;
        if (slotAt(slot).epoch < epoch) log({ do: 'release', slot, epoch }, () => {});
        else if (slotAt(slot).epoch === epoch) slotAt(slot).rows.clear();
        return;
      }
      default:
    }
  };

  /**
   * Requests that arrived before the journal was open. They wait, because `elsewhere` promises that a request will never take effect. Only
   * a journal record keeps that promise if a duplicate arrives later, possibly after another restart.
   */
  const deferred: (readonly [from: NodeId, message: Message])[] = [];

  return {
    start() {
      const opened = open(disk, 'commands', () => {
        journal = opened.journal;
        report();
        for (const [from, message] of deferred.splice(0)) hear(from, message);
      });
      for (const command of opened.records) apply(command as unknown as Command);
    },
    onMessage(from, body) {
      const message = body as unknown as Message;
      if (journal !== undefined) hear(from, message);
      else if (message.kind === 'request') deferred.push([from, message]);
    },
    onRequest() {},
    inspect: () => ({ role: 'shard', slots: slots.filter(({ owned }) => owned).length }),
  };
}
