/** The settings of a container that only an engine can apply, and which of their values could reach the host. */

/** The names and meanings are those of a Compose service. A value that could reach the host is refused. */
export interface RuntimeOptions {
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly cgroup?: string;
  readonly cpu_shares?: number;
  readonly cpuset?: string;
  readonly dns?: readonly string[];
  readonly dns_opt?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly domainname?: string;
  /** Each is `name=address`. A name for the host gets an address that nothing answers. */
  readonly extra_hosts?: readonly string[];
  readonly group_add?: readonly string[];
  readonly ipc?: string;
  readonly mac_address?: string;
  readonly oom_score_adj?: number;
  readonly read_only?: boolean;
  readonly security_opt?: readonly string[];
  /** In bytes. */
  readonly shm_size?: number;
  readonly storage_opt?: Readonly<Record<string, string>>;
  readonly sysctls?: Readonly<Record<string, string>>;
  /** Mount options by folder: `{ '/tmp': 'size=64m' }`. */
  readonly tmpfs?: Readonly<Record<string, string>>;
  /** -1 means no limit. */
  readonly ulimits?: Readonly<Record<string, { readonly soft: number; readonly hard: number }>>;
}

/** Docker's defaults, and those that act only on the container's own processes. NET_ADMIN could undo a network fault. */
const capabilities = [
  ...['AUDIT_WRITE', 'CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'MKNOD', 'NET_BIND_SERVICE', 'NET_RAW'],
  ...['SETFCAP', 'SETGID', 'SETPCAP', 'SETUID', 'SYS_CHROOT'],
  ...['IPC_LOCK', 'IPC_OWNER', 'NET_BROADCAST', 'SYS_NICE', 'SYS_PTRACE'],
];

const anything = /^/;

/** Matches the safe values of an option: each item of a list, and each key of a mapping. */
const safe: Readonly<Record<keyof RuntimeOptions, RegExp>> = {
  cap_add: new RegExp(`^(CAP_)?(${capabilities.join('|')})$`, 'i'),
  cap_drop: anything,
  cgroup: /^private$/,
  cpu_shares: anything,
  cpuset: anything,
  dns: anything,
  dns_opt: anything,
  dns_search: anything,
  domainname: anything,
  extra_hosts: /=/,
  group_add: anything,
  ipc: /^(none|private|shareable)$/,
  mac_address: anything,
  // Below 0, the kernel would kill the host's processes first.
  oom_score_adj: /^\d/,
  read_only: anything,
  security_opt: /^(no-new-privileges([:=](true|false))?|apparmor[:=]docker-default|seccomp[:=]builtin)$/,
  shm_size: anything,
  storage_opt: anything,
  // Those of the container's own network, IPC and UTS namespaces.
  sysctls: /^(net\.|fs\.mqueue\.|kernel\.(msg(max|mnb|mni)|sem|shm(all|max|mni|_rmid_forced)|domainname)$)/,
  tmpfs: anything,
  ulimits: anything,
};

export const runtimeKeys = Object.keys(safe) as readonly (keyof RuntimeOptions)[];

/** The parts of an option's value that must be refused, such as `SYS_TIME`. For an unknown option, that is all of them. */
export function refusedValues(key: string, value: unknown): string[] {
  const items = Array.isArray(value) ? value : typeof value === 'object' ? Object.keys(value ?? {}) : [value];
  const known = runtimeKeys.find((name) => name === key);
  return items.map(String).filter((item) => known === undefined || !safe[known].test(item));
}
