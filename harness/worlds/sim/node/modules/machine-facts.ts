/** `node:os` and `node:v8`, which describe a fixed machine instead of the real one. */
import os from 'node:os';
import v8 from 'node:v8';
import type { Factory } from '../process.ts';
import { refusingModule } from '../replace.ts';

const mebibyte = 2 ** 20;

export const homeFolder = '/home/node';
export const user = { uid: 1000, gid: 1000, username: 'node', homedir: homeFolder, shell: '/bin/sh' };
export const totalMemory = 4096 * mebibyte;
export const memoryUsage = {
  rss: 96 * mebibyte,
  heapTotal: 48 * mebibyte,
  heapUsed: 32 * mebibyte,
  external: 2 * mebibyte,
  arrayBuffers: mebibyte,
};

export const createOs: Factory = (owner) => {
  const { machine, clock } = owner;
  const network = (address: string, netmask: string, prefix: number, mac: string) => [
    { address, netmask, family: 'IPv4', mac, internal: address === '127.0.0.1', cidr: `${address}/${prefix}` },
  ];
  const mac = ['02', '42', ...machine.address.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))];
  return {
    constants: os.constants,
    EOL: '\n',
    devNull: '/dev/null',
    arch: () => 'x64',
    machine: () => 'x86_64',
    endianness: () => 'LE',
    platform: () => 'linux',
    type: () => 'Linux',
    release: () => '6.1.0',
    version: () => '#1 SMP',
    hostname: () => machine.id,
    homedir: () => owner.process.env.HOME ?? homeFolder,
    tmpdir: () => owner.process.env.TMPDIR ?? '/tmp',
    userInfo: () => ({ ...user }),
    availableParallelism: () => 1,
    cpus: () => [{ model: 'Simulated CPU', speed: 3000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
    loadavg: () => [0, 0, 0],
    totalmem: () => totalMemory,
    freemem: () => totalMemory / 2,
    uptime: () => clock.monotonic() / 1e9,
    getPriority: () => 0,
    setPriority() {},
    networkInterfaces: () => ({
      lo: network('127.0.0.1', '255.0.0.0', 8, '00:00:00:00:00:00'),
      eth0: network(machine.address, '255.255.255.0', 24, mac.join(':')),
    }),
  };
};

export const createV8: Factory = (owner) => {
  const { serialize, deserialize, Serializer, Deserializer, DefaultSerializer, DefaultDeserializer } = v8;
  const zeroed = (real: object) => Object.fromEntries(Object.keys(real).map((name) => [name, 0]));
  const heap = {
    total_heap_size: memoryUsage.heapTotal,
    used_heap_size: memoryUsage.heapUsed,
    heap_size_limit: totalMemory / 2,
    total_available_size: totalMemory / 2 - memoryUsage.heapUsed,
  };
  return Object.assign(refusingModule(owner, 'v8', v8, 'Turn off profiling and V8 flags for the test.'), {
    serialize,
    deserialize,
    Serializer,
    Deserializer,
    DefaultSerializer,
    DefaultDeserializer,
    getHeapStatistics: () => ({ ...zeroed(v8.getHeapStatistics()), ...heap }),
    getHeapCodeStatistics: () => zeroed(v8.getHeapCodeStatistics()),
    getHeapSpaceStatistics: () => [],
    promiseHooks: refusingModule(owner, 'v8.promiseHooks', v8.promiseHooks, 'Use async_hooks instead.'),
  });
};
