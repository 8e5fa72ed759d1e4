/** What is heard of a run's containers: notes and crashes go into the history, and all that they write into their logs. */
import type { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { Json, NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import type { HarnessError } from '../../core/util/errors.ts';
import { ports } from '../entry/settings.ts';
import type { NodeReport } from '../entry.ts';
import type { Preparation } from '../images/preparation.ts';
import type { RunClock } from '../run-clock.ts';
import type { ContainerNode, NodeListener } from './container-node.ts';
import { helperEnded, mayFinish } from './helpers.ts';
import { asking } from './http.ts';
import { createNodeLog } from './node-log.ts';

export interface Hearing {
  readonly listener: NodeListener;
  /** Why nothing can be said of the system any more: a helper is gone. */
  trouble(): HarnessError | undefined;
  /** Waits, briefly, until all that our own nodes have noted so far has arrived here. */
  hearAll(nodes: readonly ContainerNode[], http: Agent): Promise<void>;
  close(): void;
}

const hearWithinMs = 300;

export function createHearing(
  { target, recorder }: Pick<WorldOptions, 'target' | 'recorder'>,
  { helpers, all }: Preparation,
  clock: RunClock,
  logOf: ((node: NodeId) => string) | undefined,
): Hearing {
  const logs = new Map(logOf === undefined ? [] : all.map((id) => [id, createNodeLog(logOf(id))]));
  /** Lines noted by the node's current process. */
  const heard = new Map<NodeId, number>();
  let trouble: HarnessError | undefined;
  const listener: NodeListener = {
    output: (node, text) => logs.get(node)?.write(text),
    line(node, text) {
      if (target.system !== undefined || clock.isOver()) return;
      const { at, name, data } = JSON.parse(text) as { at: string; name: string; data: Json };
      heard.set(node, (heard.get(node) ?? 0) + 1);
      recorder.event({ at: clock.sinceBegin(BigInt(at)), node, kind: 'note', name, data });
    },
    exited(node, setting, { at, code, lastOutput, restarts }) {
      if (node in helpers) {
        const isExpected = restarts || (code === 0 && mayFinish(setting)) || clock.isOver();
        if (!isExpected) trouble ??= helperEnded(target.name, node, 'by itself', lastOutput);
        clock.act();
        return;
      }
      // Restarting until a dependency is up is part of a normal start.
      if (restarts && clock.now() === 0) return;
      const name = lastOutput === '' ? 'the process ended without a word' : lastOutput;
      const restart = restarts ? { data: { restartedAfterCode: code } } : {};
      if (!clock.isOver()) recorder.event({ at: clock.sinceBegin(at), node, kind: 'crashed', name, ...restart });
    },
  };
  return {
    listener,
    trouble: () => trouble,
    async hearAll(nodes, http) {
      if (target.system !== undefined) return;
      const deadline = performance.now() + hearWithinMs;
      await Promise.all(
        nodes.map(async (node) => {
          const port = node.port(ports.clients);
          if (port === undefined) return;
          const asked = { agent: http, port, method: 'GET', path: '/inspect', timeoutMs: hearWithinMs } as const;
          const reply = await asking(asked);
          if (reply.kind !== 'answer') return;
          const { notes } = reply.body as unknown as NodeReport;
          while ((heard.get(node.id) ?? 0) < notes && performance.now() < deadline) await pause(5);
        }),
      );
    },
    close() {
      for (const log of logs.values()) log.close();
    },
  };
}
