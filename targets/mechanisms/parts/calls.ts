/**
 * Questions from one node to others: each has a number that the answer repeats, and each ends exactly once, with an answer
 * or without one in time. The harness's network may lose, delay and double messages, so a mechanism needs this wherever it
 * waits for a peer.
 */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { Json, Nanos, NodeId } from '../../../harness/core/model/types.ts';

export interface Calls<Answer> {
  /** Asks once. `done` gets the answer, or undefined where none came within `patience`. */
  ask(to: NodeId, message: (id: number) => Json, patience: Nanos, done: (answer: Answer | undefined) => void): number;
  /**
   * Asks these nodes, and those that are silent again every `again`, until `count` of them have answered; after `patience`
   * `done` gets the fewer answers that there are.
   */
  collect(
    nodes: readonly NodeId[],
    message: (id: number) => Json,
    wanted: { readonly count: number; readonly patience: Nanos; readonly again: Nanos },
    done: (answers: ReadonlyMap<NodeId, Answer>) => void,
  ): number;
  /** To be told of every answer. False where it is late, doubled, or meant for the process that was here before a restart. */
  hear(from: NodeId, id: number, answer: Answer): boolean;
  /** Gives a question up: nothing more is heard of it. */
  drop(id: number): void;
  /** How many are open. */
  open(): number;
}

export function createCalls<Answer>({
  timers,
  network,
  random,
}: Pick<Environment, 'timers' | 'network' | 'random'>): Calls<Answer> {
  const asked = new Map<number, (from: NodeId, answer: Answer) => void>();
  // Begins anywhere: an answer to the process that was here before a restart must not be taken for one of ours.
  let last = random.int(0, 2 ** 40);
  const timerOf = (id: number): string => `call ${id}`;

  const drop = (id: number): void => {
    if (asked.delete(id)) timers.cancel(timerOf(id));
  };

  return {
    ask(to, message, patience, done) {
      const id = ++last;
      asked.set(id, (_, answer) => {
        drop(id);
        done(answer);
      });
      timers.set(timerOf(id), patience, () => {
        asked.delete(id);
        done(undefined);
      });
      network.send(to, message(id));
      return id;
    },
    collect(nodes, message, { count, patience, again }, done) {
      const id = ++last;
      const answers = new Map<NodeId, Answer>();
      asked.set(id, (from, answer) => {
        answers.set(from, answer);
        if (answers.size < count) return;
        drop(id);
        done(answers);
      });
      const send = (left: Nanos): void => {
        for (const node of nodes) if (!answers.has(node)) network.send(node, message(id));
        const wait = Math.min(again, left);
        timers.set(timerOf(id), wait, () => {
          if (left > wait) return send(left - wait);
          asked.delete(id);
          done(answers);
        });
      };
      send(patience);
      return id;
    },
    hear(from, id, answer) {
      const call = asked.get(id);
      call?.(from, answer);
      return call !== undefined;
    },
    drop,
    open: () => asked.size,
  };
}
