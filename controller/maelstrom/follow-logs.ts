/**
 * Prints the nodes' logs during a run, each line prefixed with the node's name.
 *
 * The files are polled. Nodes write to them directly rather than through this process, so no line is lost if it is busy or
 * killed.
 */
import { existsSync } from 'node:fs';
import { type LogReader, openLog } from '../../harness/worlds/process/log-file.ts';

export interface LogFollower {
  /** Prints the remaining lines and stops. Idempotent. */
  stop(): void;
}

const pollIntervalMs = 200;

export function followLogs(
  nodes: readonly string[],
  fileOf: (node: string) => string,
  write: (text: string) => void,
): LogFollower {
  const readers = new Map<string, LogReader>();
  const show = (): void => {
    for (const node of nodes) {
      const print = (lines: readonly string[]): void => {
        for (const line of lines) if (line !== '') write(`${node}: ${line}\n`);
      };
      if (!readers.has(node) && existsSync(fileOf(node))) readers.set(node, openLog(fileOf(node), print));
      readers.get(node)?.read();
    }
  };
  let timer: NodeJS.Timeout | undefined = setInterval(show, pollIntervalMs);
  return {
    stop() {
      if (timer === undefined) return;
      clearInterval(timer);
      timer = undefined;
      show();
      for (const reader of readers.values()) reader.close();
    },
  };
}
