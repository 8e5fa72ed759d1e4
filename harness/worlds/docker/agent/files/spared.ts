/** Watches the files that a node has changed outside its data folder, from a fault of its disk on. */
import { closeSync, constants, existsSync, lstatSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { posix } from 'node:path';
import type { NodeId } from '#harness/core/model/types';
import { assertionVolume } from '#harness/core/self-checks/assertions';
import { mayHoldData } from '#harness/worlds/common/outside-files';
import type { AgentContext } from '../context.ts';
import { engineRoots } from '../disk/storage.ts';
import { startTimeOf } from '../processes.ts';
import type { AgentReply, AgentRequest, UsedFile } from '../protocol.ts';
import { inFolder, pathOf, unless, using } from './confined.ts';
import { useOf, type WatchedFile, watchFile } from './watched-file.ts';

type Request = Extract<AgentRequest, { do: 'note-starts' | 'spare-files' | 'used-files' }>;

interface Inspected {
  readonly GraphDriver?: { readonly Data?: { readonly UpperDir?: string } };
  readonly Mounts?: readonly { Destination: string; Source: string; Type?: string; RW?: boolean }[];
}

interface Start {
  /** Older files are those of the image, and the copies that pitchpole has made. */
  readonly atMs: number;
  readonly layer: string | undefined;
}

/** For each node. The agent has little memory, and the node is waiting. */
const limits = { files: 100, entries: 5000 };
const ticksPerSecond = 100;
const gone = ['ENOENT', 'ESRCH', 'ENOTDIR', 'ELOOP'];

export function createSparedFiles(
  { pidOf, locationOf }: Pick<AgentContext, 'pidOf' | 'locationOf'>,
  call: AgentContext['call'],
): (request: Request) => Promise<Pick<AgentReply, 'used'>> {
  const starts = new Map<NodeId, Start>();
  const watched = new Map<NodeId, ReadonlyMap<string, WatchedFile>>();
  const earlier: UsedFile[] = [];
  const usedBy = (node: NodeId): UsedFile[] =>
    [...(watched.get(node) ?? [])].flatMap(([path, file]) => {
      const use = useOf(file);
      return use === undefined ? [] : { node, path, use };
    });

  async function spare(node: NodeId, ignored: readonly string[]): Promise<void> {
    const start = starts.get(node);
    if (start === undefined) return;
    const { GraphDriver, Mounts = [] } = (await call('GET', `/containers/${locationOf(node).container}/json`))
      .body as Inspected;
    // A bind mount is a folder of the user's, and read-only.
    const volumes = Mounts.filter(
      ({ Type, RW, Destination }) => Type === 'volume' && RW === true && Destination !== assertionVolume,
    );
    const layer = { Destination: '/', Source: GraphDriver?.Data?.UpperDir ?? start.layer };
    earlier.push(...usedBy(node));
    for (const { descriptor } of watched.get(node)?.values() ?? []) closeSync(descriptor);
    const files = new Map<string, WatchedFile>();
    watched.set(node, files);
    const roots = engineRoots();
    const search = { files, ignored, sinceMs: start.atMs, entries: 0 };
    for (const { Destination, Source } of [...volumes, layer]) {
      const root = Source && roots.find((one) => existsSync(`${one}${Source}`));
      if (!root || !mayHoldData(Destination, ignored)) continue;
      using(openSync(`${root}${Source}`, constants.O_DIRECTORY), (top) => watchChanged(top, Destination, search));
    }
  }

  return async (request) => {
    if (request.do === 'used-files') return { used: [...earlier, ...[...watched.keys()].flatMap(usedBy)] };
    if (request.do === 'spare-files') await spare(request.node, request.ignored);
    else for (const node of request.nodes) starts.set(node, startOf(await pidOf(node)));
    return {};
  };
}

function startOf(pid: number | undefined): Start {
  const ticks = pid && startTimeOf(pid);
  if (!ticks) return { atMs: Date.now(), layer: undefined };
  // With containerd's image store, the engine does not name the container's layer.
  const mounts = unless(gone, () => readFileSync(`/proc/${pid}/mountinfo`, 'utf8')) ?? '';
  const layer = /^(?:\S+ ){4}\/ .*\bupperdir=([^,\n]+)/m.exec(mounts)?.[1];
  return { atMs: Date.now() - 1000 * (uptime() - Number(ticks) / ticksPerSecond), layer };
}

interface FolderWalk {
  readonly files: Map<string, WatchedFile>;
  readonly ignored: readonly string[];
  readonly sinceMs: number;
  entries: number;
}

/** @param path the folder's path in the container */
function watchChanged(folder: number, path: string, search: FolderWalk): void {
  const { files, ignored, sinceMs } = search;
  for (const name of readdirSync(pathOf(folder)).sort()) {
    const child = posix.join(path, name);
    if (!mayHoldData(child, ignored)) continue;
    if (++search.entries > limits.entries || files.size >= limits.files) return;
    // Another container may be changing a shared volume.
    unless(gone, () => {
      const stats = lstatSync(pathOf(folder, name));
      if (stats.isDirectory()) inFolder(folder, [name], (inner) => watchChanged(inner, child, search));
      else if (stats.isFile() && stats.size > 0 && stats.mtimeMs >= sinceMs && !files.has(child))
        files.set(child, watchFile(pathOf(folder, name)));
    });
  }
}
