/** The user, groups and privileges of a process. It has one user ID and one group ID, and neither restricts it. */
import { basename } from 'node:path';
import { Errno, ints, Missing } from '../abi.ts';
import type { Call, Handlers, Reply } from './call.ts';

const unchanged = -1;
const maxGroups = 65_536;

const Option = { getDumpable: 3, getName: 16, readCapability: 23, nameMemory: 0x5356_4d41, getAuxiliary: 0x4155_5856 };
const lastCapability = 37;
const capabilityVersion = 0x2008_0522;

/** The options of `prctl` that concern debugging, tuning and privileges. They succeed, and read as 0. */
const withoutEffect = {
  setDumpable: 4,
  getKeepCapabilities: 7,
  setKeepCapabilities: 8,
  setName: 15,
  getSeccomp: 21,
  dropCapability: 24,
  getSecureBits: 27,
  setSecureBits: 28,
  setTimerSlack: 29,
  setSubreaper: 36,
  setNoNewPrivileges: 38,
  getNoNewPrivileges: 39,
  disableHugePages: 41,
  getHugePagesDisabled: 42,
  ambientCapabilities: 47,
  setTracer: 0x5961_6d61,
};

export const identityCalls: Handlers = {
  getuid: ({ process }) => process.uid,
  geteuid: ({ process }) => process.uid,
  getgid: ({ process }) => process.gid,
  getegid: ({ process }) => process.gid,
  setfsuid: ({ process }) => process.uid,
  setfsgid: ({ process }) => process.gid,
  getresuid: (call) => outputThrice(call, call.process.uid),
  getresgid: (call) => outputThrice(call, call.process.gid),
  setuid: (call) => setId(call, 'uid', call.int(0)),
  setgid: (call) => setId(call, 'gid', call.int(0)),
  setreuid: (call) => setId(call, 'uid', call.int(1)),
  setregid: (call) => setId(call, 'gid', call.int(1)),
  setresuid: (call) => setId(call, 'uid', call.int(1)),
  setresgid: (call) => setId(call, 'gid', call.int(1)),
  getgroups(call) {
    const { groups } = call.process;
    if (call.int(0) === 0) return groups.length;
    if (call.int(0) < groups.length) throw new Errno('EINVAL');
    return call.output(1, ints(...groups), groups.length);
  },
  setgroups(call) {
    const length = call.int(0);
    if (length < 0 || length > maxGroups) throw new Errno('EINVAL');
    const bytes = call.bytes(1, 4 * length);
    call.process.groups = Array.from({ length }, (_, index) => bytes.readUInt32LE(4 * index));
    return 0;
  },
  capget: (call) => (call.long(1) === 0 ? call.output(0, ints(capabilityVersion)) : call.output(1, new Uint8Array(24))),
  capset: () => 0,
  prctl(call) {
    const option = call.int(0);
    if (Object.values(withoutEffect).includes(option)) return 0;
    switch (option) {
      case Option.getDumpable:
        return 1;
      case Option.getName:
        return call.output(1, Buffer.concat([Buffer.from(basename(call.process.executable)).subarray(0, 15)], 16));
      case Option.readCapability:
        if (call.int(1) > lastCapability) throw new Errno('EINVAL');
        return 0;
      // Most kernels in use lack these.
      case Option.nameMemory:
      case Option.getAuxiliary:
        throw new Errno('EINVAL');
      default:
        throw new Missing('EINVAL', `option ${option}`);
    }
  },
};

function setId({ process }: Call, kind: 'uid' | 'gid', id: number): Reply {
  if (id !== unchanged) process[kind] = id;
  return 0;
}

function outputThrice(call: Call, id: number): Reply {
  for (const argument of [0, 1, 2]) call.poke(call.long(argument), ints(id));
  return 0;
}
