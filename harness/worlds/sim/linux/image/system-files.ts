/** The files that Docker and Linux add to a container. */
import { FileType } from '../abi.ts';
import { nameServer } from '../network/addresses.ts';
import type { LayerMount } from '../options.ts';
import { procLayer, sysLayer } from './kernel-files.ts';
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
  '/tty': device('terminal'),
  '/pts': folderEntry,
  '/fd': linkEntry('/proc/self/fd'),
  '/stdin': linkEntry('/proc/self/fd/0'),
  '/stdout': linkEntry('/proc/self/fd/1'),
  '/stderr': linkEntry('/proc/self/fd/2'),
  '/shm': { mode: FileType.folder | 0o1777 },
});

/** @param hasOwnEntry whether `/etc/hosts` has the host name */
export function systemMounts(hostname: string, address: string, cpus: number, hasOwnEntry: boolean): LayerMount[] {
  const file = (at: string, entry: Entry): LayerMount => ({ at, layer: layerOf({ '/': entry }), isReadOnly: false });
  return [
    file('/etc/hostname', lines(hostname)),
    file('/etc/hosts', lines('127.0.0.1\tlocalhost', ...(hasOwnEntry ? [`${address}\t${hostname}`] : []))),
    file('/etc/resolv.conf', lines(`nameserver ${nameServer}`, 'options ndots:0')),
    { at: '/dev', layer: devices, isReadOnly: false },
    { at: '/proc', layer: procLayer(hostname, cpus), isReadOnly: true },
    { at: '/sys', layer: sysLayer(address, cpus), isReadOnly: true },
  ];
}
