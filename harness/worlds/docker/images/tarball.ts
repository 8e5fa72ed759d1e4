/**
 * Writes the POSIX ustar format, which the engine's archive and build calls accept. Only a few plain files are ever
 * packed, which does not justify a dependency.
 */
export interface PackedFile {
  /** Path inside the archive, at most 100 bytes. */
  readonly name: string;
  readonly bytes: Uint8Array | string;
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

/** Parent folders are created on extraction. */
export function tarball(files: readonly PackedFile[]): Buffer {
  const blocks: Buffer[] = [];
  for (const file of files) {
    const content = Buffer.from(file.bytes);
    blocks.push(header(file, content.length), content, Buffer.alloc(padding(content.length)));
  }
  blocks.push(Buffer.alloc(1024));
  return Buffer.concat(blocks);
}

const padding = (length: number): number => (512 - (length % 512)) % 512;

function header({ name, mode = 0o644, uid = 0, gid = 0 }: PackedFile, size: number): Buffer {
  if (Buffer.byteLength(name) > 100) throw new Error(`name too long for a ustar archive: ${name}`);
  const block = Buffer.alloc(512);
  const octal = (value: number, offset: number, width: number): void => {
    block.write(`${value.toString(8).padStart(width - 1, '0')}\0`, offset, 'ascii');
  };
  block.write(name, 0);
  octal(mode, 100, 8);
  octal(uid, 108, 8);
  octal(gid, 116, 8);
  octal(size, 124, 12);
  octal(0, 136, 12);
  block.fill(' ', 148, 156);
  block.write('0', 156);
  block.write('ustar\u000000', 257, 'latin1');
  let sum = 0;
  for (const byte of block) sum += byte;
  block.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148, 'ascii');
  return block;
}
