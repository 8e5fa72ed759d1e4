/**
 * Whoever is asked by a client coordinates: it asks a read quorum for the newest, and has a write quorum store it. With the write-back
 * of what was read a key is a linearizable register (Attiya, Bar-Noy and Dolev, 1995).
 */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { createCalls } from '../parts/calls.ts';
import type { Answer, Message, Request } from './messages.ts';
import type { Ring } from './ring.ts';
import type { Settings } from './settings.ts';
import { type Cell, type Context, covers, latest, merge, nothing, replacing } from './versions.ts';

export interface Coordinator {
  handle(request: Request, reply: (answer: Answer) => void): void;
  hear(from: NodeId, id: number, cell: Cell): void;
  /** Has this node store a cell, without waiting for it. */
  give(to: NodeId, key: string, cell: Cell, stored?: () => void): void;
  open(): number;
}

export function createCoordinator(environment: Environment, settings: Settings, ring: Ring): Coordinator {
  const { self, network, random, clock, timers, metrics } = environment;
  const calls = createCalls<Cell>(environment);
  const patience = settings.patienceMs * 1e6;
  /** The writes of one process are told apart by their number, and those of two by its name. */
  const name = `${self}.${random.int(0, 2 ** 40)}`;
  const counts = new Map<string, number>();
  /** Of each question those who have not answered yet. */
  const missing = new Map<number, Set<NodeId>>();

  const send = (to: NodeId, message: Message): void => network.send(to, message);
  const together = (cells: readonly Cell[]): Cell => {
    const merged = cells.reduce(merge, nothing);
    return settings.conflicts === 'latest' ? latest(merged) : merged;
  };

  /** Asks all who keep the key. `instead` is told of those who are silent after a while. */
  const gather = (
    { key, count }: { readonly key: string; readonly count: number },
    question: (id: number) => Message,
    instead: (id: number, home: NodeId) => void,
    done: (answers: ReadonlyMap<NodeId, Cell>) => void,
  ): void => {
    const homes = ring.homes(key);
    const id = calls.collect(homes, question, { count, patience, again: patience / 4 }, done);
    const silent = new Set(homes);
    missing.set(id, silent);
    timers.set(`missing ${id}`, settings.hintMs * 1e6, () => {
      for (const home of silent) instead(id, home);
      missing.delete(id);
    });
  };

  const look = (key: string, done: (found: Cell | undefined, answers: ReadonlyMap<NodeId, Cell>) => void): void =>
    gather(
      { key, count: settings.read },
      (id) => ({ type: 'get', id, key }),
      (id, home) => {
        if (!settings.strict) send(ring.standIn(key, home), { type: 'get', id, key });
      },
      (answers) => done(answers.size < settings.read ? undefined : together([...answers.values()]), answers),
    );

  const store = (key: string, cell: Cell, done: (isStored: boolean) => void): void =>
    gather(
      { key, count: settings.write },
      (id) => ({ type: 'put', id, key, cell }),
      (id, home) => {
        metrics.add('quorum_hints_total');
        send(ring.standIn(key, home), { type: 'keep', id: settings.strict ? 0 : id, key, cell, to: home });
      },
      (answers) => done(answers.size >= settings.write),
    );

  const give: Coordinator['give'] = (to, key, cell, stored = () => {}) => {
    calls.ask(
      to,
      (id) => ({ type: 'put', id, key, cell }),
      patience / 4,
      (answer) => answer && stored(),
    );
  };

  const read = (key: string, reply: (answer: Answer) => void): void =>
    look(key, (found, answers) => {
      if (found === undefined) {
        reply({ outcome: 'not-done' });
        return;
      }
      const answer = (): void =>
        reply({ outcome: 'done', values: found.versions.map(({ value }) => value), context: found.context });
      const behind = [...answers].filter(([, cell]) => !covers(cell, found)).map(([node]) => node);
      if (behind.length > 0) metrics.add('quorum_stale_answers_total', behind.length);
      if (settings.writesBack && answers.size - behind.length < settings.write) {
        store(key, found, (isStored) => (isStored ? answer() : reply({ outcome: 'not-done' })));
        return;
      }
      if (settings.repairs) for (const node of behind) give(node, key, found);
      answer();
    });

  const write = (key: string, value: Json, seen: Context, newest: number, reply: (answer: Answer) => void): void => {
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    const cell = replacing(seen, { dot: [name, count], number: newest + 1, value });
    store(key, cell, (isStored) =>
      reply(isStored ? { outcome: 'done', values: [value], context: cell.context } : { outcome: 'unknown' }),
    );
  };

  return {
    handle(request, reply) {
      const { key } = request;
      if (request.action === 'read') read(key, reply);
      else if (request.context !== null) write(key, request.value, request.context, 0, reply);
      else if (!settings.countsVersions) write(key, request.value, {}, clock.now(), reply);
      else
        look(key, (found) => {
          if (found === undefined) reply({ outcome: 'not-done' });
          else
            write(key, request.value, found.context, Math.max(0, ...found.versions.map(({ number }) => number)), reply);
        });
    },
    hear(from, id, cell) {
      missing.get(id)?.delete(from);
      calls.hear(from, id, cell);
    },
    give,
    open: () => calls.open(),
  };
}
