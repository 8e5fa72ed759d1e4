/** Lists the processes of a container for `Cluster.processesOf`. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { NodeProcess } from '#harness/core/faults/cluster';
import { unless } from './files/confined.ts';
import { containerPids, startTimeOf } from './processes.ts';

interface Entry {
  readonly id: number;
  readonly name: string;
  readonly parent: number;
  readonly executable: string;
  readonly hasSocket: boolean;
}

/** A process may exit, and a descriptor may be closed, while it is being read. */
const unlessGone = <Result>(read: () => Result): Result | undefined => unless(['ENOENT', 'ESRCH'], read);

export function listProcesses(first: number): NodeProcess[] {
  const entries = containerPids(first).flatMap((pid) => unlessGone(() => entryOf(pid)) ?? []);
  const parentOf = ({ parent }: Entry): Entry | undefined => entries.find(({ id }) => id === parent);
  // The engine starts a health check from outside the container.
  const isOwn = (entry: Entry | undefined): boolean =>
    entry !== undefined && (entry.id === first || isOwn(parentOf(entry)));
  return entries
    .filter((entry) => entry.hasSocket && isOwn(entry))
    .sort((a, b) => Number(startTimeOf(a.id)) - Number(startTimeOf(b.id)))
    .map((entry) => ({ id: entry.id, name: entry.name, isWorker: parentOf(entry)?.executable === entry.executable }));
}

function entryOf(id: number): Entry {
  const folder = `/proc/${id}`;
  const isSocket = (descriptor: string): boolean =>
    unlessGone(() => readlinkSync(`${folder}/fd/${descriptor}`))?.startsWith('socket:') === true;
  return {
    id,
    name: readFileSync(`${folder}/comm`, 'utf8').trimEnd(),
    parent: Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`${folder}/status`, 'utf8'))?.[1]),
    executable: readlinkSync(`${folder}/exe`),
    hasSocket: readdirSync(`${folder}/fd`).some(isSocket),
  };
}
