/** The files of `/proc` and `/sys` that never change. `../proc` has the others, and lists those that are absent. */
import { ipBytes } from '../network/addresses.ts';
import { kernelRelease, memorySize } from '../system.ts';
import { machineName } from '../x86-64.ts';
import { type Entry, folderEntry, type Layer, layerOf, linkEntry, textEntry } from './layer.ts';

type Texts = Readonly<Record<string, string | number>>;

/** Files of one or more lines in a folder. */
const filesIn = (folder: string, texts: Texts): Record<string, Entry> =>
  Object.fromEntries(Object.entries(texts).map(([name, text]) => [`${folder}/${name}`, textEntry(`${text}\n`, 0o444)]));

const each = (names: string, line: (name: string) => string): string => names.split(/\s+/).map(line).join('\n');
const numbersBelow = (count: number): number[] => Array.from({ length: count }, (_, index) => index);
const rangeBelow = (count: number): string => (count === 1 ? '0' : `0-${count - 1}`);

const socketBuffer = 212_992;
const unlimitedMemory = `${2n ** 64n - 2n ** 24n - 1n}`;

/** The processor of `kernel/x86-64/cpu.c`. */
const cpuFlags = `fpu vme de pse tsc msr pae mce cx8 apic sep mtrr pge mca cmov pat pse36 clflush mmx fxsr sse sse2
  syscall nx rdtscp lm pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe popcnt aes xsave avx f16c lahf_lm abm bmi1 avx2
  bmi2`;
const caches = [
  { type: 'Data', level: 1, ways: 8, kilobytes: 32 },
  { type: 'Instruction', level: 1, ways: 8, kilobytes: 32 },
  { type: 'Unified', level: 2, ways: 8, kilobytes: 256 },
  { type: 'Unified', level: 3, ways: 16, kilobytes: 8192 },
];
const cacheLine = 64;

/** The defaults of Linux, except where the simulated kernel behaves otherwise. */
const settings = {
  ...filesIn('/sys/kernel', {
    ostype: 'Linux',
    osrelease: kernelRelease,
    version: '#1 SMP',
    arch: machineName,
    domainname: '(none)',
    cap_last_cap: 37,
    pid_max: 4_194_304,
    'threads-max': 65_536,
    ngroups_max: 65_536,
    core_pattern: 'core',
    core_uses_pid: 0,
    randomize_va_space: 0,
    perf_event_paranoid: 3,
    shmmax: unlimitedMemory,
    shmall: unlimitedMemory,
    shmmni: 4096,
    sem: '32000\t1024000000\t500\t32000',
    task_delayacct: 0,
    'random/entropy_avail': 256,
    'random/poolsize': 256,
  }),
  ...filesIn('/sys/vm', {
    max_map_count: 262_144,
    overcommit_memory: 1,
    overcommit_ratio: 50,
    swappiness: 0,
    zone_reclaim_mode: 0,
    min_free_kbytes: 67_584,
    mmap_min_addr: 65_536,
    dirty_ratio: 20,
    dirty_background_ratio: 10,
    dirty_expire_centisecs: 3000,
    dirty_writeback_centisecs: 3000,
  }),
  ...filesIn('/sys/fs', {
    'file-max': 1_048_576,
    'file-nr': '0\t0\t1048576',
    nr_open: 65_536,
    'pipe-max-size': 1_048_576,
    'aio-max-nr': 1_048_576,
    'aio-nr': 0,
    suid_dumpable: 0,
  }),
  ...filesIn('/sys/net', {
    'core/somaxconn': 4096,
    'core/rmem_default': socketBuffer,
    'core/rmem_max': socketBuffer,
    'core/wmem_default': socketBuffer,
    'core/wmem_max': socketBuffer,
    'ipv4/ip_forward': 0,
    'ipv4/ip_local_port_range': '32768\t60999',
    'ipv4/ip_local_reserved_ports': '',
    'ipv4/tcp_fastopen': 1,
    'ipv4/tcp_fin_timeout': 60,
    'ipv4/tcp_keepalive_time': 7200,
    'ipv4/tcp_keepalive_intvl': 75,
    'ipv4/tcp_keepalive_probes': 9,
    'ipv4/tcp_max_syn_backlog': 4096,
    'ipv4/tcp_retries2': 15,
    'ipv4/tcp_syn_retries': 6,
    'ipv4/tcp_syncookies': 1,
    'ipv4/tcp_rmem': `4096\t${socketBuffer}\t${socketBuffer}`,
    'ipv4/tcp_wmem': `4096\t${socketBuffer}\t${socketBuffer}`,
    'ipv6/bindv6only': 0,
    'unix/max_dgram_qlen': 10,
  }),
};

const unusedMemory = `Buffers Cached SwapCached Active Inactive Active(anon) Inactive(anon) Active(file) Inactive(file)
  Unevictable Mlocked SwapTotal SwapFree Dirty Writeback AnonPages Mapped Shmem Slab SReclaimable SUnreclaim
  Committed_AS`;
const memoryEvents = 'nr_dirty nr_writeback pgpgin pgpgout pswpin pswpout pgfault pgmajfault oom_kill';

export const procLayer = (hostname: string, cpus: number): Layer =>
  layerOf({
    ...settings,
    '/mounts': linkEntry('self/mounts'),
    '/net': linkEntry('self/net'),
    '/diskstats': textEntry('', 0o444),
    ...filesIn('', {
      cpuinfo: numbersBelow(cpus)
        .map((cpu) => describeCpu(cpu, cpus))
        .join('\n'),
      meminfo: [
        each('MemTotal MemFree MemAvailable CommitLimit', (name) => `${name}: ${memorySize / 1024} kB`),
        each(unusedMemory, (name) => `${name}: 0 kB`),
      ].join('\n'),
      vmstat: each(memoryEvents, (name) => `${name} 0`),
      loadavg: '0.00 0.00 0.00 1/1 7',
      version: `Linux version ${kernelRelease}`,
      cmdline: 'root=/dev/sda1',
      filesystems: 'nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\n\text4',
      devices: 'Character devices:\n  1 mem\n  5 /dev/tty\n\nBlock devices:',
      partitions: 'major minor  #blocks  name\n',
      swaps: 'Filename\t\t\t\tType\t\tSize\tUsed\tPriority',
      'sys/kernel/hostname': hostname,
    }),
  });

const describeCpu = (cpu: number, cpus: number): string =>
  Object.entries({
    processor: cpu,
    vendor_id: 'GenuineIntel',
    'cpu family': 6,
    'model\t': 60,
    'model name': 'Simulated CPU',
    stepping: 3,
    'cpu MHz\t': '1000.000',
    'cache size': '8192 KB',
    'physical id': 0,
    siblings: cpus,
    'core id\t': cpu,
    'cpu cores': cpus,
    'flags\t': cpuFlags.replace(/\s+/g, ' '),
    bogomips: '2000.00',
    cache_alignment: cacheLine,
  })
    .map(([name, value]) => `${name}\t: ${value}\n`)
    .join('');

export function sysLayer(address: string, cpus: number): Layer {
  const all = rangeBelow(cpus);
  const mac = [0x02, 0x42, ...ipBytes(address)].map((byte) => byte.toString(16).padStart(2, '0')).join(':');
  return layerOf({
    // Like overlayfs, the file systems have no block device.
    ...Object.fromEntries(['/block', '/class/block', '/dev/block', '/fs', '/kernel'].map((at) => [at, folderEntry])),
    ...filesIn('/class/net/lo', {
      ifindex: 1,
      type: 772,
      mtu: 65_536,
      operstate: 'unknown',
      address: '00:00:00:00:00:00',
    }),
    ...filesIn('/class/net/eth0', { ifindex: 2, type: 1, mtu: 1500, operstate: 'up', address: mac, speed: 10_000 }),
    // With `tsc`, some libraries would read the time stamp counter, which is slower to simulate than a system call.
    ...filesIn('/devices/system/clocksource/clocksource0', {
      current_clocksource: 'kvm-clock',
      available_clocksource: 'kvm-clock',
    }),
    ...filesIn('/devices/system/cpu', {
      online: all,
      possible: all,
      present: all,
      offline: '',
      isolated: '',
      kernel_max: 63,
      'smt/active': 0,
    }),
    ...Object.assign({}, ...numbersBelow(cpus).map((cpu) => cpuFiles(cpu, cpus))),
  });
}

/** Each processor is a core of one package. They share only the last cache. */
function cpuFiles(cpu: number, cpus: number): Record<string, Entry> {
  const folder = `/devices/system/cpu/cpu${cpu}`;
  const own = { list: cpu, mask: (2 ** cpu).toString(16) };
  const all = { list: rangeBelow(cpus), mask: (2 ** cpus - 1).toString(16) };
  const cacheFiles = caches.map(({ type, level, ways, kilobytes }, index) => {
    const sharers = level === 3 ? all : own;
    return filesIn(`${folder}/cache/index${index}`, {
      id: level === 3 ? 0 : cpu,
      type,
      level,
      size: `${kilobytes}K`,
      coherency_line_size: cacheLine,
      physical_line_partition: 1,
      ways_of_associativity: ways,
      number_of_sets: (kilobytes * 1024) / ways / cacheLine,
      shared_cpu_list: sharers.list,
      shared_cpu_map: sharers.mask,
    });
  });
  const topology = filesIn(`${folder}/topology`, {
    physical_package_id: 0,
    core_id: cpu,
    thread_siblings: own.mask,
    thread_siblings_list: own.list,
    core_cpus: own.mask,
    core_cpus_list: own.list,
    core_siblings: all.mask,
    core_siblings_list: all.list,
    package_cpus: all.mask,
    package_cpus_list: all.list,
  });
  return Object.assign(topology, ...cacheFiles);
}
