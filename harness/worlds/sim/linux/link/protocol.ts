/** The records that the simulator and a kernel exchange. `kernel/core/protocol.h` has the same lists, and explains each entry. */

export const noticeTypes = [
  'print',
  'listen',
  'accepted',
  'bind',
  'send',
  'send-to',
  'netlink',
  'set-reading',
  'keep-alive',
  'end',
  'close',
  'file-closed',
  'file-released',
  'remapped',
  'made-writable',
  'forked',
  'exited',
  'missing',
  'stopped-spin',
  'called',
  'wrote',
  'booted',
  'idle',
  'flush',
  'load',
  'call',
  'read',
  'write',
  'connect',
  'result',
  'halt',
] as const;

export const commandTypes = [
  'configure',
  'start',
  'input',
  'signal',
  'finish',
  'close-memory',
  'accepted',
  'connected',
  'data',
  'datagram',
  'set-full',
  'ended',
  'failed',
  'isolate',
  'revoke',
  'peek',
  'peek-string',
  'poke',
  'map',
  'create-memory',
  'descriptors',
  'threads',
  'registers',
  'sockets',
  'clear',
  'breakpoints',
  'jump',
  'permit',
  'list',
  'unlist',
  'install',
  'duplicate',
  'run',
  'return',
  'wait',
  'retry',
] as const;

export const haltReasons = ['boot-failed', 'spins', 'fault', 'exhausted'] as const;

export type CommandType = (typeof commandTypes)[number];
export type Values = readonly [number, number, number, number, number, number];

export interface Notice {
  readonly type: (typeof noticeTypes)[number];
  readonly values: Values;
  /** Valid until the next exchange with any kernel. */
  readonly bytes: Buffer;
}
