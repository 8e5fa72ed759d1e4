/** Translates the settings of a container into the engine's options for creating it. */
import type Docker from 'dockerode';
import type { SystemContainer } from '#harness/core/model/stack/container';
import { type RuntimeOptions, refusedValues } from '#harness/core/model/stack/runtime-options';
import type { NodeId } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import { HarnessError } from '#harness/core/util/errors';
import { hasApi } from '../agent/api-version.ts';
import { composeLabels, partLabel, reasonOf } from '../engine/engine.ts';
import type { ResourceLimits } from '../engine/resources.ts';
import type { Bind } from '../storage/volumes.ts';
import type { OutsideAccess } from '../stubs/outside.ts';

/** What the run decides about a container. */
export interface Placement {
  readonly id: NodeId;
  readonly run: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly network: string;
  /** See `System.isolated`. */
  readonly isolated?: boolean;
  readonly outside?: OutsideAccess | undefined;
  readonly address: string;
  /** The loopback port for each port of the container. Default: the engine chooses one at each start. */
  readonly hostPorts?: ReadonlyMap<number, number>;
  readonly binds: readonly Bind[];
  readonly limits: ResourceLimits;
  readonly apiVersion: string;
}

export function containerOptions(
  setting: SystemContainer,
  image: string,
  { id, run, labels, network, isolated, outside, address, hostPorts, binds, limits, apiVersion }: Placement,
): Docker.ContainerCreateOptions {
  const { runtimeOptions = {} } = setting;
  refuseUnsafe(id, runtimeOptions);
  const { cap_drop: dropped = [], domainname: Domainname, mac_address: MacAddress } = runtimeOptions;
  const byPort = <T>(valueFor: (port: number) => T): Record<string, T> =>
    Object.fromEntries(
      [...setting.ports, ...(setting.extraPorts ?? [])].map((port) => [`${port}/tcp`, valueFor(port)]),
    );
  return {
    Image: image,
    name: `pitchpole-${run}-${id}`,
    // Without one, the engine takes the container's ID.
    Hostname: setting.hostname ?? (setting.isRecreatedByCompose ? '' : id),
    ...defined({
      platform: setting.platform,
      Cmd: setting.command?.slice(),
      Entrypoint: setting.entrypoint?.slice(),
      User: setting.user,
      WorkingDir: setting.workingFolder,
      StopSignal: setting.stopSignal,
      StopTimeout: setting.stopTimeout === undefined ? undefined : Math.ceil(setting.stopTimeout / 1e9),
      Tty: setting.tty,
      OpenStdin: setting.stdinOpen,
      Domainname,
      // Before API 1.44, the engine reads it here instead of in the endpoint. From 1.52, it refuses it here.
      MacAddress: MacAddress === undefined || hasApi(apiVersion, '1.44') ? undefined : MacAddress,
    }),
    // A name without `=` removes the image's variable.
    Env: [
      ...(setting.unsetVariables ?? []).filter((name) => setting.environment?.[name] === undefined),
      ...Object.entries(setting.environment ?? {}).map(([name, value]) => `${name}=${value}`),
    ],
    Labels: { ...labels, ...composeLabelsOf(setting, run), [partLabel]: id },
    ExposedPorts: byPort(() => ({})),
    Healthcheck: healthCheckOf(setting),
    HostConfig: {
      ...hostConfigOf(runtimeOptions),
      ...limits,
      ...defined({ Init: setting.init }),
      MemorySwap: limits.Memory,
      NetworkMode: network,
      // The engine passes the names that it does not know to this server: the container itself, where none listens.
      ...(isolated === true && { Dns: ['127.0.0.1'] }),
      // The search domains of the host would turn each unknown name into several.
      ...(outside !== undefined &&
        (isolated === true || !runtimeOptions.dns?.length) && {
          Dns: [outside.nameServer],
          DnsSearch: [...(runtimeOptions.dns_search ?? ['.'])],
        }),
      // The controller applies `setting.restart` itself, because active faults must be applied to each new process.
      RestartPolicy: { Name: 'no' },
      CapDrop: ['SYS_TIME', 'SYS_ADMIN', ...(setting.dockerDefaults === true ? [] : ['NET_RAW']), ...dropped],
      PortBindings: byPort((port) => [{ HostIp: '127.0.0.1', HostPort: String(hostPorts?.get(port) ?? '') }]),
      Binds: binds.filter((bind) => typeof bind === 'string'),
      Mounts: binds.filter((bind) => typeof bind !== 'string'),
    },
    NetworkingConfig: {
      EndpointsConfig: {
        [network]: {
          IPAMConfig: { IPv4Address: address },
          Aliases: [id, ...(setting.aliases ?? [])],
          ...defined({ MacAddress }),
        },
      },
    },
  };
}

/** They make the run a Compose project of its own, in which a suite's `docker compose exec` finds the container. */
function composeLabelsOf({ origin }: SystemContainer, run: string): Record<string, string> {
  if (origin === undefined) return {};
  return {
    [composeLabels.project]: `pitchpole-${run}`,
    [composeLabels.service]: origin.service,
    [composeLabels.replica]: String(origin.replica),
    [composeLabels.oneOff]: 'False',
    [composeLabels.hash]: run,
    // `docker compose ls` requires it.
    [composeLabels.files]: '',
  };
}

/** A rootless or nested engine cannot grant more than it has itself, and its error does not name the option. */
export function explainRefusal(cause: unknown): never {
  if (cause instanceof HarnessError) throw cause;
  const signs = {
    ulimits: /\b(set)?rlimit\b.*/i,
    sysctls: /(\/proc\/sys\/|sysctl).*/,
    storage_opt: /--storage-opt.*/,
    subpath: /cannot access path.*/,
  };
  for (const [key, sign] of Object.entries(signs)) {
    const [reason] = sign.exec(reasonOf(cause)) ?? [];
    if (reason === undefined) continue;
    const message = `This engine cannot apply the \`${key}\` of a container (${reason}).`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Change or remove that key for the test.', cause });
  }
  throw cause;
}

function refuseUnsafe(id: NodeId, options: RuntimeOptions): void {
  const refused = Object.entries(defined(options)).flatMap(([key, value]) =>
    refusedValues(key, value).map((item) => `\`${key}: ${item}\``),
  );
  if (refused.length === 0) return;
  const message = `The \`runtimeOptions\` of \`${id}\` have what is unknown or could reach the host: ${refused.join(', ')}.`;
  throw new HarnessError({ code: 'bad-usage', message, hint: 'Remove these for the test.' });
}

/** Turns `name=address` into the engine's syntax, in which an IPv6 address has no brackets. */
export const extraHost = (entry: string): string => entry.replace(/=\[?(.*?)\]?$/, ':$1');

const hostConfigOf = ({ ulimits, ...options }: RuntimeOptions): Docker.HostConfig =>
  defined({
    CapAdd: options.cap_add,
    CgroupnsMode: options.cgroup,
    CpuShares: options.cpu_shares,
    CpusetCpus: options.cpuset,
    Dns: options.dns?.slice(),
    DnsOptions: options.dns_opt?.slice(),
    DnsSearch: options.dns_search?.slice(),
    ExtraHosts: options.extra_hosts?.map(extraHost),
    GroupAdd: options.group_add?.slice(),
    IpcMode: options.ipc,
    OomScoreAdj: options.oom_score_adj,
    ReadonlyRootfs: options.read_only,
    SecurityOpt: options.security_opt,
    ShmSize: options.shm_size,
    StorageOpt: options.storage_opt,
    Sysctls: options.sysctls,
    Tmpfs: options.tmpfs,
    Ulimits: ulimits && Object.entries(ulimits).map(([Name, { soft, hard }]) => ({ Name, Soft: soft, Hard: hard })),
  });

/** The interval defaults to 1 s even for an image's own check: Docker's 30 s would delay every start and every heal. */
function healthCheckOf({ healthCheck, dockerDefaults }: SystemContainer): Docker.HealthConfig {
  if (healthCheck?.disabled === true) return { Test: ['NONE'] };
  const { command = [], every = 1e9, within = dockerDefaults === true ? undefined : 5e9 } = healthCheck ?? {};
  return {
    Test: typeof command === 'string' ? ['CMD-SHELL', command] : command.length === 0 ? [] : ['CMD', ...command],
    Interval: every,
    ...defined({
      Timeout: within,
      Retries: healthCheck?.retries,
      StartPeriod: healthCheck?.startPeriod,
      StartInterval: healthCheck?.startInterval,
    }),
  };
}
