/**
 * Compares what pitchpole asks the engine to create with the raw output of `docker compose config`, for each project in
 * test/worlds/compose and for both ways of reading it. The expected values are derived here, without pitchpole's own code.
 */

import { execFileSync } from 'node:child_process';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { SystemContainer } from '../../core/model/stack/container.ts';
import { limitsOf } from '../docker/engine/resources.ts';
import { containerOptions } from '../docker/nodes/container-options.ts';
import { composeFile } from './compose-file.ts';
import { findCompose } from './resolve/docker-compose.ts';
import { type Fixture, hasCompose, listFixtures } from './resolve/testing/fixtures.ts';

/** The projects that cannot be deployed, with the keys that the refusal must name. */
const refused: Record<string, readonly string[]> = {
  'host-paths': ['propagation'],
  privileges: ['cap_add: NET_ADMIN', 'privileged'],
  'shared-namespaces': ['network_mode'],
  'swarm-settings': ['devices'],
};

/** The keys whose values the engine takes as they are. */
const unchangedKeys = {
  cap_add: 'CapAdd',
  cgroup: 'CgroupnsMode',
  cpu_shares: 'CpuShares',
  cpuset: 'CpusetCpus',
  dns: 'Dns',
  dns_opt: 'DnsOptions',
  dns_search: 'DnsSearch',
  group_add: 'GroupAdd',
  ipc: 'IpcMode',
  oom_score_adj: 'OomScoreAdj',
  read_only: 'ReadonlyRootfs',
  security_opt: 'SecurityOpt',
  storage_opt: 'StorageOpt',
  sysctls: 'Sysctls',
};

const machine = { memory: 2 ** 36, cpus: 64, canLimitCpu: true };

function composeConfig({ files, folder, options }: Fixture) {
  const [program, ...words] = findCompose(options.environment) ?? [''];
  const flags = [
    // Without -f, Compose itself looks for the override file.
    ...(files.length > 1 || !files[0]?.endsWith('/compose.yaml') ? files.flatMap((file) => ['-f', file]) : []),
    ...(options.profiles ?? []).flatMap((profile) => ['--profile', profile]),
    ...(options.envFiles ?? []).flatMap((file) => ['--env-file', file]),
  ];
  const json = execFileSync(program, [...words, ...flags, 'config', '--format', 'json'], {
    cwd: folder,
    env: options.environment,
    encoding: 'utf8',
    stdio: 'pipe',
  });
  return JSON.parse(json.replaceAll('$$', () => '$'));
}

function deploy({ files, options }: Fixture, resolver: string) {
  for (const name of Object.keys(process.env)) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(options.environment)) vi.stubEnv(name, value);
  if (resolver === 'built-in') vi.stubEnv('PITCHPOLE_COMPOSE', 'built-in');
  const project = composeFile(files, { profiles: options.profiles ?? [], envFiles: options.envFiles ?? [] });
  return Object.fromEntries(
    project.services().map((name) => {
      const ids = project.replicas(name);
      return [name, ids.map((id) => deployed(id, project.container(id, [], {})))];
    }),
  );
}

const withoutReplica = (id: string): string => id.replace(/-\d+$/, '');

function deployed(id: string, setting: SystemContainer) {
  const placement = {
    id,
    run: 'r',
    labels: {},
    network: 'n',
    address: '',
    binds: [],
    apiVersion: '1.41',
    limits: limitsOf(setting, machine),
  };
  const options = containerOptions(setting, setting.image, placement);
  const { HostConfig = {}, Healthcheck } = options;
  const { mounts = [], dataFolder, restart, after = [], conditions } = setting;
  const access = mounts.map((mount) => {
    const source =
      'copy' in mount ? `copy of ${mount.copy}` : 'from' in mount ? mount.from : 'content' in mount ? 'text' : 'volume';
    const isWritable = ('copy' in mount || 'volume' in mount) && mount.writable !== false;
    return [mount.to, `${String(source).replace(isWritable ? '' : 'copy of ', '')} ${isWritable ? 'rw' : 'ro'}`];
  });
  return {
    process: [options.Image, options.Entrypoint, options.Cmd, options.User, options.WorkingDir, options.Tty],
    environment: options.Env?.toSorted(),
    hostname: options.Hostname === id ? undefined : options.Hostname,
    names: options.NetworkingConfig?.EndpointsConfig?.n?.Aliases,
    ports: Object.keys(options.ExposedPorts ?? {}).sort(),
    limits: [HostConfig.Memory, HostConfig.NanoCpus, HostConfig.PidsLimit],
    lifecycle: [HostConfig.Init, options.StopSignal, options.StopTimeout],
    restart: restart === undefined ? 'no' : restart.on === 'exit' ? 'always' : `on-failure:${restart.maxAttempts ?? 0}`,
    health: Healthcheck,
    unchanged: Object.values(unchangedKeys).map((key) => (HostConfig as Json)[key]),
    dropped: HostConfig.CapDrop,
    sharedMemory: HostConfig.ShmSize,
    hosts: HostConfig.ExtraHosts,
    ulimits: HostConfig.Ulimits?.map(({ Name, Soft, Hard }) => `${Name} ${Soft} ${Hard}`).sort() ?? [],
    tmpfs: Object.entries(HostConfig.Tmpfs ?? {}).map((entry) => entry.filter(Boolean).join(':')),
    mounts: Object.fromEntries([...(dataFolder === undefined ? [] : [[dataFolder, 'volume rw']]), ...access]),
    dependencies: Object.fromEntries(
      after.map((other) => [withoutReplica(other), conditions?.[other] ?? 'completed_successfully']),
    ),
  };
}

type Json = ReturnType<typeof JSON.parse>;

const nanos = (text: string | undefined): number | undefined =>
  text?.match(/[\d.]+[a-zµ]+/g)?.reduce((sum, part) => {
    const unit = { h: 3600e9, m: 60e9, s: 1e9, ms: 1e6 }[part.replace(/[\d.]/g, '')] as number;
    return sum + Number.parseFloat(part) * unit;
  }, 0);

const replicasOf = (service: Json): number => service?.deploy?.replicas ?? service?.scale ?? (service ? 1 : 0);

function expected(name: string, project: Json) {
  const service = project.services[name];
  const { healthcheck: health = {}, deploy: { resources: { limits = {} } = {}, restart_policy: policy } = {} } =
    service;
  const links = Object.values<Json>(project.services).flatMap((other) => other.links ?? []);
  const exposed = (service.expose ?? [])
    .filter((entry: string) => !entry.endsWith('udp'))
    .flatMap((entry: string) => {
      const [first = 0, last = first] = entry.split('-').map((port) => Number.parseInt(port, 10));
      return Array.from({ length: last - first + 1 }, (_, index) => first + index);
    });
  const published = (service.ports ?? []).flatMap((port: Json) => (port.protocol === 'udp' ? [] : [port.target]));
  const [condition, attempts = 0] = policy
    ? [policy.condition, policy.max_attempts]
    : (service.restart ?? 'no').split(':');
  const files = ['secrets', 'configs'].flatMap((kind) =>
    (service[kind] ?? []).map(({ source, target = source }: Json) => [
      target.startsWith('/') ? target : `${kind === 'secrets' ? '/run/secrets' : ''}/${target}`,
      `${project[kind][source].file ?? 'text'} ro`,
    ]),
  );
  const inMemory = (service.volumes ?? []).filter(({ type }: Json) => type === 'tmpfs');
  const volumes = (service.volumes ?? [])
    .filter(({ type }: Json) => type !== 'tmpfs')
    .map((use: Json) => {
      const { device } = project.volumes?.[use.source]?.driver_opts ?? {};
      return device ? { ...use, type: 'bind', source: `${device}/${use.volume.subpath}` } : use;
    })
    .map(({ type, source, target, read_only: isReadOnly }: Json) => [
      target.replace(/(.)\/$/, '$1'),
      type === 'volume' ? `volume ${isReadOnly ? 'ro' : 'rw'}` : isReadOnly ? `${source} ro` : `copy of ${source} rw`,
    ]);
  const stopTimeout = nanos(service.stop_grace_period);
  return {
    process: [
      service.image ?? `${project.name}-${name}`,
      service.entrypoint ?? undefined,
      service.command ?? undefined,
      service.user,
      service.working_dir,
      service.tty,
    ],
    environment: Object.entries(service.environment ?? {})
      .map(([key, value]) => (value === null ? key : `${key}=${value}`))
      .sort(),
    hostname: service.hostname,
    names: expect.arrayContaining([
      name,
      service.container_name ?? name,
      ...Object.values<Json>(service.networks).flatMap((network) => network?.aliases ?? []),
      ...links.filter((link) => link.startsWith(`${name}:`)).map((link) => link.split(':')[1]),
    ]),
    ports: [...new Set([...published, ...exposed])].map((port) => `${port}/tcp`).sort(),
    limits: [
      Number(limits.memory ?? service.mem_limit ?? machine.memory),
      Math.round((limits.cpus ?? service.cpus ?? machine.cpus) * 1e9),
      limits.pids ?? service.pids_limit ?? 0,
    ],
    lifecycle: [service.init, service.stop_signal, stopTimeout && Math.ceil(stopTimeout / 1e9)],
    restart: /^no/.test(condition) ? 'no' : condition === 'on-failure' ? `on-failure:${attempts}` : 'always',
    health:
      health.disable || health.test?.[0] === 'NONE'
        ? { Test: ['NONE'] }
        : {
            Test: health.test ?? [],
            Interval: nanos(health.interval) ?? 1e9,
            Timeout: nanos(health.timeout),
            Retries: health.retries,
            StartPeriod: nanos(health.start_period),
            StartInterval: nanos(health.start_interval),
          },
    unchanged: Object.keys(unchangedKeys).map((key) => service[key]),
    dropped: ['SYS_TIME', 'SYS_ADMIN', ...(service.cap_drop ?? [])],
    sharedMemory: service.shm_size && Number(service.shm_size),
    hosts: service.extra_hosts?.map((entry: string) => entry.replace('=', ':')).sort(),
    ulimits: Object.entries<Json>(service.ulimits ?? {}).map(([kind, limit]) => {
      const { soft = 0, hard = 0 } = typeof limit === 'number' ? { soft: limit, hard: limit } : limit;
      return `${kind} ${soft} ${hard > 2 ** 53 ? -1 : hard}`;
    }),
    tmpfs: [
      ...(service.tmpfs ?? []),
      ...inMemory.map(({ target, tmpfs }: Json) =>
        tmpfs ? `${target}:size=${tmpfs.size},mode=${tmpfs.mode.toString(8)}` : target,
      ),
    ],
    mounts: Object.fromEntries([...volumes, ...files]),
    dependencies: Object.fromEntries(
      Object.entries<Json>(service.depends_on ?? {})
        .filter(([other]) => replicasOf(project.services[other]) > 0)
        .map(([other, dependency]) => [other, dependency.condition.replace('service_', '')]),
    ),
  };
}

describe.skipIf(!hasCompose('the comparison of deployments with Docker Compose'))('deployments', () => {
  const deployable = listFixtures().filter(({ name }) => !(name in refused));
  afterEach(() => vi.unstubAllEnvs());

  test('cover at least 30 projects with both resolvers', () => {
    expect(deployable.filter(({ name }) => !name.startsWith('needs-compose')).length).toBeGreaterThanOrEqual(30);
  });

  test.each(deployable)('$name is deployed as Compose describes it', (fixture) => {
    const project = composeConfig(fixture);
    const services = Object.keys(project.services).filter((name) => replicasOf(project.services[name]) > 0);
    const wanted = Object.fromEntries(
      services.map((name) => [name, Array(replicasOf(project.services[name])).fill(expected(name, project))]),
    );
    expect(deploy(fixture, 'compose')).toEqual(wanted);
    if (!fixture.name.startsWith('needs-compose')) expect(deploy(fixture, 'built-in')).toEqual(wanted);
    else expect(() => deploy(fixture, 'built-in')).toThrow(expect.objectContaining({ code: 'bad-usage' }));
  });

  test.each(listFixtures().filter(({ name }) => name in refused))('$name is refused by name', (fixture) => {
    for (const resolver of ['compose', 'built-in']) {
      const keys = refused[fixture.name]?.map((key) => `(?=.*${key})`).join('');
      expect(() => deploy(fixture, resolver)).toThrow(new RegExp(`cannot honour${keys}`));
    }
  });
});
