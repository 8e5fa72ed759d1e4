/**
 * A bank of several branches (M14, P14). Each keeps its accounts in snapshots of its own state and a log, and is quickly back after a crash; a
 * snapshot of all branches is taken while money moves between them.
 */
import type { Node, NodeFactory } from '../../../harness/core/model/node.ts';
import { readSettings } from '../../../harness/core/model/settings.ts';
import type { Json, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { field } from '../parts/fields.ts';
import { type Balances, type Command, createBranch, type Entry } from './branch.ts';
import { openSavedState } from './saved-state.ts';

/** The last five are the preventions. */
export const reference = {
  /** Over all branches. */
  accounts: 8,
  /** What each has at first. */
  balance: 100,
  /** Commands in the log, and of so many snapshots one is whole. */
  snapshotEvery: 20,
  wholeEvery: 3,
  /** A snapshot is compared with its checksum before it is used. */
  checksum: true,
  /** The old snapshots go when the new one is on the disk. */
  syncBeforeRemoving: true,
  /** Where no snapshot can be read, it says so, and serves nobody. */
  refusesToStartEmpty: true,
  /** Changes are only applied to the snapshot that they were made from. */
  deltasOnTheirBase: true,
  /** Money that was under way belongs to a snapshot of all branches. */
  recordsQueues: true,
} as const satisfies VariantSettings;

/** So often what was not acknowledged is sent again. */
const resendEvery = 60_000_000;

export type Message =
  | { readonly kind: 'entries'; readonly first: number; readonly entries: readonly Entry[] }
  | { readonly kind: 'heard'; readonly number: number };

const damaged: Node = {
  start() {},
  onMessage() {},
  onRequest: (_request, reply) => reply({ error: 'no snapshot can be read' }),
  inspect: () => ({ role: 'branch' }),
};

export const bankNode: NodeFactory = ({ self, nodes, disk, network, timers, random, metrics }, variant) => {
  const settings = readSettings(reference, variant);
  const peers = nodes.filter((node) => node !== self);
  const asked = new Map<string, (balances: Balances) => void>();
  let open = false;
  const { state, log, redone } = openSavedState(
    disk,
    settings,
    (past, command) => void createBranch(past, { self, nodes, ...settings }).perform(command as unknown as Command),
    () => {
      open = true;
      resend();
    },
  );
  const branch = createBranch(state, { self, nodes, ...settings });
  if (log === undefined) {
    metrics.set('snapshot_damaged', 1);
    return damaged;
  }

  const send = (to: NodeId): void => {
    const { first, entries } = branch.queued(to);
    // Others may only hear of what no power failure can take back.
    if (entries.length > 0) log.settled(() => network.send(to, { kind: 'entries', first, entries } as unknown as Json));
  };
  const resend = (): void => {
    for (const peer of peers) send(peer);
    metrics.set('snapshot_files', disk.list().length);
    metrics.set('snapshot_state_entries', [...state.names()].length);
    metrics.set('snapshot_unacknowledged', peers.flatMap((peer) => branch.queued(peer).entries).length);
    timers.set('resend', resendEvery, resend);
  };
  const perform = (command: Command, durable: () => void): void => {
    const before = peers.map((peer) => branch.queued(peer));
    const complete = branch.perform(command);
    log.append(command as unknown as Json, durable);
    for (const [index, peer] of peers.entries()) if (branch.queued(peer) !== before[index]) send(peer);
    if (complete === undefined) return;
    const answer = asked.get(complete.id);
    asked.delete(complete.id);
    if (answer !== undefined) log.settled(() => answer(complete.balances));
  };

  return {
    start() {},
    onMessage(from, body) {
      if (!open) return;
      const message = body as unknown as Message;
      if (message.kind === 'heard') return branch.acknowledged(from, message.number);
      for (const [index, entry] of message.entries.entries()) {
        const number = message.first + index;
        if (number === branch.heard(from) + 1) perform({ do: 'hear', from, number, entry }, () => {});
      }
      const number = branch.heard(from);
      log.settled(() => network.send(from, { kind: 'heard', number }));
    },
    onRequest(request, reply) {
      if (!open) return reply({ error: 'starting' });
      if (field(request, 'action') === 'transfer') {
        const [from, to, amount] = field(request, 'input') as readonly [string, string, number];
        if (branch.balance(from) < amount) return reply({ error: 'not enough' });
        return perform({ do: 'transfer', from, to, amount }, () => reply({ value: null }));
      }
      const id = `${self} ${random.int(0, 2 ** 40)}`;
      asked.set(id, (balances) => reply({ value: balances }));
      perform({ do: 'snapshot', id }, () => {});
    },
    inspect: () => ({ role: 'branch', redone }),
  };
};
