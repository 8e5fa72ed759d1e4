/** Reads and writes the files of running containers for a rewind, as their own processes see them. The images need no tools. */
import { constants, lstatSync, openSync, readdirSync, type Stats, statSync } from 'node:fs';
import { mainProcess } from '../context.ts';
import { containerPids } from '../processes.ts';
import type { AgentReply, FileRequest } from '../protocol.ts';
import type { EngineCall } from '../removal.ts';
import { inFolder, namesIn, pathOf, unless, using } from './confined.ts';
import { createScanner } from './scan.ts';
import { writeChange } from './write.ts';

interface Inspected {
  readonly Created: string;
  readonly State?: { readonly Running: boolean; readonly Pid: number; readonly StartedAt: string };
}

type Reply = Omit<AgentReply, 'id'>;

const gone = ['ENOENT', 'ESRCH', 'ENOTDIR'];

export function createFileRequests(call: EngineCall): (request: FileRequest) => Promise<Reply> {
  const scanners = new Map<string, ReturnType<typeof createScanner>>();
  async function perform(request: FileRequest): Promise<Reply> {
    const { Created, State } = (await call('GET', `/containers/${request.container}/json`)).body as Inspected;
    const users =
      request.do === 'files-in-use' ? await Promise.all(request.users.map((id) => mainProcess(call, id))) : [];
    const top = State?.Running
      ? unless(gone, () => openSync(`/proc/${State.Pid}/root`, constants.O_DIRECTORY))
      : undefined;
    if (top === undefined) return {};
    const act = (root: number): Reply => {
      if (request.do === 'write-files') {
        for (const change of request.changes) writeChange(root, change);
        return {};
      }
      if (request.do === 'files-in-use') {
        const written = users.flatMap((pid) => (pid === undefined ? [] : containerPids(pid))).flatMap(writtenBy);
        const isWritten = (file?: Stats): boolean =>
          written.some(({ dev, ino }) => dev === file?.dev && ino === file.ino);
        return {
          inUse: request.paths.filter((path) => isWritten(unless(gone, () => lstatSync(`${pathOf(root)}/${path}`)))),
        };
      }
      const scan =
        scanners.get(request.scanner) ?? createScanner(request.folder === '/' ? Date.parse(Created) : undefined);
      scanners.set(request.scanner, scan);
      return { scan: { startedAt: Date.parse(State?.StartedAt ?? ''), changes: scan(root) } };
    };
    return using(top, () => inFolder(top, namesIn(request.folder), act));
  }
  // The name of a file may be a session's token.
  return (request) => perform(request).catch((error: unknown) => ({ error: String(Object(error).code ?? 'an error') }));
}

/** The link of a descriptor is writable if the descriptor is. */
function writtenBy(pid: number): readonly Stats[] {
  const links = unless(gone, () => readdirSync(`/proc/${pid}/fd`))?.map((name) => `/proc/${pid}/fd/${name}`) ?? [];
  return links.flatMap(
    (link) => unless(gone, () => (lstatSync(link).mode & constants.S_IWUSR ? statSync(link) : undefined)) ?? [],
  );
}
