/** What the engine is told of one container: a node of ours, a real system's, or a helper. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import type { HealthCheck, Mount, SystemContainer } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { partLabel } from '../engine/engine.ts';

/** Memory and processor share of one node; enough for all that we run, small enough for a laptop. */
export const limits = {
  Memory: 512 * 1024 * 1024,
  MemorySwap: 512 * 1024 * 1024,
  NanoCpus: 1_000_000_000,
  PidsLimit: 512,
};

export interface Place {
  readonly id: NodeId;
  readonly run: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly network: string;
  readonly address: string;
  /** Of its durable data. */
  readonly volume: string;
  readonly folder: string;
}

export function containerOptions(setting: SystemContainer, image: string, place: Place): Docker.ContainerCreateOptions {
  const { id, run, labels, network, address, volume, folder } = place;
  const { memory: Memory = limits.Memory, ports } = setting;
  return {
    Image: image,
    name: `pitchpole-${run}-${id}`,
    Hostname: id,
    ...(setting.command === undefined ? {} : { Cmd: [...setting.command] }),
    ...(setting.entrypoint === undefined ? {} : { Entrypoint: [...setting.entrypoint] }),
    ...(setting.user === undefined ? {} : { User: setting.user }),
    ...(setting.stopSignal === undefined ? {} : { StopSignal: setting.stopSignal }),
    ...(setting.workingFolder === undefined ? {} : { WorkingDir: setting.workingFolder }),
    Env: Object.entries(setting.environment ?? {}).map(([name, value]) => `${name}=${value}`),
    Labels: { ...labels, [partLabel]: id },
    ExposedPorts: Object.fromEntries(ports.map((port) => [`${port}/tcp`, {}])),
    Healthcheck: healthOf(setting.healthCheck),
    HostConfig: {
      ...limits,
      ...{ Memory, MemorySwap: Memory },
      NetworkMode: network,
      RestartPolicy: { Name: 'no' },
      CapDrop: ['SYS_TIME', 'NET_RAW', 'SYS_ADMIN'],
      PortBindings: Object.fromEntries(ports.map((port) => [`${port}/tcp`, [{ HostIp: '127.0.0.1', HostPort: '' }]])),
      Binds: [`${volume}:${folder}`, ...(setting.mounts ?? []).map((mount) => bindOf(mount, run))],
    },
    NetworkingConfig: {
      EndpointsConfig: {
        [network]: { IPAMConfig: { IPv4Address: address }, Aliases: [id, ...(setting.aliases ?? [])] },
      },
    },
  };
}

/** The volumes that containers name to share them; a run has its own. */
export const sharedVolumesOf = (settings: readonly SystemContainer[], run: string): readonly string[] => [
  ...new Set(
    settings
      .flatMap(({ mounts = [] }) => mounts)
      .flatMap((mount) => ('volume' in mount ? [sharedVolume(mount.volume, run)] : [])),
  ),
];

const sharedVolume = (name: string, run: string): string => `pitchpole-${run}-shared-${name}`;

/** Images say how often they are looked at, and often that is every half a minute: nobody waits for that here. */
function healthOf(check: HealthCheck | undefined): Docker.HealthConfig {
  const { command = [], every = 1e9, within = 5e9 } = check ?? {};
  const Test = typeof command === 'string' ? ['CMD-SHELL', command] : command.length === 0 ? [] : ['CMD', ...command];
  return { Test, Interval: every, Timeout: within };
}

function bindOf(mount: Mount, run: string): string {
  if ('volume' in mount) return `${sharedVolume(mount.volume, run)}:${mount.to}`;
  const { from } = mount;
  const path = typeof from === 'string' ? resolve(from) : fileURLToPath(from);
  // The engine would make an empty folder of that name.
  if (existsSync(path)) return `${path}:${mount.to}${mount.writable === true ? '' : ':ro'}`;
  throw new HarnessError({
    code: 'bad-usage',
    message: `There is no \`${path}\`, which is to be mounted at \`${mount.to}\`.`,
    hint: 'Relative paths begin where pitchpole is started; `new URL("./file", import.meta.url)` is beside the config file.',
  });
}
