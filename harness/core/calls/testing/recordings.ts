/**
 * Connections between real clients and servers, from `test/applications/protocols`. A file lists the calls that it holds, each after a
 * `#`, and then each turn: its connection, its side, and its bytes in Base64.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { Side } from '../match.ts';
import { decodeAll, summaryOf, type Transcript, type Turn } from './transcripts.ts';

const folder = new URL('recordings/', import.meta.url);

export const recordingNames = (): string[] => readdirSync(folder).map((file) => file.replace('.txt', ''));

export function readRecording(name: string): Transcript {
  const lines = readFileSync(new URL(`${name}.txt`, folder), 'utf8')
    .trimEnd()
    .split('\n');
  return {
    calls: lines.filter((line) => line[0] === '#').map((line) => line.slice(2).replaceAll('⏎', '\n')),
    turns: lines
      .filter((line) => line[0] !== '#')
      .map((line) => line.split(' '))
      .map(([connection, side, bytes = '']): Turn => [side as Side, atob(bytes), Number(connection)]),
  };
}

export function writeRecording(name: string, turns: readonly Turn[]): void {
  const lines = [
    ...decodeAll(turns).map((call) => `# ${summaryOf(call).replaceAll('\n', '⏎')}`),
    ...turns.map(([side, bytes, connection]) => `${connection} ${side} ${btoa(bytes)}`),
  ];
  writeFileSync(new URL(`${name}.txt`, folder), `${lines.join('\n')}\n`);
}
