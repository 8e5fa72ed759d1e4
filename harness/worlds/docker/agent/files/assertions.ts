/** Follows the file to which a container's programs write their assertions. Its open folder keeps it readable after a crash. */
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import type { NodeId } from '#harness/core/model/types';
import { assertionFileName, assertionFolder } from '#harness/core/self-checks/assertions';
import { limits } from '#harness/core/self-checks/collector';
import { startTimeOf } from '../processes.ts';
import type { AgentEvent } from '../protocol.ts';
import { inFolder, namesIn, pathOf, unless, using } from './confined.ts';

interface Followed {
  readonly pid: number;
  readonly startTime: string | undefined;
  readonly folder: number;
  decoder: StringDecoder;
  offset: number;
  /** The bytes before `offset`. If they change, a process has truncated the file. */
  tail: Buffer;
  /** The number of bytes that were passed on. */
  total: number;
}

const pollIntervalMs = 100;
const tailSize = 64;
const chunkSize = 2 ** 20;
/** The controller reports the excess. A character has at most three bytes for each of its units. */
const maxBytes = 3 * limits.text + chunkSize;
const goneCodes = ['ENOENT', 'ESRCH', 'ELOOP', 'ENOTDIR', 'ENXIO', 'EACCES'];

export class AssertionFiles {
  readonly #followed = new Map<NodeId, Followed>();
  readonly #emit: (event: AgentEvent) => void;

  constructor(emit: (event: AgentEvent) => void) {
    this.#emit = emit;
    setInterval(() => this.readAll(), pollIntervalMs).unref();
  }

  /** @param pid the main process of the node's new container, or undefined if it has exited already */
  follow(node: NodeId, pid: number | undefined): void {
    this.readAll();
    if (pid === undefined || this.#followed.has(node)) return;
    const folder = unless(goneCodes, () =>
      using(openSync(`/proc/${pid}/root`, constants.O_DIRECTORY), (root) =>
        inFolder(root, namesIn(assertionFolder), (found) => openSync(pathOf(found), constants.O_DIRECTORY)),
      ),
    );
    if (folder === undefined) return;
    const start = { decoder: new StringDecoder(), offset: 0, tail: Buffer.alloc(0), total: 0 };
    this.#followed.set(node, { pid, startTime: startTimeOf(pid), folder, ...start });
  }

  readAll(): void {
    for (const [node, followed] of this.#followed) {
      const hasEnded = followed.startTime === undefined || startTimeOf(followed.pid) !== followed.startTime;
      const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
      const file = unless(goneCodes, () => openSync(pathOf(followed.folder, assertionFileName), flags));
      if (file !== undefined) using(file, () => this.#read(node, followed, file));
      if (!hasEnded) continue;
      closeSync(followed.folder);
      this.#followed.delete(node);
    }
  }

  #read(node: NodeId, followed: Followed, file: number): void {
    if (!fstatSync(file).isFile()) return;
    const { tail, offset } = followed;
    if (!bytesAt(file, offset - tail.length, tail.length).equals(tail))
      Object.assign(followed, { decoder: new StringDecoder(), offset: 0, tail: Buffer.alloc(0) });
    while (followed.total < maxBytes && followed.offset < fstatSync(file).size) {
      const bytes = bytesAt(file, followed.offset, chunkSize);
      // A process that writes on after another one has truncated the file leaves a hole.
      const text = followed.decoder.write(bytes).replaceAll('\0', '');
      this.#emit({ assertions: { node, text, isStart: followed.offset === 0 } });
      followed.offset += bytes.length;
      followed.total += bytes.length;
      followed.tail = Buffer.from(bytes.subarray(-tailSize));
    }
  }
}

function bytesAt(file: number, offset: number, size: number): Buffer {
  const bytes = Buffer.allocUnsafe(size);
  return bytes.subarray(0, readSync(file, bytes, 0, size, offset));
}
