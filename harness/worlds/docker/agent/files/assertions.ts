/** Follows the file to which a container's programs write their assertions. It is on a volume, so it is readable after a crash. */
import {
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  unlinkSync,
} from 'node:fs';
import { isAbsolute } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import type { NodeId } from '#harness/core/model/types';
import { assertionFileName, assertionVolume } from '#harness/core/self-checks/assertions';
import { limits } from '#harness/core/self-checks/collector';
import { engineRoots } from '../disk/storage.ts';
import type { AgentEvent, AgentRequest } from '../protocol.ts';
import type { EngineCall } from '../removal.ts';
import { inFolder, namesIn, pathOf, unless, using } from './confined.ts';

interface Followed {
  readonly container: string;
  readonly folder: number;
  decoder: StringDecoder;
  offset: number;
  /** The bytes before `offset`. If they change, a process has truncated the file. */
  tail: Buffer;
  /** The number of bytes that were passed on. */
  total: number;
}

interface Inspected {
  readonly Mounts?: readonly { Type?: string; Source: string; Destination: string }[];
  readonly State?: { readonly Running: boolean; readonly Pid: number };
}

const pollIntervalMs = 100;
const tailSize = 64;
const chunkSize = 2 ** 20;
/** The controller reports the excess. A character has at most three bytes for each of its units. */
const maxBytes = 3 * limits.text + chunkSize;
const goneCodes = ['ENOENT', 'ESRCH', 'ELOOP', 'ENOTDIR', 'ENXIO', 'EACCES'];

export class AssertionFiles {
  readonly #followed = new Map<NodeId, Followed>();
  readonly #call: EngineCall;
  readonly #emit: (event: AgentEvent) => void;

  constructor(call: EngineCall, emit: (event: AgentEvent) => void) {
    this.#call = call;
    this.#emit = emit;
    setInterval(() => this.readAll(), pollIntervalMs).unref();
  }

  async follow({ node, container, isBeforeStart }: Extract<AgentRequest, { do: 'follow-assertions' }>): Promise<void> {
    const earlier = this.#followed.get(node);
    const folder = earlier?.container === container ? earlier.folder : await this.#openVolume(container);
    if (folder === undefined || (folder === earlier?.folder && !isBeforeStart)) return;
    this.readAll();
    if (isBeforeStart) unless([...goneCodes, 'EISDIR'], () => unlinkSync(pathOf(folder, assertionFileName)));
    this.#followed.set(node, { container, folder, ...atStart(), total: 0 });
    if (earlier !== undefined && earlier.folder !== folder) closeSync(earlier.folder);
  }

  readAll(): void {
    for (const [node, followed] of this.#followed) {
      const flags = constants.O_RDWR | constants.O_NOFOLLOW | constants.O_NONBLOCK;
      const file = unless([...goneCodes, 'EISDIR'], () => openSync(pathOf(followed.folder, assertionFileName), flags));
      if (file !== undefined) using(file, () => this.#read(node, followed, file));
    }
  }

  /** If the engine's storage is out of reach, the volume can be opened only while the container runs. */
  async #openVolume(container: string): Promise<number | undefined> {
    const { body } = await this.#call('GET', `/containers/${container}/json`);
    const { Mounts = [], State }: Inspected = Object(body);
    const volume = Mounts.find(({ Type, Destination }) => Type === 'volume' && Destination === assertionVolume);
    if (volume === undefined) return undefined;
    const folder = State?.Running
      ? unless(goneCodes, () => openInContainer(State.Pid))
      : unless(goneCodes, () => openInStorage(volume.Source));
    // The programs may run as any user.
    if (folder !== undefined) fchmodSync(folder, 0o777);
    return folder;
  }

  #read(node: NodeId, followed: Followed, file: number): void {
    if (!fstatSync(file).isFile()) return;
    const { tail, offset } = followed;
    if (!bytesAt(file, offset - tail.length, tail.length).equals(tail)) Object.assign(followed, atStart());
    while (followed.total < maxBytes && followed.offset < fstatSync(file).size) {
      const bytes = bytesAt(file, followed.offset, chunkSize);
      // A process that writes on after another one has truncated the file leaves a hole.
      const text = followed.decoder.write(bytes).replaceAll('\0', '');
      this.#emit({ assertions: { node, text, isStart: followed.offset === 0 } });
      followed.offset += bytes.length;
      followed.total += bytes.length;
      followed.tail = Buffer.from(bytes.subarray(-tailSize));
    }
    // The rest is never read, and must not fill the host's disk.
    if (followed.total >= maxBytes) ftruncateSync(file);
  }
}

function bytesAt(file: number, offset: number, size: number): Buffer {
  const bytes = Buffer.allocUnsafe(size);
  return bytes.subarray(0, readSync(file, bytes, 0, size, offset));
}

const atStart = () => ({ decoder: new StringDecoder(), offset: 0, tail: Buffer.alloc(0) });

const openInContainer = (pid: number): number =>
  using(openSync(`/proc/${pid}/root`, constants.O_DIRECTORY), (root) =>
    inFolder(root, namesIn(assertionVolume), (found) => openSync(pathOf(found), constants.O_DIRECTORY)),
  );

function openInStorage(source: string): number | undefined {
  const root = engineRoots().find((one) => isAbsolute(source) && existsSync(`${one}${source}`));
  return root === undefined ? undefined : openSync(`${root}${source}`, constants.O_DIRECTORY);
}
