/** Looks inside a server in lockstep. Its processes, threads and files are real ones. */
import { lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { DataEntry, Inside, ThreadStack } from '#harness/core/trace/inside';
import { groupsOf } from '#harness/core/util/groups';
import { type MappedCode, type NativeThread, nativeStacks, scriptWriter } from '../native/gdb.ts';
import { NamelessFiles } from '../native/nameless-files.ts';

const library = 'server.so';

/** @param folderOf returns the data folder, once the server has been started */
export function insideServer(folderOf: () => string | undefined): Inside {
  const pids = (): number[] => {
    const folder = folderOf();
    return folder === undefined ? [] : descendantsIn(realpathSync(folder), process.pid);
  };
  return {
    threads: () =>
      groupsOf(pids(), (pid) => JSON.stringify(codeOf(pid))).flatMap((same) =>
        nativeStacks(
          codeOf(same[0]),
          same.flatMap(threadsOf),
          same.map((pid) => () => `attach ${pid}`),
        ).map(withoutLockstep),
      ),
    files() {
      const folder = folderOf();
      return folder === undefined ? [] : entriesIn(folder, '');
    },
    processes: () =>
      pids().map((pid) => ({
        pid,
        name: readProc(pid, 'cmdline').split('\0')[0]?.trim() ?? '',
        prepareDebugger: () => ({ attach: scriptWriter(codeOf(pid), new NamelessFiles())(`attach ${pid}`) }),
      })),
  };
}

/** A thread waits in the preloaded library, whose outermost frame has the name of the call that it replaces. */
function withoutLockstep(thread: ThreadStack): ThreadStack {
  const { frames } = thread;
  const first = frames.findIndex(({ place }) => place === library);
  const end = frames.findIndex(({ place }, index) => index > first && place !== library);
  return first < 0 || end < 0 ? thread : { ...thread, state: frames[end - 1]?.name, frames: frames.slice(end) };
}

const readProc = (pid: number, name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');

/** Each server works in a folder of its own. */
function descendantsIn(folder: string, parent: number): number[] {
  const worksThere = (pid: number): boolean => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`) === folder;
    } catch {
      // It has exited.
      return false;
    }
  };
  return readdirSync(`/proc/${parent}/task`)
    .flatMap((thread) => readProc(parent, `task/${thread}/children`).match(/\d+/g) ?? [])
    .map(Number)
    .filter(worksThere)
    .flatMap((pid) => [pid, ...descendantsIn(folder, pid)]);
}

const threadsOf = (pid: number): NativeThread[] =>
  readdirSync(`/proc/${pid}/task`).map((id) => ({ id: Number(id), name: readProc(pid, `task/${id}/comm`).trim() }));

const codeOf = (pid: number): MappedCode[] =>
  [...readProc(pid, 'maps').matchAll(/^(\w+)-(\w+) r.x. (\w+) \S+ \d+ +(\/.*)(?<! \(deleted\))$/gm)].map(
    ([, from, to, offset, path = '']) => ({
      path,
      address: Number(`0x${from}`),
      size: Number(`0x${to}`) - Number(`0x${from}`),
      offset: Number(`0x${offset}`),
      bytes: () => readFileSync(path),
    }),
  );

function* entriesIn(root: string, folder: string): Generator<DataEntry> {
  for (const name of readdirSync(join(root, folder))) {
    const path = join(folder, name);
    const real = join(root, path);
    const status = lstatSync(real);
    if (status.isDirectory()) {
      yield { path };
      yield* entriesIn(root, path);
    } else if (status.isFile() || status.isSymbolicLink()) {
      const bytes = status.isFile() ? readFileSync(real) : readlinkSync(real, 'buffer');
      yield { path, content: { size: bytes.length, extents: [[0, bytes]] } };
    }
  }
}
