/**
 * Shows what nodes write to their logs while they run, each line after the node's name.
 *
 * The logs are read again every so often. The nodes write them through the kernel, past this process, so
 * that no line is lost when it is busy or killed.
 */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';

export interface Followed {
  /** Shows what is left, and ends; once. */
  stop(): void;
}

const everyMs = 200;

export function followLogs(
  nodes: readonly string[],
  fileOf: (node: string) => string,
  write: (text: string) => void,
): Followed {
  const places = new Map(nodes.map((node) => [node, { at: 0, rest: '' }]));
  const buffer = Buffer.alloc(65_536);
  const show = (last: boolean): void => {
    for (const [node, place] of places) {
      const file = fileOf(node);
      if (!existsSync(file)) continue;
      const descriptor = openSync(file, 'r');
      // One byte a character keeps letters whole that are cut in two by the buffer's end; each line is decoded below.
      let text = place.rest;
      for (let read = 1; read > 0; ) {
        read = readSync(descriptor, buffer, 0, buffer.length, place.at);
        place.at += read;
        text += buffer.toString('latin1', 0, read);
      }
      closeSync(descriptor);
      const lines = text.split('\n');
      place.rest = last ? '' : (lines.pop() ?? '');
      for (const line of lines) if (line !== '') write(`${node}: ${Buffer.from(line, 'latin1').toString('utf8')}\n`);
    }
  };
  let timer: NodeJS.Timeout | undefined = setInterval(show, everyMs, false);
  return {
    stop() {
      if (timer === undefined) return;
      clearInterval(timer);
      timer = undefined;
      show(true);
    },
  };
}
