/** The users, groups and privileges of a process. They restrict only the calls that change them. */
import { Errno, ints, Missing } from '../abi.ts';
import type { Process } from '../system.ts';
import type { Call, Handlers, Reply } from './call.ts';

type Ids = readonly [real: number, effective: number, saved: number];

interface IdKind {
  get(process: Process): Ids;
  set(process: Process, ids: Ids): void;
}

const unchanged = 2 ** 32 - 1;
const maxGroups = 65_536;
const nameSize = 16;

/** Those that Docker gives to root. */
export const capabilities = 0xa804_25fb;
const lastCapability = 37;
const capabilityVersions = { first: 0x1998_0330, second: 0x2007_1026, third: 0x2008_0522 };

/** The options of `prctl`. The kernel has those that concern signals and children. */
const Option = {
  getKeepCapabilities: 7,
  setKeepCapabilities: 8,
  setName: 15,
  getName: 16,
  readCapability: 23,
};

/** These concern debugging, tuning and privileges that nothing checks. A program can only read back what it has set. */
const settings = [
  { name: 'dumpable', get: 3, set: 4, initial: 1 },
  { name: 'secure bits', get: 27, set: 28, initial: 0 },
  { name: 'timer slack', get: 30, set: 29, initial: 50_000 },
  { name: 'no new privileges', get: 39, set: 38, initial: 0 },
  { name: 'huge pages disabled', get: 42, set: 41, initial: 0 },
];

/** These have such a subject too. They succeed, and read as 0. */
const withoutEffect = { getSeccomp: 21, dropCapability: 24, ambientCapabilities: 47, setTracer: 0x5961_6d61 };

/** These are newer than the release that `uname` reports. */
const firstNewOption = 55;

const users: IdKind = {
  get: ({ realUid, uid, savedUid }) => [realUid, uid, savedUid],
  set(process, ids) {
    [process.realUid, process.uid, process.savedUid] = ids;
  },
};

const groups: IdKind = {
  get: ({ realGid, gid, savedGid }) => [realGid, gid, savedGid],
  set(process, ids) {
    [process.realGid, process.gid, process.savedGid] = ids;
  },
};

export const identityCalls: Handlers = {
  getuid: ({ process }) => process.realUid,
  geteuid: ({ process }) => process.uid,
  getgid: ({ process }) => process.realGid,
  getegid: ({ process }) => process.gid,
  setfsuid: (call) => keepFileId(call, call.process.uid),
  setfsgid: (call) => keepFileId(call, call.process.gid),
  getresuid: (call) => outputIds(call, users),
  getresgid: (call) => outputIds(call, groups),
  setuid: (call) => setOne(call, users),
  setgid: (call) => setOne(call, groups),
  setreuid: (call) => setTwo(call, users),
  setregid: (call) => setTwo(call, groups),
  setresuid: (call) => setIds(call, users, [idAt(call, 0), idAt(call, 1), idAt(call, 2)]),
  setresgid: (call) => setIds(call, groups, [idAt(call, 0), idAt(call, 1), idAt(call, 2)]),
  getgroups(call) {
    const ids = call.process.groups;
    if (call.int(0) === 0) return ids.length;
    if (call.int(0) < ids.length) throw new Errno('EINVAL');
    return call.output(1, ints(...ids), ids.length);
  },
  setgroups(call) {
    const length = call.int(0);
    if (!isPrivileged(call.process)) throw new Errno('EPERM');
    if (length < 0 || length > maxGroups) throw new Errno('EINVAL');
    const bytes = call.bytes(1, 4 * length);
    call.process.groups = Array.from({ length }, (_, index) => bytes.readUInt32LE(4 * index)).sort((a, b) => a - b);
    return 0;
  },
  capget(call) {
    const version = call.bytes(0, 4).readUInt32LE();
    if (!Object.values(capabilityVersions).includes(version)) {
      call.poke(call.long(0), ints(capabilityVersions.third));
      if (call.long(1) !== 0) throw new Errno('EINVAL');
    }
    if (call.long(1) === 0) return 0;
    const own = isPrivileged(call.process) ? capabilities : 0;
    return call.output(1, ints(own, own, 0, ...(version === capabilityVersions.first ? [] : [0, 0, 0])));
  },
  // Programs use it to give up privileges that nothing checks.
  capset: () => 0,
  prctl,
};

/** What `exec` does to the identity. It ignores the set-user-ID bit, as under Docker's `no-new-privileges`. */
export function resetIdentity(process: Process): void {
  process.savedUid = process.uid;
  process.savedGid = process.gid;
  process.keepsCapabilities = false;
}

function prctl(call: Call): Reply {
  const { process } = call;
  const option = call.int(0);
  if (Object.values(withoutEffect).includes(option)) return 0;
  for (const { name, get, set, initial } of settings) {
    if (option === get) return process.settings[name] ?? initial;
    if (option !== set) continue;
    process.settings = { ...process.settings, [name]: call.long(1) };
    return 0;
  }
  switch (option) {
    case Option.getKeepCapabilities:
      return Number(process.keepsCapabilities);
    case Option.setKeepCapabilities:
      // Without capabilities, there is nothing to keep.
      process.keepsCapabilities = call.int(1) !== 0 && isPrivileged(process);
      return 0;
    case Option.setName:
      process.name = `${call.bytes(1, nameSize)}`.replace(/\0.*/s, '');
      return 0;
    case Option.getName:
      return call.output(1, Buffer.concat([Buffer.from(process.name).subarray(0, nameSize - 1)], nameSize));
    case Option.readCapability:
      if (idAt(call, 1) > lastCapability) throw new Errno('EINVAL');
      return Math.floor(capabilities / 2 ** call.int(1)) % 2;
    default:
      throw option <= 0 || option >= firstNewOption ? new Errno('EINVAL') : new Missing('EINVAL', `option ${option}`);
  }
}

const idAt = (call: Call, index: number): number => call.int(index) >>> 0;

export const isPrivileged = (process: Process): boolean => process.uid === 0 || process.keepsCapabilities;

/** The ID that new files get is always the effective one. */
function keepFileId(call: Call, id: number): Reply {
  if (![id, unchanged].includes(idAt(call, 0))) call.system.gaps.missingCall('setfsuid', 'another ID');
  return id;
}

function setIds({ process }: Call, kind: IdKind, [real, effective, saved]: Ids): Reply {
  const old = kind.get(process);
  const choose = (id: number, otherwise: number): number => (id === unchanged ? otherwise : id);
  const ids = [choose(real, old[0]), choose(effective, old[1]), choose(saved, old[2])] as const;
  if (!isPrivileged(process) && !ids.every((id) => old.includes(id))) throw new Errno('EPERM');
  kind.set(process, ids);
  return 0;
}

function setOne(call: Call, kind: IdKind): Reply {
  const id = idAt(call, 0);
  if (id === unchanged) throw new Errno('EINVAL');
  return setIds(call, kind, isPrivileged(call.process) ? [id, id, id] : [unchanged, id, unchanged]);
}

function setTwo(call: Call, kind: IdKind): Reply {
  const [oldReal, oldEffective] = kind.get(call.process);
  const real = idAt(call, 0);
  const effective = idAt(call, 1) === unchanged ? oldEffective : idAt(call, 1);
  const savesEffective = real !== unchanged || (idAt(call, 1) !== unchanged && effective !== oldReal);
  return setIds(call, kind, [real, effective, savesEffective ? effective : unchanged]);
}

function outputIds(call: Call, kind: IdKind): Reply {
  for (const [index, id] of kind.get(call.process).entries()) call.poke(call.long(index), ints(id));
  return 0;
}
