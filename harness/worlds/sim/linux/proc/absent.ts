/**
 * The files of `/proc`, `/sys` and `/dev` that a container has and the simulator lacks. Looking for one is a gap,
 * unless it is listed as optional. In both tables, `*` stands for any part of a name, and `/proc/self` for any process
 * or thread.
 */

/** By folder. Names that the simulator has need not be left out. */
const inContainer: Readonly<Record<string, string>> = {
  '/dev': 'mqueue ptmx',
  '/proc': `acpi buddyinfo bus cgroups config.gz consoles crypto dma driver execdomains fs interrupts iomem ioports irq
    kallsyms kcore key-users keys kmsg kpage* locks misc modules mtrr pagetypeinfo pressure schedstat slabinfo softirqs
    sysvipc timer_list tty vmallocinfo zoneinfo`,
  '/proc/self': `arch_status attr autogroup clear_refs loginuid map_files mem ns numa_maps pagemap personality
    projid_map sched sessionid stack syscall timens_offsets timers timerslack_ns`,
  '/proc/self/net': `anycast6 dev_* fib_* icmp* igmp* ip6_* ip_* ipv6_route mcfilter* netfilter netlink nf_* packet
    protocols psched ptype rt6_stats rt_* snmp6 sockstat6 softnet_stat stat xfrm_stat`,
  '/proc/sys': 'abi crypto debug dev user',
  '/proc/sys/fs': `binfmt_misc dentry-state dir-notify-enable epoll fanotify inode-* inotify lease* mount-max mqueue
    overflow* pipe-* protected_* quota`,
  '/proc/sys/kernel': `acct arch auto_msgmni bootloader_* bpf_* cad_pid core_* ctrl-alt-del dmesg_restrict ftrace_*
    hardlockup_* hung_task_* io_* keys kptr_restrict max_* modprobe modules_disabled msg* nmi_watchdog ns_last_pid
    numa_* overflow* panic* perf_* poweroff_cmd print* pty sched_* seccomp sem* shm* soft* sysctl_* sysrq tainted
    task_delayacct timer_migration unprivileged_* usermodehelper watchdog* yama`,
  '/proc/sys/kernel/random': '*_threshold urandom_*',
  '/proc/sys/net': 'bridge mptcp netfilter',
  '/proc/sys/net/core': 'optmem_max xfrm_*',
  '/proc/sys/net/ipv4': 'conf fib_* icmp_* igmp_* ip_* ipfrag_* neigh ping_group_range route tcp_* udp_*',
  '/proc/sys/net/ipv6': 'anycast_* auto_flowlabels conf fib_* flowlabel_* icmp ip6frag_* ip_* neigh route',
  '/proc/sys/vm': `*_kbytes compact* dirty* drop_caches extfrag_threshold hugetlb_* laptop_mode legacy_va_layout
    lowmem_* min_* mmap_* nr_* numa_* oom_* page* panic_on_oom percpu_* stat_* unprivileged_* vfs_cache_pressure
    watermark_*`,
  '/sys': 'bus firmware hypervisor module power',
  '/sys/class': 'bdi dmi hwmon input mem misc pci_bus power_supply powercap thermal tty',
  '/sys/class/net/*': `addr_* broadcast carrier* dev_* dormant duplex flags ifalias iflink link_mode name_assign_type
    power queues speed statistics subsystem tx_queue_len uevent`,
  '/sys/dev': 'char',
  '/sys/devices': 'pci* platform pnp* software virtual',
  '/sys/devices/system': 'clockevents clocksource container memory node',
  '/sys/devices/system/cpu': 'cpufreq cpuidle hotplug modalias nohz_full power smt uevent vulnerabilities',
  '/sys/devices/system/cpu/*': 'cpu_capacity cpufreq cpuidle hotplug microcode node0 online power subsystem uevent',
  '/sys/devices/system/cpu/*/topology': 'cluster_* core_* die_* package_*',
  '/sys/devices/system/cpu/*/cache/*': 'uevent',
  '/sys/fs': 'bpf btrfs cgroup ext4 fuse pstore selinux xfs',
  '/sys/kernel': 'btf debug mm security slab tracing',
};

/** What programs must be able to do without, by the reason. */
const optional: Readonly<Record<string, string>> = {
  'A host may have version 1 or 2 of control groups, or none mounted. The simulator enforces no limits.':
    '/sys/fs/cgroup /proc/cgroups /proc/pressure',
  'Only kernels that are built with huge pages or NUMA have these.': `/sys/kernel/mm /sys/devices/system/node
    /sys/devices/system/cpu/*/node0 /proc/self/numa_maps /proc/sys/kernel/numa_* /proc/sys/vm/nr_*hugepages*
    /proc/sys/vm/numa_*`,
  'These depend on the hardware, and many virtual machines lack them.': `/proc/acpi /sys/firmware /sys/hypervisor
    /sys/class/dmi /sys/devices/virtual/dmi /sys/class/hwmon /sys/class/power* /sys/class/thermal /sys/bus/pci
    /proc/bus/pci /sys/devices/system/memory /sys/devices/system/cpu/vulnerabilities /sys/devices/system/cpu/cpufreq
    /sys/devices/system/cpu/*/cpufreq /sys/devices/system/cpu/*/cpuidle /sys/devices/system/cpu/*/cpu_capacity
    /sys/devices/system/cpu/*/microcode /sys/devices/system/cpu/*/online`,
  'These depend on the security modules of the host.': `/proc/self/attr /proc/self/loginuid /proc/self/sessionid
    /sys/fs/selinux /sys/kernel/security /proc/sys/crypto /proc/sys/kernel/yama`,
  'These depend on the options and the modules of the kernel.': `/proc/config.gz /proc/modules /proc/schedstat
    /proc/self/sched /proc/self/autogroup /sys/module /sys/kernel/btf /sys/devices/system/cpu/nohz_full
    /proc/sys/net/bridge /proc/sys/net/mptcp /proc/sys/net/netfilter /proc/self/net/nf_* /proc/sys/fs/binfmt_misc`,
  'Docker hides these, or leaves them empty.':
    '/proc/kcore /proc/keys /proc/timer_list /sys/kernel/debug /sys/kernel/tracing',
  'A host without IPv6 lacks these, and nodes reach each other by IPv4.':
    '/proc/self/net/ipv6_route /proc/self/net/s*6 /proc/sys/net/ipv6',
  'These are newer than the version of Linux that the simulator reports.':
    '/proc/sys/kernel/io_uring_* /sys/devices/system/cpu/*/topology/cluster_* /sys/devices/system/cpu/*/topology/die_*',
};

const wordsOf = (text: string): string[] => text.split(/\s+/);
const anyOf = (patterns: readonly string[]): string =>
  patterns.map((pattern) => pattern.replaceAll('.', '\\.').replaceAll('*', '[^/]*')).join('|');

const containerPaths = Object.entries(inContainer).flatMap(([folder, names]) =>
  wordsOf(names).map((name) => `${folder}/${name}`),
);
const isInContainer = new RegExp(`^(${anyOf(containerPaths)})$`);
const isOptional = new RegExp(`^(${anyOf(Object.values(optional).flatMap(wordsOf))})(/|$)`);

/**
 * Returns the name of the gap if a lookup that failed is one. It is the same for all processes, so `ignore` can list
 * it.
 *
 * @param absent the first path of the lookup that does not exist
 * @param rest the names that were to follow it
 */
export function lackingFile(absent: string, rest: readonly string[]): string | undefined {
  if (!/^\/(proc|sys|dev)\//.test(absent)) return undefined;
  const general = absent.replace(/^\/proc\/\d+(\/task\/\d+)?\//, '/proc/self/');
  const whole = [general, ...rest].join('/');
  return isInContainer.test(general) && !isOptional.test(whole) ? whole.replace('/self/net/', '/net/') : undefined;
}
