/** Packs files for the engine's archive and build calls. */
import { createWriteStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import tarFs, { type Headers } from 'tar-fs';
import tarStream from 'tar-stream';
import { defined } from '#harness/core/util/defined';

export interface PackedFile {
  /** Path inside the archive. */
  readonly name: string;
  readonly bytes: Uint8Array | string;
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

/** Parent folders are created on extraction. The files have no time, so equal files give equal archives. */
export function tarball(files: readonly PackedFile[]): Promise<Buffer> {
  const pack = tarStream.pack();
  for (const { name, bytes, mode, uid, gid } of files)
    pack.entry({ name, ...defined({ mode, uid, gid }), mtime: new Date(0) }, Buffer.from(bytes));
  pack.finalize();
  return buffer(pack);
}

/** Packs `names` in `folder`, owned by root, with symbolic links and modes preserved. */
export async function packAsRoot(archive: string, folder: string, names: readonly string[]): Promise<void> {
  const options = { entries: [...names], umask: 0, map: (header: Headers) => ({ ...header, uid: 0, gid: 0 }) };
  await pipeline(tarFs.pack(folder, options), createWriteStream(archive));
}
