/** A Docker world of toy nodes for the container tests, with access to its history and a request helper. */

import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { createRecorder } from '#harness/core/history/history';
import type { Reply } from '#harness/core/model/target';
import type { HistoryHeader, Json, NodeEvent, NodeId } from '#harness/core/model/types';
import { createDockerWorld, type DockerOptions, type DockerWorld } from '../world.ts';
import { toy } from './toy.ts';

export interface ToyWorld extends DockerWorld {
  /** Lines of the history so far. */
  readonly lines: string[];
  events(kind: NodeEvent['kind']): NodeEvent[];
  ask(node: NodeId, body: Json, timeoutMs?: number): Promise<Reply>;
  /** Sends a request and returns the response body. */
  answer<T>(node: NodeId, body: Json): Promise<T>;
  /** Inspects a running node. On a busy host it can miss the deadline of one inspection, so this waits for it. */
  state(node: NodeId): Promise<ToyState>;
}

interface ToyState {
  /** The number of messages from each node. */
  readonly received: Readonly<Record<NodeId, number>>;
  /** The length of the log. */
  readonly count: number;
}

const patienceMs = 20_000;

export async function createToyWorld(nodes: number, options: DockerOptions = {}): Promise<ToyWorld> {
  const roles = toy.roles(nodes);
  const header: HistoryHeader = {
    pitchpole: 2,
    target: toy.name,
    world: 'docker',
    seed: 1,
    variant: toy.reference,
    nodes: Object.keys(roles),
    concurrency: 1,
    workload: 'none',
    schedule: [],
  };
  const lines: string[] = [];
  const recorder = createRecorder(header, (line) => lines.push(line));
  const entry = fileURLToPath(new URL('./toy-entry.ts', import.meta.url));
  const world = await createDockerWorld({
    target: toy,
    variant: toy.reference,
    roles,
    seed: 1,
    recorder,
    messages: false,
    entry,
    ...options,
  });
  const ask = (node: NodeId, body: Json, timeoutMs = patienceMs): Promise<Reply> =>
    new Promise((resolve) => world.connection(0, node).request(node, body, timeoutMs * 1e6, resolve));
  return {
    ...world,
    lines,
    events: (kind) =>
      lines
        .map((line) => JSON.parse(line) as { t: string } & NodeEvent)
        .filter((line) => line.t === 'event' && line.kind === kind),
    ask,
    async answer<T>(node: NodeId, body: Json) {
      const reply = await ask(node, body);
      if (reply.kind !== 'answer') throw new Error(`${node} did not answer: ${reply.reason}`);
      return reply.body as T;
    },
    async state(node) {
      for (const deadline = performance.now() + patienceMs; performance.now() < deadline; await sleep(20)) {
        const seen = await world.cluster.inspect(node);
        if (seen !== undefined) return seen.state as unknown as ToyState;
      }
      throw new Error(`${node} does not respond to inspection`);
    },
  };
}
