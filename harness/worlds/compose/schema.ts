/**
 * The part of a resolved Compose project that pitchpole supports. Any key that is not listed here is refused, unless it is unset,
 * so that a test never runs on a different system than the file describes.
 */
import { sumBy } from 'es-toolkit';
import { z } from 'zod';
import { type RuntimeOptions, refusedValues } from '../../core/model/stack/runtime-options.ts';

export const isUnset = (value: unknown): boolean =>
  value === false || value == null || (typeof value === 'object' && Object.keys(value).length === 0);

const unsupported = z.unknown().refine(isUnset, { message: '' });
const section = <Shape extends z.ZodRawShape>(shape: Shape) => z.object(shape).catchall(unsupported);
const oneOf = <const Values extends readonly string[]>(...values: Values) =>
  z.enum(values, { error: ({ input }) => String(input) });

/** Keys that do not affect the running containers. */
const noEffect = <const Key extends string>(...keys: Key[]) =>
  Object.fromEntries(keys.map((key) => [key, z.unknown().optional()])) as Record<Key, z.ZodOptional<z.ZodUnknown>>;

/** Keys for which a run has something of its own. `notices.ts` tells the user. */
const replaced = noEffect;

const text = z.string().optional();
const flag = z.boolean().optional();
/** Compose prints sizes as strings, and older versions print CPUs as strings too. */
const number = z.coerce.number().optional();
const words = z.array(z.string()).nullish();
const list = z.array(z.string()).optional();
const options = z.record(z.string(), z.coerce.string()).optional();

const nanosPer = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9 };
/** Go's format, such as `1m30s`. */
const duration = z
  .string()
  .transform((value) =>
    sumBy([...value.matchAll(/([\d.]+)(ns|us|µs|ms|s|m|h)/g)], ([, count, unit]) =>
      Math.round(Number(count) * nanosPer[unit as keyof typeof nanosPer]),
    ),
  )
  .optional();

const textWithout = (pattern: RegExp) =>
  z.string().refine((value) => !pattern.test(value), { error: ({ input }) => String(input) });
const variables = z.record(z.string(), z.string().nullable()).optional();
const hooks = z
  .array(section({ command: z.array(z.string()), user: text, working_dir: text, environment: variables }))
  .optional();

const volumeUse = section({
  type: oneOf('bind', 'volume', 'tmpfs'),
  source: text,
  target: z.string(),
  read_only: flag,
  // A copy needs no SELinux label, and a run must not relabel the user's files.
  bind: section({
    create_host_path: flag,
    propagation: oneOf('private', 'rprivate').optional(),
    ...noEffect('selinux'),
  }).optional(),
  volume: section({
    nocopy: flag,
    subpath: textWithout(/^\/|(^|\/)\.\.(\/|$)/).optional(),
    ...noEffect('labels'),
  }).optional(),
  tmpfs: section({ size: number, mode: number }).optional(),
  ...noEffect('consistency'),
});

/** Compose 2 prints a mode as a number, later versions as octal text. */
const mode = z.union([z.number(), z.string().transform((octal) => Number.parseInt(octal, 8))]).optional();
const fileUse = section({ source: z.string(), target: text, uid: number, gid: number, mode });
const fileSource = section({ file: text, content: text, environment: text, ...noEffect('name', 'labels') });

const deploy = section({
  replicas: number,
  resources: section({
    limits: section({ memory: number, cpus: number, pids: number }).optional(),
    reservations: section(noEffect('memory', 'cpus')).optional(),
  }).optional(),
  restart_policy: section({
    condition: oneOf('any', 'on-failure', 'none', 'no', 'always', 'unless-stopped').optional(),
    max_attempts: number,
    // Only Swarm applies these, and the keys below.
    ...noEffect('delay', 'window'),
  }).optional(),
  ...noEffect('mode', 'labels', 'placement', 'update_config', 'rollback_config', 'endpoint_mode'),
});

const dependency = section({
  condition: oneOf('service_started', 'service_healthy', 'service_completed_successfully'),
  ...noEffect('required', 'restart'),
});

/** Compose leaves out a limit of 0. One beyond 2^53 stands for no limit. */
const limit = number.transform((value = 0) => (Number.isSafeInteger(value) ? value : -1));
const ulimit = z.preprocess(
  (value) => (typeof value === 'object' ? value : { soft: value, hard: value }),
  z.object({ soft: limit, hard: limit }),
);

function withSafeValues<Shape extends Record<keyof RuntimeOptions, z.ZodType>>(shape: Shape): Shape {
  const checked = Object.entries(shape).map(([key, type]) => [
    key,
    type.superRefine((value, context) => {
      for (const message of refusedValues(key, value ?? [])) context.addIssue({ code: 'custom', message });
    }),
  ]);
  return Object.fromEntries(checked);
}

const runtimeOptions = withSafeValues({
  cap_add: list,
  cap_drop: list,
  cgroup: text,
  cpu_shares: number,
  cpuset: text,
  dns: list,
  dns_opt: list,
  dns_search: list,
  domainname: text,
  extra_hosts: list,
  group_add: list,
  ipc: text,
  mac_address: text,
  oom_score_adj: number,
  read_only: flag,
  security_opt: list,
  shm_size: number,
  storage_opt: options,
  sysctls: options,
  tmpfs: list,
  ulimits: z.record(z.string(), ulimit).optional(),
});

const service = section({
  ...runtimeOptions,
  image: text,
  pull_policy: text,
  platform: text,
  command: words,
  entrypoint: words,
  environment: variables,
  user: text,
  working_dir: text,
  container_name: text,
  hostname: text,
  links: words,
  network_mode: oneOf('bridge', 'default').optional(),
  isolation: oneOf('default').optional(),
  runtime: oneOf('runc').optional(),
  networks: z
    .record(
      z.string(),
      section({
        aliases: words,
        ipv4_address: text,
        ipv6_address: text,
        ...noEffect('priority', 'gw_priority'),
      }).nullable(),
    )
    .optional(),
  // Only `record` uses the host's side of a port: each run publishes on free ports of its own.
  ports: z.array(z.object({ target: z.number(), published: z.coerce.string().optional(), protocol: text })).optional(),
  expose: words,
  volumes: z.array(volumeUse).optional(),
  volumes_from: z.array(textWithout(/^container:/)).optional(),
  secrets: z.array(fileUse).optional(),
  configs: z.array(fileUse).optional(),
  depends_on: z.record(z.string(), dependency).optional(),
  healthcheck: section({
    test: words,
    disable: flag,
    interval: duration,
    timeout: duration,
    retries: number,
    start_period: duration,
    start_interval: duration,
  }).optional(),
  scale: number,
  deploy: deploy.optional(),
  restart: z
    .string()
    .regex(/^(no|always|unless-stopped|on-failure(:\d+)?)$/, { error: ({ input }) => String(input) })
    .optional(),
  mem_limit: number,
  cpus: number,
  cpu_quota: number,
  cpu_period: number,
  ...replaced('memswap_limit', 'mem_swappiness'),
  pids_limit: number,
  post_start: hooks,
  pre_stop: hooks,
  stop_signal: text,
  stop_grace_period: duration,
  init: flag,
  tty: flag,
  stdin_open: flag,
  build: z
    .looseObject({
      context: text,
      dockerfile: text,
      dockerfile_inline: text,
      target: text,
      pull: flag,
      args: variables,
    })
    .nullish(),
  ...noEffect('develop', 'profiles', 'labels', 'label_file', 'annotations', 'logging', 'attach', 'mem_reservation'),
  // Only Windows containers have these.
  ...noEffect('cpu_count', 'cpu_percent'),
});

const network = section({
  driver: oneOf('bridge', 'overlay').optional(),
  ipam: section({ driver: oneOf('default').optional(), ...replaced('config') }).optional(),
  ...replaced('external', 'driver_opts', 'enable_ipv6'),
  internal: z.boolean().optional(),
  ...noEffect('name', 'labels', 'attachable', 'enable_ipv4'),
});

const volume = section({ name: text, driver_opts: options, ...replaced('driver', 'external'), ...noEffect('labels') });

export const projectSchema = section({
  name: z.string(),
  services: z.record(z.string(), service).default({}),
  networks: z.record(z.string(), network.nullable()).optional(),
  volumes: z.record(z.string(), volume.nullable()).optional(),
  secrets: z.record(z.string(), fileSource).optional(),
  configs: z.record(z.string(), fileSource).optional(),
  ...noEffect('version'),
});

export type Project = z.infer<typeof projectSchema>;
export type Service = z.infer<typeof service>;
export type FileUse = z.infer<typeof fileUse>;

/** The unsupported keys of a project, such as `services.db.privileged`. A refused value follows its key. */
export const unsupportedKeys = ({ issues }: z.ZodError): string[] =>
  issues.map(({ path, message }) => `\`${path.join('.')}${message === '' ? '' : `: ${message}`}\``);
