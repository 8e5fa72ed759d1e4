/** The files that Docker and Linux add to a container. Those that change are in `../files/proc.ts`. */
import { epochMs } from '../../clock.ts';
import { FileType } from '../abi.ts';
import { nameServer } from '../network/addresses.ts';
import type { LayerMount } from '../options.ts';
import { kernelRelease, memorySize } from '../system.ts';
import { type Entry, folderEntry, type Layer, layerOf, linkEntry, textEntry } from './layer.ts';

/** Stands in for the image of a static program. */
export const emptyRoot: Layer = layerOf({
  '/etc/passwd': textEntry('root:x:0:0:root:/root:/bin/sh\n'),
  '/etc/group': textEntry('root:x:0:\n'),
  '/root': folderEntry,
  '/tmp': { mode: FileType.folder | 0o1777 },
});

const device = (kind: NonNullable<Entry['device']>): Entry => ({ mode: FileType.device | 0o666, device: kind });
const lines = (...texts: readonly (string | number)[]): Entry => textEntry(texts.map((text) => `${text}\n`).join(''));

const devices = layerOf({
  '/null': device('null'),
  '/zero': device('zero'),
  '/full': device('full'),
  '/random': device('random'),
  '/urandom': device('random'),
  '/fd': linkEntry('/proc/self/fd'),
  '/stdin': linkEntry('/proc/self/fd/0'),
  '/stdout': linkEntry('/proc/self/fd/1'),
  '/stderr': linkEntry('/proc/self/fd/2'),
  '/shm': { mode: FileType.folder | 0o1777 },
});

export function systemMounts(hostname: string, address: string, cpus: number): LayerMount[] {
  const file = (at: string, entry: Entry): LayerMount => ({ at, layer: layerOf({ '/': entry }), isReadOnly: false });
  return [
    file('/etc/hostname', lines(hostname)),
    file('/etc/hosts', lines('127.0.0.1\tlocalhost', `${address}\t${hostname}`)),
    file('/etc/resolv.conf', lines(`nameserver ${nameServer}`, 'options ndots:0')),
    { at: '/dev', layer: devices, isReadOnly: false },
    { at: '/proc', layer: procLayer(hostname, cpus), isReadOnly: true },
    { at: '/sys', layer: sysLayer(cpus), isReadOnly: true },
  ];
}

function procLayer(hostname: string, cpus: number): Layer {
  const numbers = Array.from({ length: cpus }, (_, index) => index);
  return layerOf({
    '/sys/kernel/random': folderEntry,
    '/thread-self': linkEntry('self'),
    '/mounts': linkEntry('self/mounts'),
    '/cpuinfo': lines(
      ...numbers.map((cpu) => `processor\t: ${cpu}\nmodel name\t: Simulated CPU\ncpu MHz\t\t: 1000.000\n`),
    ),
    '/meminfo': lines(
      ...['MemTotal', 'MemFree', 'MemAvailable'].map((name) => `${name}: ${memorySize / 1024} kB`),
      ...['Buffers', 'Cached', 'SwapTotal', 'SwapFree'].map((name) => `${name}: 0 kB`),
    ),
    '/stat': lines(...[' ', ...numbers].map((cpu) => `cpu${cpu} 0 0 0 1 0 0 0 0 0 0`), `btime ${epochMs / 1000}`),
    '/loadavg': lines('0.00 0.00 0.00 1/1 7'),
    '/version': lines(`Linux version ${kernelRelease}`),
    '/sys/kernel/hostname': lines(hostname),
    '/sys/kernel/osrelease': lines(kernelRelease),
    '/sys/kernel/cap_last_cap': lines(37),
    '/sys/net/core/somaxconn': lines(4096),
    '/sys/vm/max_map_count': lines(262_144),
    '/sys/vm/overcommit_memory': lines(1),
  });
}

function sysLayer(cpus: number): Layer {
  const range = lines(cpus === 1 ? '0' : `0-${cpus - 1}`);
  const ranges = ['online', 'possible', 'present'].map((name) => [`/devices/system/cpu/${name}`, range]);
  const folders = Array.from({ length: cpus }, (_, cpu) => [`/devices/system/cpu/cpu${cpu}`, folderEntry]);
  return layerOf(Object.fromEntries([...ranges, ...folders]));
}
