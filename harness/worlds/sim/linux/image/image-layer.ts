/**
 * The files of an image, unpacked once into the cache. They become one file with all contents, and an index. So no name or link
 * in an image ever becomes a path on this machine, and owners and modes need no root rights.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { extract, type Header } from 'tar-stream';
import { cachedFolder } from '../../native/cache.ts';
import { FileType, permissionBits, roundUp } from '../abi.ts';
import { pageSize } from '../x86-64.ts';
import { type Entry, type HostRange, keepOpen, type Layer, layerOf } from './layer.ts';

type Index = Record<string, Omit<Entry, 'data'> & { readonly range?: Omit<HostRange, 'file'> }>;

/** Gives `read` the image's whole file system as a tar archive. */
export type Export = (read: (archive: NodeJS.ReadableStream) => Promise<void>) => Promise<void>;

/** Raise it when the index changes. */
const format = 1;

/** @param id identifies the contents */
export async function imageLayer(id: string, exportImage: Export): Promise<Layer> {
  const folder = await cachedFolder('image', [format, id], (draft) => exportImage((archive) => unpack(archive, draft)));
  const index = JSON.parse(readFileSync(join(folder, 'index.json'), 'utf8')) as Index;
  const file = join(folder, 'contents');
  keepOpen(file);
  const entries = Object.entries(index).map(([path, { range, ...entry }]) => [
    path,
    range === undefined ? entry : { ...entry, data: { file, ...range } },
  ]);
  return layerOf(Object.fromEntries(entries));
}

async function unpack(archive: NodeJS.ReadableStream, folder: string): Promise<void> {
  const index: Index = {};
  const contents = await open(join(folder, 'contents'), 'wx');
  let end = 0;
  const store = async (header: Header, body: AsyncIterable<unknown>): Promise<void> => {
    const offset = roundUp(end, pageSize);
    await contents.appendFile(Buffer.alloc(offset - end));
    end = offset;
    for await (const chunk of body as AsyncIterable<Buffer>) {
      await contents.appendFile(chunk);
      end += chunk.length;
    }
    const path = resolve('/', header.name);
    const entry = entryOf(header, { offset, length: end - offset }, index);
    if (entry !== undefined && path !== '/') index[path] = entry;
  };
  const members = extract();
  members.on('entry', (header, body, next) =>
    store(header, body).then(
      () => next(),
      (error: Error) => members.destroy(error),
    ),
  );
  await pipeline(archive, members).finally(() => contents.close());
  writeFileSync(join(folder, 'index.json'), JSON.stringify(index));
}

/** Returns undefined for a device or a named pipe. */
function entryOf(header: Header, range: Omit<HostRange, 'file'>, earlier: Index): Index[string] | undefined {
  const { type, linkname, mode = 0, uid = 0, gid = 0, mtime } = header;
  const ofType = (fileType: number): Index[string] => ({ mode: fileType | (mode & permissionBits), uid, gid });
  switch (type) {
    case 'directory':
      return ofType(FileType.folder);
    case 'symlink':
      return { ...ofType(FileType.link), target: linkname ?? '' };
    case 'link':
      return earlier[resolve('/', linkname ?? '')];
    case 'file':
      // Python and Java check the times of files. Docker adds this one with the time of the export.
      return {
        ...ofType(FileType.file),
        range,
        modified: header.name === '.dockerenv' ? 0 : Math.floor(Number(mtime ?? 0) / 1000),
      };
    default:
      return undefined;
  }
}
