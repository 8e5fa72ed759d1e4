/** Reads from `/proc` what the processes of a container were started with, and what they have open. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { ExaminedProcess } from '#harness/core/model/stack/examination';
import { unless } from './files/confined.ts';
import { findConnections, findListeningSockets, type TcpConnection } from './network/connections.ts';
import { containerPids } from './processes.ts';

export interface ExaminedInside {
  readonly processes: readonly ExaminedProcess[];
  readonly connections: readonly TcpConnection[];
}

/** A process may exit, and a descriptor may be closed, while it is being read. A zombie allows no reading. */
const unlessGone = <Result>(read: () => Result): Result | undefined => unless(['ENOENT', 'ESRCH', 'EACCES'], read);

/** @param first the container's main process, or undefined if it is down */
export function examineInside(first: number | undefined): ExaminedInside {
  if (first === undefined) return { processes: [], connections: [] };
  const listening = findListeningSockets(first);
  return {
    processes: containerPids(first).flatMap((pid) => unlessGone(() => processOf(pid, listening)) ?? []),
    connections: findConnections(first),
  };
}

function processOf(pid: number, listening: ReadonlyMap<string, number>): ExaminedProcess {
  const folder = `/proc/${pid}`;
  const listIn = (file: string): string[] => readFileSync(`${folder}/${file}`, 'utf8').split('\0').filter(Boolean);
  const opened = readdirSync(`${folder}/fd`).flatMap(
    (descriptor) => unlessGone(() => readlinkSync(`${folder}/fd/${descriptor}`)) ?? [],
  );
  const variables = listIn('environ').filter((pair) => pair.includes('='));
  return {
    words: listIn('cmdline'),
    environment: Object.fromEntries(variables.map((pair) => pair.split(/=(.*)/s, 2))),
    workingFolder: readlinkSync(`${folder}/cwd`),
    openFiles: opened.filter((target) => target.startsWith('/')),
    ports: [...new Set(opened.flatMap((target) => listening.get(target) ?? []))],
  };
}
