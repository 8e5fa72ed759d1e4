/** A Docker world of toy nodes for the container tests, with access to its history and a request helper. */
import { fileURLToPath } from 'node:url';
import { createRecorder } from '../../core/history/history.ts';
import type { Reply } from '../../core/model/target.ts';
import type { HistoryHeader, Json, NodeEvent, NodeId } from '../../core/model/types.ts';
import { createDockerWorld, type DockerOptions, type DockerWorld } from '../world.ts';
import { toy } from './toy.ts';

export interface ToyWorld extends DockerWorld {
  /** Lines of the history so far. */
  readonly lines: string[];
  events(kind: NodeEvent['kind']): NodeEvent[];
  ask(node: NodeId, body: Json, timeoutMs?: number): Promise<Reply>;
  /** Sends a request and returns the response body. */
  answer<T>(node: NodeId, body: Json): Promise<T>;
}

export async function createToyWorld(nodes: number, options: DockerOptions = {}): Promise<ToyWorld> {
  const roles = toy.roles(nodes);
  const header: HistoryHeader = {
    pitchpole: 1,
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
  const ask = (node: NodeId, body: Json, timeoutMs = 2000): Promise<Reply> =>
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
  };
}
