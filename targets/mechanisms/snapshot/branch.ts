/**
 * What a branch of the bank does with each command: a function of its state alone, so that the log can be done again after a crash.
 *
 * Money that leaves for another branch stands in a queue until it is acknowledged, and queues keep their order. So a snapshot of all branches
 * can be taken while money is under way, as Chandy and Lamport (1985) describe it: whoever hears of one for the first time records its own
 * accounts and sends a marker down every queue; what comes from a branch before its marker was under way, and belongs to the snapshot.
 */
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import type { State } from './saved-state.ts';

export type Balances = Readonly<Record<string, number>>;

/** What stands in the queue to another branch. */
export type Entry =
  | { readonly kind: 'credit'; readonly to: string; readonly amount: number }
  | { readonly kind: 'marker'; readonly id: string; readonly initiator: NodeId }
  /** A branch's share of a finished snapshot, for whoever asked for it. */
  | { readonly kind: 'share'; readonly id: string; readonly balances: Balances };

export type Command =
  | { readonly do: 'transfer'; readonly from: string; readonly to: string; readonly amount: number }
  | { readonly do: 'snapshot'; readonly id: string }
  | { readonly do: 'hear'; readonly from: NodeId; readonly number: number; readonly entry: Entry };

/** A snapshot in which this branch has recorded its accounts, and whose markers it waits for. */
interface Recording {
  readonly initiator: NodeId;
  readonly balances: Balances;
  readonly waiting: readonly NodeId[];
}

export interface BranchOptions {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly accounts: number;
  /** What each has at first. */
  readonly balance: number;
  /** What comes before a marker belongs to the snapshot. */
  readonly recordsQueues: boolean;
}

export const ownerOf = (account: string, nodes: readonly NodeId[]): NodeId =>
  nodes[Number(account.slice(1)) % nodes.length] as NodeId;

export interface Branch {
  balance(account: string): number;
  /** Returns the balances of all accounts where this command has completed a snapshot that was asked for here. */
  perform(command: Command): { readonly id: string; readonly balances: Balances } | undefined;
  /** What `peer` has not acknowledged yet, in order, with the number of the first. */
  queued(peer: NodeId): { readonly first: number; readonly entries: readonly Entry[] };
  acknowledged(peer: NodeId, number: number): void;
  heard(peer: NodeId): number;
}

export function createBranch(
  state: State,
  { self, nodes, accounts, balance: initial, recordsQueues }: BranchOptions,
): Branch {
  const peers = nodes.filter((node) => node !== self);
  const own = Array.from({ length: accounts }, (_, index) => `a${index}`).filter(
    (name) => ownerOf(name, nodes) === self,
  );
  const read = <T>(name: string, otherwise: T): T => (state.get(name) as T | undefined) ?? otherwise;
  const write = (name: string, value: unknown): void => state.set(name, value as Json | undefined);

  const balance = (account: string): number => read(`balance ${account}`, initial);
  const add = (account: string, amount: number): void => write(`balance ${account}`, balance(account) + amount);
  const queued = (peer: NodeId) => read<ReturnType<Branch['queued']>>(`queue ${peer}`, { first: 1, entries: [] });
  const send = (peer: NodeId, entry: Entry): void => {
    const { first, entries } = queued(peer);
    write(`queue ${peer}`, { first, entries: [...entries, entry] });
  };
  const recordings = (): readonly string[] => [...state.names()].filter((name) => name.startsWith('recording '));

  const record = (id: string, initiator: NodeId, waiting: readonly NodeId[]): void => {
    const balances = Object.fromEntries(own.map((account) => [account, balance(account)]));
    write(`recording ${id}`, { initiator, balances, waiting });
    for (const peer of peers) send(peer, { kind: 'marker', id, initiator });
  };
  const credit = (from: NodeId, to: string, amount: number): void => {
    add(to, amount);
    for (const name of recordsQueues ? recordings() : []) {
      const recording = read<Recording | undefined>(name, undefined);
      if (recording?.waiting.includes(from) !== true) continue;
      const balances = { ...recording.balances, [to]: (recording.balances[to] ?? 0) + amount };
      write(name, { ...recording, balances });
    }
  };
  const mark = (from: NodeId, id: string, initiator: NodeId) => {
    if (state.get(`recording ${id}`) === undefined) record(id, initiator, peers);
    const recording = read<Recording | undefined>(`recording ${id}`, undefined) as Recording;
    const waiting = recording.waiting.filter((peer) => peer !== from);
    write(`recording ${id}`, waiting.length > 0 ? { ...recording, waiting } : undefined);
    if (waiting.length > 0) return undefined;
    if (initiator === self) return share(id, recording.balances);
    send(initiator, { kind: 'share', id, balances: recording.balances });
    return undefined;
  };
  /** Shares come together at whoever has asked. */
  const share = (id: string, balances: Balances) => {
    const { count, all } = read(`shares ${id}`, { count: 0, all: {} as Balances });
    const together = { count: count + 1, all: { ...all, ...balances } };
    const complete = together.count === nodes.length;
    write(`shares ${id}`, complete ? undefined : together);
    return complete ? { id, balances: together.all } : undefined;
  };
  const hear = (from: NodeId, entry: Entry) => {
    if (entry.kind === 'marker') return mark(from, entry.id, entry.initiator);
    if (entry.kind === 'share') return share(entry.id, entry.balances);
    credit(from, entry.to, entry.amount);
    return undefined;
  };

  return {
    balance,
    perform(command) {
      switch (command.do) {
        case 'transfer': {
          const { from, to, amount } = command;
          add(from, -amount);
          const owner = ownerOf(to, nodes);
          if (owner === self) add(to, amount);
          else send(owner, { kind: 'credit', to, amount });
          return undefined;
        }
        case 'snapshot':
          record(command.id, self, peers);
          return undefined;
        case 'hear':
          write(`heard ${command.from}`, command.number);
          return hear(command.from, command.entry);
      }
    },
    queued,
    acknowledged(peer, number) {
      const { first, entries } = queued(peer);
      const done = number - first + 1;
      if (done > 0) write(`queue ${peer}`, { first: number + 1, entries: entries.slice(done) });
    },
    heard: (peer) => read(`heard ${peer}`, 0),
  };
}
