/**
 * Prints the nodes' logs during a run, each line prefixed with the node's name.
 *
 * The files are polled. Nodes write to them directly rather than through this process, so no line is lost if it is busy or
 * killed.
 */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';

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
  const cursors = new Map(nodes.map((node) => [node, { at: 0, rest: '' }]));
  const buffer = Buffer.alloc(65_536);
  const show = (last: boolean): void => {
    for (const [node, cursor] of cursors) {
      const file = fileOf(node);
      if (!existsSync(file)) continue;
      const descriptor = openSync(file, 'r');
      // Latin-1 maps bytes to characters one to one, which preserves a UTF-8 sequence split across reads. Lines are decoded below.
      let text = cursor.rest;
      for (let read = 1; read > 0; ) {
        read = readSync(descriptor, buffer, 0, buffer.length, cursor.at);
        cursor.at += read;
        text += buffer.toString('latin1', 0, read);
      }
      closeSync(descriptor);
      const lines = text.split('\n');
      cursor.rest = last ? '' : (lines.pop() ?? '');
      for (const line of lines) if (line !== '') write(`${node}: ${Buffer.from(line, 'latin1').toString('utf8')}\n`);
    }
  };
  let timer: NodeJS.Timeout | undefined = setInterval(show, pollIntervalMs, false);
  return {
    stop() {
      if (timer === undefined) return;
      clearInterval(timer);
      timer = undefined;
      show(true);
    },
  };
}
