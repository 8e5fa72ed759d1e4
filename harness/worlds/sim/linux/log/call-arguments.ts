/**
 * Shows the arguments of a system call for the log. It reads the program's memory, and changes nothing. A secret can be masked only
 * if it is whole and unescaped. So data is never shown, and a text is shown as it is or not at all.
 */
import { constants } from 'node:os';
import { At, Errno, hex, longAt } from '../abi.ts';
import type { Link } from '../link/link.ts';

/**
 * A letter for each argument: `d` an int, `l` a long, `x` hexadecimal, `o` octal, `f` a folder's descriptor, `k` a signal, `s` a
 * string, `v` a list of strings, and `t` a timespec. These have their size after them: `a` a socket address, `i` a socket option,
 * and `r` a buffer that receives a path.
 */
const callsBySignature: Readonly<Record<string, string>> = {
  '': 'getpid getppid gettid getuid geteuid getgid getegid getpgrp setsid sched_yield pause fork vfork sync rt_sigreturn',
  d: 'close dup fsync fdatasync syncfs fchdir exit exit_group alarm setuid setgid getpgid getsid timer_delete',
  dd: 'dup2 listen shutdown flock setpgid',
  ddd: 'dup3 socket socketpair fchown setresuid setresgid close_range',
  ddx: 'fcntl shmctl',
  dddx: 'epoll_ctl semctl',
  dddi: 'setsockopt',
  dddxx: 'getsockopt',
  dx: 'fstat fstatfs getrusage clock_gettime clock_getres accept getsockname getpeername eventfd2 timerfd_create',
  dxx: 'ioctl sendmsg recvmsg rt_sigprocmask wait4 shmat prctl',
  dxd: 'readv writev getdents64 semop',
  dxdd: 'epoll_wait epoll_pwait',
  dxdl: 'preadv pwritev preadv2 pwritev2',
  dxxx: 'accept4',
  dl: 'ftruncate',
  dld: 'lseek',
  do: 'fchmod',
  da: 'connect bind',
  dxl: 'read write',
  dxll: 'pread64 pwrite64 fallocate',
  dxlx: 'recvfrom',
  dxlxa: 'sendto',
  dk: 'kill tkill',
  ddk: 'tgkill',
  kxx: 'rt_sigaction',
  t: 'nanosleep',
  ddt: 'clock_nanosleep',
  s: 'stat lstat statfs unlink rmdir chdir',
  ss: 'rename link symlink getxattr lgetxattr setxattr lsetxattr',
  so: 'mkdir chmod creat access mknod',
  sl: 'truncate',
  sdd: 'chown lchown',
  sxo: 'open',
  sx: 'memfd_create',
  sr: 'readlink',
  sv: 'execve',
  sfs: 'symlinkat',
  fs: 'newfstatat statx utimensat openat2',
  fso: 'mkdirat mknodat fchmodat fchmodat2 faccessat faccessat2',
  fsx: 'unlinkat',
  fsr: 'readlinkat',
  fsxo: 'openat',
  fsdd: 'fchownat',
  fsfs: 'renameat renameat2 linkat',
  x: 'brk shmdt epoll_create1 set_tid_address uname sysinfo pipe',
  xl: 'munmap set_robust_list',
  xlx: 'mprotect msync getrandom',
  xld: 'madvise',
  xlo: 'shmget semget',
  xllx: 'mremap',
  xlxxdl: 'mmap',
  xdd: 'poll',
  xdt: 'ppoll',
  xxdt: 'futex',
};

const signatures = new Map(
  Object.entries(callsBySignature).flatMap(([signature, names]) => names.split(' ').map((name) => [name, signature])),
);

const maxText = 4096;
const maxWords = 32;
const Family = { unix: 1, ipv4: 2, ipv6: 10 };

export const signalName = (number: number): string =>
  Object.entries(constants.signals).find(([, each]) => each === number)?.[0] ?? `${number}`;

export const describeArguments = (link: Link, name: string, args: readonly number[]): string =>
  [...(signatures.get(name) ?? 'xxx')]
    .map((kind, index) => describe(link, kind, args[index] ?? 0, args[index + 1] ?? 0))
    .join(', ');

/** The path that a call has received, if any. */
export function describeOutput(link: Link, name: string, args: readonly number[], result: number): string | undefined {
  const position = signatures.get(name)?.indexOf('r') ?? -1;
  const [address = 0, size = 0] = args.slice(position);
  if (position < 0 || result <= 0 || result >= size) return undefined;
  return quoted(`${link.perform('peek', [address, result]).bytes}`);
}

function describe(link: Link, kind: string, value: number, next: number): string {
  switch (kind) {
    case 'd':
      return `${value | 0}`;
    case 'l':
      return `${value}`;
    case 'o':
      return `0${(value & 0xffff).toString(8)}`;
    case 'f':
      return (value | 0) === At.workingFolder ? 'AT_FDCWD' : `${value | 0}`;
    case 'k':
      return signalName(value | 0);
    default:
      return describeTarget(link, kind, value, next) ?? (value <= 0 ? `${value}` : hex(value));
  }
}

/** What a pointer points to. Undefined if it is invalid. */
function describeTarget(link: Link, kind: string, address: number, next: number): string | undefined {
  const peek = (size: number): Buffer => link.perform('peek', [address, size]).bytes;
  try {
    switch (kind) {
      case 's':
        return quoted(textAt(link, address));
      case 'v':
        return `[${wordsAt(link, address).join(', ')}]`;
      case 't': {
        const time = peek(16);
        return `${longAt(time, 0)}.${`${longAt(time, 8)}`.padStart(9, '0')}s`;
      }
      case 'a':
        return describeAddress(peek(Math.min(next >>> 0, 128)));
      case 'i':
        return (next | 0) === 4 ? `[${peek(4).readInt32LE()}]` : undefined;
      default:
        return undefined;
    }
  } catch (error) {
    if (error instanceof Errno) return undefined;
    throw error;
  }
}

const textAt = (link: Link, address: number): string => `${link.perform('peek-string', [address, maxText]).bytes}`;

function wordsAt(link: Link, list: number): string[] {
  const words: string[] = [];
  while (words.length < maxWords) {
    const address = longAt(link.perform('peek', [list + 8 * words.length, 8]).bytes, 0);
    if (address === 0) return words;
    words.push(quoted(textAt(link, address)));
  }
  return [...words, '...'];
}

function describeAddress(bytes: Buffer): string | undefined {
  if (bytes.length < 2) return undefined;
  const family = bytes.readUInt16LE(0);
  if (family === Family.unix) return quoted(`${bytes.subarray(2)}`.replace(/^\0/, '@').replace(/\0.*/s, ''));
  if (bytes.length < 8) return undefined;
  const port = bytes.readUInt16BE(2);
  if (family === Family.ipv4) return `${bytes.subarray(4, 8).join('.')}:${port}`;
  return family === Family.ipv6 ? `[${bytes.toString('hex', 8, 24)}]:${port}` : `family ${family}`;
}

const quoted = (text: string): string => (/\p{Cc}/u.test(text) ? `<${Buffer.byteLength(text)} bytes>` : `"${text}"`);
