/** Writes the output of a run's programs to log files and to the trace, with secrets masked, as on containers. */
import type { NodeId } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { createSecrets } from '#harness/core/secrets/secrets';
import { type RequestRecorder, traceName } from '#harness/core/trace/trace';
import { learnContainer } from '#harness/worlds/common/container-secrets';
import { createNodeLog } from '#harness/worlds/common/node-log';
import { createTraceRecorder } from '#harness/worlds/common/trace-recorder';
import type { Deployment } from '../deployment.ts';
import type { Clients } from './clients.ts';

export interface Logs {
  write(node: NodeId, line: string): void;
  /** Masks the secrets that are known so far. */
  mask(text: string): string;
  /** Undefined if the run keeps no logs. */
  pathOf(node: NodeId): string | undefined;
  requestsOf(process: number): RequestRecorder;
  /** Writes the trace. */
  close(): void;
}

export function createLogs(options: WorldOptions, { programs }: Deployment, clients: Clients): Logs {
  const { logs: prefix, recorder, secrets = createSecrets() } = options;
  const deployed = Object.entries(programs);
  for (const [, { settings, folders }] of deployed) learnContainer(secrets, settings, folders);
  for (const later of deployed.flatMap(([, { laterSettings = [] }]) => laterSettings)) learnContainer(secrets, later);
  const { scheduler } = clients.host.kernel;
  const pathOf = (node: NodeId): string => `${prefix}.${node}.log`;
  const files = new Map(prefix === undefined ? [] : deployed.map(([id]) => [id, createNodeLog(pathOf(id))]));
  const trace = createTraceRecorder(prefix && traceName(prefix), secrets, recorder, clients.now, {
    elapsed: () => scheduler.now,
  });
  const tails = options.holdLogs && createTails();
  if (tails !== undefined) options.holdLogs?.(() => tails.read(secrets.mask));
  return {
    write(node, line) {
      tails?.add(node, line);
      files.get(node)?.write(secrets.mask(line));
      trace.output(node, line);
    },
    mask: secrets.mask,
    pathOf: (node) => prefix && pathOf(node),
    requestsOf: trace.requestsOf,
    close() {
      trace.save(deployed.map(([id, { settings }]) => ({ id, setting: settings })));
      for (const file of files.values()) file.close(secrets.mask);
    },
  };
}

/** At least this many characters are kept of each node's output, and at most twice as many. */
const tailLength = 1_000_000;

/** Holds the end of each node's output. Few trials need it, so it is masked only when it is read. */
function createTails() {
  const tails = new Map<NodeId, { older: string[]; newer: string[]; length: number; hasDropped: boolean }>();
  return {
    add(node: NodeId, line: string): void {
      const tail = tails.get(node) ?? { older: [], newer: [], length: 0, hasDropped: false };
      tail.newer.push(line);
      tail.length += line.length + 1;
      const isFull = tail.length > tailLength;
      tails.set(node, isFull ? { older: tail.newer, newer: [], length: 0, hasDropped: tail.older.length > 0 } : tail);
    },
    read(mask: (line: string) => string): Record<NodeId, string> {
      const texts = [...tails].map(([node, { older, newer, hasDropped }]) => {
        const lines = [...(hasDropped ? ['(earlier lines were left out)'] : []), ...older, ...newer];
        return [node, `${lines.map(mask).join('\n')}\n`];
      });
      return Object.fromEntries(texts);
    },
  };
}
