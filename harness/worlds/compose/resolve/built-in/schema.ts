/** The keys of a Compose file. Service keys that are not listed pass through unchanged, for the caller to use or refuse. */
import { posix } from 'node:path';
import { isMapping, type Mapping } from '../request.ts';
import {
  asMapping,
  asString,
  expected,
  type Field,
  from,
  listOf,
  mapOf,
  mapping,
  merge,
  omitEmpty,
  orNull,
  print,
  struct,
  unchanged,
} from './fields.ts';
import { refuse } from './problems.ts';
import {
  absolutePath,
  boolean,
  bytes,
  duration,
  float,
  integer,
  matching,
  oneOf,
  path,
  string,
  stringify,
} from './scalars.ts';
import { expandHosts, expandPorts, expandVolume, splitCommand } from './short-syntax.ts';

/** Several keys of one type. */
const all = (keys: string, field: Field) => Object.fromEntries(keys.split(' ').map((key) => [key, field]));
const ifString = (expand: (text: string) => unknown, field: Field) =>
  from((value) => (typeof value === 'string' ? expand(value) : value), field);
const ifList = (entry: (text: string) => [string, unknown], field: Field) =>
  from((value) => (Array.isArray(value) ? Object.fromEntries(value.map(asString).map(entry)) : value), field);
const replaced = ({ read, print }: Field): Field => ({ read, ...(print && { print }) });

const text = omitEmpty(string);
const flag = omitEmpty(boolean);
const count = omitEmpty(integer);
const identifier = matching(/./, 'a name');
const scalar: Field = { read: stringify };
const options = mapOf(from((value) => value ?? '', scalar));
const strings = listOf(string);
const stringSet = listOf(string, String);
const oneOrMore = (field: Field) => ifString((value) => [value], field);

function assignment(line: string): [string, string | null] {
  const [name = '', ...value] = line.split('=');
  return [name, value.length === 0 ? null : value.join('=')];
}
const labels = ifList(assignment, options);
/** A name without a value is null until the project is complete. In a list, the variables of its own file come first. */
const environment = from(
  (value, { variables }) => {
    if (Array.isArray(value))
      return value.map((name) => (variables.has(name) ? `${name}=${variables.get(name)}` : name));
    const lost = Object.keys(asMapping(value)).find((name) => name.startsWith('x-'));
    return lost === undefined ? value : refuse(`has \`${lost}\`, which Compose takes for an extension (use a list)`);
  },
  ifList(assignment, mapOf({ read: (value) => (value === null ? null : stringify(value)) })),
);
const command: Field = ifString(splitCommand, { read: orNull(strings).read });
const hosts = omitEmpty({ ...from(expandHosts, stringSet), print: (lines: string[]) => lines.toSorted() });

const softAndHard = struct({ soft: count, hard: count }, { required: ['soft', 'hard'] });
const ulimits = mapOf({
  read: (value, at) => (isMapping(value) ? softAndHard : integer).read(value, at),
  print: (value) => (isMapping(value) ? print(softAndHard, value) : (print(count, value) ?? {})),
});

const fileMode: Field = {
  read: (value) =>
    typeof value === 'bigint'
      ? value
      : /^[0-7]+$/.test(asString(value))
        ? BigInt(`0o${value}`)
        : expected('octal', value),
  print: (mode: bigint) => `0${mode.toString(8)}`,
};
const fileMount = struct(
  {
    ...all('source target', identifier),
    ...all('uid gid', text),
    mode: fileMode,
  },
  { required: ['source'] },
);
const fileMounts = (folder: string, field: Field) =>
  listOf(
    ifString((source) => ({ source }), field),
    ({ source, target }) => target ?? `${folder}/${source}`,
  );
const secretMount = from(
  (value) => ({ target: `/run/secrets/${asMapping(value).source}`, ...asMapping(value) }),
  fileMount,
);

const longPort = struct(
  {
    ...all('name app_protocol', text),
    ...all('mode host_ip protocol', identifier),
    target: count,
    published: omitEmpty(scalar),
  },
  { defaults: { mode: 'ingress', protocol: 'tcp' }, required: ['target'] },
);
const port: Field = {
  ...longPort,
  read: (value, at) =>
    (isMapping(value) ? [value] : expandPorts(stringify(value))).map((one) => longPort.read(one, at)),
};

const longVolume = struct(
  {
    type: oneOf('bind', 'volume', 'tmpfs', 'cluster', 'npipe', 'image'),
    ...all('source consistency', text),
    target: { read: (value) => posix.normalize(asString(value)).replace(/(?<=.)\/$/, '') },
    read_only: flag,
    bind: struct({
      ...all('propagation recursive selinux', text),
      create_host_path: { ...boolean, print: (create) => (create ? undefined : false) },
    }),
    volume: struct({ labels, nocopy: flag, subpath: text }),
    tmpfs: struct({ size: bytes, mode: count }),
    image: struct({ subpath: text }),
  },
  { required: ['type', 'target'] },
);
const volume = from((value, at) => {
  const mount = typeof value === 'string' ? expandVolume(value) : asMapping(value);
  return mount.type === 'bind'
    ? { ...mount, source: absolutePath(mount.source ?? refuse('needs `source`'), at) }
    : mount;
}, longVolume);

const isRemote = (context: unknown) => /:\/\/|^(github\.com\/|git@|service:)/.test(asString(context));
const build = struct(
  {
    context: omitEmpty({ read: (value, at) => (value === '' || isRemote(value) ? value : absolutePath(value, at)) }),
    ...all('dockerfile dockerfile_inline target network isolation', text),
    ...all('no_cache pull privileged', flag),
    args: environment,
    labels,
    secrets: listOf(ifString((source) => ({ source }), fileMount)),
    extra_hosts: hosts,
    shm_size: bytes,
    ulimits,
  },
  { rest: unchanged },
);

const device = struct(
  {
    ...all('capabilities device_ids', strings),
    driver: text,
    options: labels,
    count: ifString((n) => n.replace(/^all$/i, '-1'), count),
  },
  { required: ['capabilities'] },
);
const devices = listOf(
  from((value) => ('device_ids' in asMapping(value) ? value : { count: 'all', ...asMapping(value) }), device),
);
const resources = { cpus: float, memory: from(asString, bytes) };
const rollout = struct({
  parallelism: integer,
  ...all('delay monitor', omitEmpty(duration)),
  failure_action: text,
  order: oneOf('start-first', 'stop-first'),
  max_failure_ratio: float,
});
const deploy = struct(
  {
    ...all('mode endpoint_mode', text),
    ...all('update_config rollback_config', rollout),
    replicas: integer,
    labels,
    resources: struct({
      limits: struct({ ...resources, pids: count }),
      reservations: struct({ ...resources, devices, generic_resources: unchanged }),
    }),
    restart_policy: struct({ condition: text, delay: duration, max_attempts: integer, window: duration }),
    placement: struct({
      constraints: strings,
      preferences: listOf(struct({ spread: text })),
      max_replicas_per_node: count,
    }),
  },
  { defaults: { resources: {}, placement: {} } },
);

const dependency = struct(
  {
    condition: oneOf('service_started', 'service_healthy', 'service_completed_successfully'),
    restart: flag,
    required: boolean,
  },
  { defaults: { required: true }, required: ['condition'] },
);
const attachment = struct({
  ...all('aliases link_local_ips', stringSet),
  ...all('ipv4_address ipv6_address mac_address interface_name', text),
  ...all('priority gw_priority', count),
  driver_opts: mapOf(scalar),
});
const envFile = struct({ path, required: boolean, format: oneOf('raw') }, { required: ['path'] });
const hook = struct(
  { command, ...all('user working_dir', text), privileged: flag, environment },
  { required: ['command'] },
);
const logging = struct({ driver: text, options });

export const service = struct(
  {
    ...all('image hostname domainname user working_dir restart stop_signal platform runtime', text),
    ...all('network_mode ipc pid uts userns_mode cgroup cgroup_parent cpuset mac_address isolation', text),
    ...all('privileged read_only tty stdin_open oom_kill_disable use_api_socket', flag),
    ...all('init attach', boolean),
    ...all('cpu_count cpu_shares cpu_quota cpu_period oom_score_adj pids_limit', count),
    ...all('mem_limit mem_reservation mem_swappiness memswap_limit shm_size', bytes),
    ...all('profiles links cap_add cap_drop dns_opt', stringSet),
    ...all('security_opt volumes_from external_links', strings),
    ...all('dns_search tmpfs', oneOrMore(listOf(string, (line) => assignment(String(line))[0]))),
    ...all('labels annotations sysctls', labels),
    ...all('command entrypoint', command),
    ...all('post_start pre_stop', listOf(hook)),
    build: ifString((context) => ({ context }), build),
    configs: fileMounts('', fileMount),
    container_name: matching(/[a-z\d][\w.-]/i, 'a name of at least two characters'),
    cpus: float,
    depends_on: ifList((name) => [name, { condition: 'service_started', required: true }], mapOf(dependency)),
    deploy: { ...orNull(deploy), print: (value) => (value === null ? undefined : print(deploy, value)) },
    dns: oneOrMore(listOf({ read: (value) => asString(value) || undefined }, String)),
    env_file: oneOrMore(
      listOf(
        ifString((file) => ({ path: file }), envFile),
        (file) => file.path,
      ),
    ),
    environment,
    expose: listOf(scalar, String),
    extra_hosts: hosts,
    group_add: listOf(scalar),
    healthcheck: struct({
      test: ifString((line) => ['CMD-SHELL', line], replaced(strings)),
      ...all('interval timeout start_period start_interval', duration),
      retries: integer,
      disable: flag,
    }),
    logging: {
      ...logging,
      merge: (base: Mapping, next: Mapping) =>
        (base.driver ?? next.driver) === (next.driver ?? base.driver) ? merge(logging, base, next) : next,
    },
    networks: ifList((name) => [name, null], mapOf(orNull(attachment))),
    ports: listOf(port, (p) => [p.host_ip ?? '0.0.0.0', p.published, p.target, p.protocol ?? 'tcp'].join()),
    pull_policy: ifString(
      (policy) => (policy === 'if_not_present' ? 'missing' : policy),
      matching(/^(always|never|build|missing|refresh|daily|weekly|every_\w+)$/, 'a pull policy'),
    ),
    scale: integer,
    secrets: fileMounts('/run/secrets', secretMount),
    stop_grace_period: duration,
    ulimits,
    volumes: listOf(volume, ({ target }) => target),
  },
  { defaults: { command: null, entrypoint: null }, rest: unchanged },
);

/** The section of a project that declares its networks, volumes, secrets or configs. */
function section(fields: Record<string, Field>, defaults: Mapping = {}): Field {
  const common = { name: text, external: flag, labels, driver: text, driver_opts: mapOf(scalar) };
  const resource = from(
    (value, at) => {
      const given = asMapping(value ?? {});
      const { external, driver, driver_opts: opts } = given;
      // `external: { name }` is the old spelling of `name` with `external: true`.
      if (isMapping(external)) return { ...given, ...external, external: true };
      const isBind = driver === 'local' && isMapping(opts) && opts.o === 'bind' && 'device' in opts;
      return isBind ? { ...given, driver_opts: { ...opts, device: absolutePath(opts.device, at) } } : given;
    },
    struct({ ...common, ...fields }, { defaults }),
  );
  return mapOf(resource);
}

const pool = struct({ ...all('subnet ip_range gateway', text), aux_addresses: mapOf(string) });
const pools: Field = { ...listOf(pool), merge: () => refuse('sets `ipam.config` of a network that already has one') };
const ipam = struct({ driver: text, config: pools, options: mapOf(string) });
const fileSource = { file: path, environment: identifier, template_driver: text };

export const project = struct({
  ...all('name version', string),
  /** Already read, with the services that they extend. */
  services: mapping(() => ({ ...service, read: (value) => value })),
  networks: section(
    { ipam, ...all('internal attachable', flag), ...all('enable_ipv4 enable_ipv6', boolean) },
    { ipam: {} },
  ),
  volumes: section({}),
  secrets: section(fileSource),
  configs: section({ ...fileSource, content: text }),
});
