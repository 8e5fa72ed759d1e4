/**
 * Extended attributes, as xattr(7) describes them. The files of images and mounts have none. How many fit on one file
 * depends on the file system, so only the size of each is limited.
 */
import { Errno, isFile, isFolder, Missing } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import { existing } from '../files/lookup.ts';
import type { Call, Handlers, Reply } from './call.ts';

const Flag = { create: 1, replace: 2 };
const maxNameSize = 255;
const maxValueSize = 2 ** 16;

/** Each call has three forms: for a path, for a link itself, and for a descriptor. */
const forms = (name: string, perform: (call: Call, inode: Inode) => Reply): Handlers => ({
  [name]: (call) => perform(call, existing(call.place(0, true))),
  [`l${name}`]: (call) => perform(call, existing(call.place(0, false))),
  [`f${name}`]: (call) => perform(call, call.inode(0)),
});

export const extendedAttributeCalls: Handlers = {
  ...forms('getxattr', (call, inode) => {
    const value = inode.attributes?.get(nameOf(call)) ?? absent(nameOf(call));
    return give(call, 2, value);
  }),
  ...forms('listxattr', (call, inode) =>
    give(call, 1, Buffer.from([...(inode.attributes?.keys() ?? [])].map((name) => `${name}\0`).join(''))),
  ),
  ...forms('setxattr', (call, inode) => {
    const [name, size, flags] = [nameOf(call), call.long(3), call.int(4)];
    if (flags & ~(Flag.create | Flag.replace)) throw new Errno('EINVAL');
    if (size < 0 || size > maxValueSize) throw new Errno('E2BIG');
    requireSettable(inode, name);
    const exists = inode.attributes?.has(name) === true;
    if (flags & (exists ? Flag.create : Flag.replace)) throw new Errno(exists ? 'EEXIST' : 'ENODATA');
    return replace(call, inode, new Map(inode.attributes).set(name, call.bytes(2, size)));
  }),
  ...forms('removexattr', (call, inode) => {
    const attributes = new Map(inode.attributes);
    if (!attributes.delete(nameOf(call))) absent(nameOf(call));
    return replace(call, inode, attributes);
  }),
};

function nameOf(call: Call): string {
  const name = call.text(1);
  if (name === '' || Buffer.byteLength(name) > maxNameSize) throw new Errno('ERANGE');
  if (name === 'user.') throw new Errno('EINVAL');
  return name;
}

function absent(name: string): never {
  throw new Errno(/^(user\.|trusted\.|security\.|system\.posix_acl_)/.test(name) ? 'ENODATA' : 'EOPNOTSUPP');
}

/**
 * Access control lists are refused, as by a file system without them. `cp` and `sed` copy permissions that way, and
 * then use `chmod`.
 */
function requireSettable(inode: Inode, name: string): void {
  if (name === 'security.capability') throw new Missing('EOPNOTSUPP', `\`${name}\``);
  // These need CAP_SYS_ADMIN, which a container lacks.
  if (/^(trusted|security)\./.test(name)) throw new Errno('EPERM');
  if (!name.startsWith('user.')) throw new Errno('EOPNOTSUPP');
  if (!isFile(inode) && !isFolder(inode)) throw new Errno('EPERM');
}

/**
 * Fills the buffer at an argument, whose size is the next argument. With a size of 0, the program asks for the size.
 */
function give(call: Call, buffer: number, bytes: Uint8Array): Reply {
  const room = call.long(buffer + 1);
  if (room === 0) return bytes.length;
  if (room < bytes.length) throw new Errno('ERANGE');
  return call.output(buffer, bytes, bytes.length);
}

/** Programs keep data in attributes, so a power loss can undo a change until the next sync, as it can a new name. */
function replace({ system: { tree } }: Call, inode: Inode, attributes: Inode['attributes']): Reply {
  const { lastPath, attributes: previous } = inode;
  tree.requireWritable(lastPath);
  if (tree.isData(lastPath)) {
    tree.diskOf(lastPath).journal(() => {
      inode.attributes = previous;
    });
  }
  inode.attributes = attributes;
  inode.changed = tree.now();
  return 0;
}
