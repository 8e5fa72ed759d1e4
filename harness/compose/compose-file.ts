/**
 * A compose file taken as it is: the services that are named in `roles` are the nodes, and all others are their helpers.
 *
 * What changes nothing here is passed over (`restart`, `labels`), and what would change the system but is not known is
 * refused by name, so that no test runs on something else than the file says.
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseEnv } from 'node:util';
import { parse } from 'yaml';
import { z } from 'zod';
import type { HealthCheck, Mount, System, SystemContainer } from '../core/model/target.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import { splitWords } from '../core/util/shell.ts';

/** @param file beside the config file as `new URL('./compose.yaml', import.meta.url)`; a text is relative to where pitchpole is started */
export function composeFile(file: string | URL): Required<Pick<System, 'container' | 'helpers'>> {
  const path = typeof file === 'string' ? resolve(file) : fileURLToPath(file);
  let known: Readonly<Record<string, SystemContainer>> | undefined;
  const services = (): Readonly<Record<string, SystemContainer>> => {
    known ??= readCompose(path);
    return known;
  };
  return {
    container(node) {
      const service = services()[node];
      if (service !== undefined) return service;
      const names = Object.keys(services()).join(', ');
      throw refusal(path, `has no service \`${node}\``, `Name the nodes in \`roles\` as the file does: ${names}.`);
    },
    helpers: (nodes) => Object.fromEntries(Object.entries(services()).filter(([name]) => !nodes.includes(name))),
  };
}

const text = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const words = z.union([z.string(), z.array(text)]);
const variables = z.union([z.record(z.string(), text.nullable()), z.array(z.string())]);
const volume = z.strictObject({
  type: z.enum(['bind', 'volume']),
  source: z.string().optional(),
  target: z.string(),
  read_only: z.boolean().optional(),
  bind: z.unknown().optional(),
  volume: z.unknown().optional(),
});
const condition = z.looseObject({ condition: z.string().optional() });
const passedOver = [
  ...['restart', 'logging', 'labels', 'platform', 'pull_policy', 'init', 'stop_grace_period'],
  ...['stop_signal', 'stdin_open', 'tty', 'deploy', 'annotations'],
] as const;
const service = z.strictObject({
  image: z.string().optional(),
  build: z.unknown().optional(),
  command: words.nullish(),
  entrypoint: words.nullish(),
  environment: variables.optional(),
  env_file: z.union([z.string(), z.array(z.union([z.string(), z.looseObject({ path: z.string() })]))]).optional(),
  ports: z.array(z.union([text, z.looseObject({ target: z.union([z.number(), z.string()]) })])).optional(),
  expose: z.array(text).optional(),
  volumes: z.array(z.union([z.string(), volume])).optional(),
  user: text.optional(),
  working_dir: z.string().optional(),
  container_name: z.string().optional(),
  hostname: z.string().optional(),
  networks: z
    .union([
      z.array(z.string()),
      z.record(z.string(), z.looseObject({ aliases: z.array(z.string()).optional() }).nullable()),
    ])
    .optional(),
  mem_limit: text.optional(),
  healthcheck: z
    .looseObject({ test: words.optional(), timeout: z.string().optional(), disable: z.boolean().optional() })
    .optional(),
  depends_on: z.union([z.array(z.string()), z.record(z.string(), condition)]).optional(),
  ...(Object.fromEntries(passedOver.map((key) => [key, z.unknown().optional()])) as Record<
    (typeof passedOver)[number],
    z.ZodOptional<z.ZodUnknown>
  >),
});
const composition = z.looseObject({ name: z.string().optional(), services: z.record(z.string(), service) });
type Service = z.infer<typeof service>;

function readCompose(path: string): Readonly<Record<string, SystemContainer>> {
  const folder = dirname(path);
  let document: unknown;
  try {
    const own = existsSync(join(folder, '.env')) ? parseEnv(readFileSync(join(folder, '.env'), 'utf8')) : {};
    document = interpolate(parse(readFileSync(path, 'utf8'), { merge: true }), { ...own, ...process.env }, path);
  } catch (cause) {
    if (cause instanceof HarnessError) throw cause;
    throw refusal(
      path,
      `cannot be read (${(cause as Error).message.split('\n')[0]})`,
      'Give the path of a compose file.',
    );
  }
  const parsed = composition.safeParse(document);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    const keys = issue?.code === 'unrecognized_keys' ? issue.keys : [];
    const what = keys.length > 0 ? `\`${keys[0]}\` is not taken over` : (issue?.message ?? 'it is no compose file');
    const hint =
      'Write the containers into `container` by hand; `docker compose config` resolves `extends`, `include` and profiles.';
    throw refusal(path, `says something that is not understood at \`${issue?.path.join('.')}\`: ${what}`, hint);
  }
  const {
    services,
    name: project = basename(folder)
      .toLowerCase()
      .replace(/[^a-z0-9_-]/g, ''),
  } = parsed.data;
  /** Those that others wait for until they have ended. */
  const once = new Set(
    Object.values(services)
      .flatMap(({ depends_on: others = [] }) => (Array.isArray(others) ? [] : Object.entries(others)))
      .flatMap(([other, { condition: until }]) => (until === 'service_completed_successfully' ? [other] : [])),
  );
  /** Its data is in the first volume that a service has for itself: there disks fail, and machines are wiped. */
  const users = new Map<string, number>();
  for (const mount of Object.values(services).flatMap((one) => containerOf(one, folder, path).mounts)) {
    if ('volume' in mount) users.set(mount.volume, (users.get(mount.volume) ?? 0) + 1);
  }
  return Object.fromEntries(
    Object.entries(services).map(([name, one]) => {
      if (one.image === undefined && one.build === undefined) {
        throw refusal(path, `gives the service \`${name}\` no image`, 'Add `image`.');
      }
      // So `docker compose build` calls it.
      const image = one.image ?? `${project}-${name}`;
      const { mounts, ...container } = containerOf(one, folder, path);
      const own = mounts.find((mount) => 'volume' in mount && users.get(mount.volume) === 1);
      const rest = { mounts: mounts.filter((mount) => mount !== own), ...(once.has(name) ? { once: true } : {}) };
      return [name, { image, ...container, ...rest, ...defined({ dataFolder: own?.to }) }];
    }),
  );
}

function containerOf(
  one: Service,
  folder: string,
  path: string,
): Omit<SystemContainer, 'image'> & { mounts: readonly Mount[] } {
  const list = (given: z.infer<typeof words> | null | undefined): readonly string[] | undefined =>
    typeof given === 'string' ? splitWords(given, path) : (given ?? undefined);
  const { depends_on: after = [], volumes = [] } = one;
  const aliases = aliasesOf(one);
  return {
    ports: portsOf(one),
    environment: { ...fromFiles(one, folder), ...environmentOf(one.environment) },
    mounts: volumes.map((volume) => mountOf(volume, folder)),
    after: Array.isArray(after) ? after : Object.keys(after),
    ...(aliases.length === 0 ? {} : { aliases }),
    ...defined({
      command: list(one.command),
      entrypoint: list(one.entrypoint),
      user: one.user,
      workingFolder: one.working_dir,
      memory: one.mem_limit === undefined ? undefined : bytesOf(one.mem_limit),
      healthCheck: healthOf(one.healthcheck),
    }),
  };
}

/** The other services may know it by any of them. */
const aliasesOf = ({ container_name: name, hostname, networks = [] }: Service): readonly string[] => [
  ...[name, hostname].filter((one) => one !== undefined),
  ...(Array.isArray(networks) ? [] : Object.values(networks).flatMap((network) => network?.aliases ?? [])),
];

/** `8080`, `80:8080`, `127.0.0.1:80:8080/tcp`: the last one is the container's. */
const portsOf = ({ ports = [], expose = [] }: Service): number[] => [
  ...new Set(
    [...ports.map((port) => (typeof port === 'string' ? port : String(port.target))), ...expose]
      .filter((port) => !port.endsWith('/udp'))
      .map((port) => Number.parseInt(port.split(':').at(-1) ?? '', 10)),
  ),
];

function environmentOf(given: z.infer<typeof variables> = {}): Record<string, string> {
  const pairs = Array.isArray(given)
    ? given.map((line) => [
        line.split('=', 1)[0] as string,
        line.includes('=') ? line.slice(line.indexOf('=') + 1) : null,
      ])
    : Object.entries(given);
  // Without a value it is that of this process, and absent where that has none.
  const own = pairs.map(([name, value]) => [name, value ?? process.env[name as string]] as const);
  return Object.fromEntries(own.filter((pair): pair is [string, string] => pair[1] !== undefined));
}

function fromFiles({ env_file: given = [] }: Service, folder: string): NodeJS.Dict<string> & Record<string, string> {
  const files = [given].flat().map((file) => resolve(folder, typeof file === 'string' ? file : file.path));
  return Object.assign({}, ...files.map((file) => parseEnv(readFileSync(file, 'utf8')))) as Record<string, string>;
}

function mountOf(given: z.infer<typeof volume> | string, folder: string): Mount {
  const [first = '', second, mode = ''] = typeof given === 'string' ? given.split(':') : [];
  const {
    source,
    target: to,
    read_only: readOnly,
  } = typeof given === 'string'
    ? { source: second === undefined ? undefined : first, target: second ?? first, read_only: /\bro\b/.test(mode) }
    : given;
  if (source === undefined) return { volume: to.replaceAll('/', '-').slice(1), to };
  const isPath = typeof given === 'string' ? /^[./~]/.test(source) : given.type === 'bind';
  return isPath ? { from: resolve(folder, source), to, writable: readOnly !== true } : { volume: source, to };
}

function healthOf(given: Service['healthcheck']): HealthCheck | undefined {
  const test = given?.test;
  if (test === undefined || given?.disable === true || test[0] === 'NONE') return undefined;
  if (typeof test === 'string') return { command: test };
  return { command: test[0] === 'CMD-SHELL' ? (test[1] ?? '') : test.slice(1) };
}

function bytesOf(size: string): number {
  const [, count = '', unit = ''] = /^([\d.]+)\s*([kmg]?)/i.exec(size) ?? [];
  return Number(count) * { '': 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 }[unit.toLowerCase() as '' | 'k' | 'm' | 'g'];
}

/** `$NAME`, `${NAME}`, `${NAME:-otherwise}`, `${NAME:?reason}`; `$$` is a dollar. */
function interpolate(value: unknown, given: NodeJS.Dict<string>, path: string): unknown {
  if (Array.isArray(value)) return value.map((item) => interpolate(item, given, path));
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, interpolate(item, given, path)]));
  }
  if (typeof value !== 'string') return value;
  const form = /\$(?:(\$)|(\w+)|\{(\w+)(?:(:?)([-?+])([^}]*))?\})/g;
  return value.replace(form, (_, dollar, plain, braced, colon, sign, other = '') => {
    if (dollar !== undefined) return '$';
    const name = (plain ?? braced) as string;
    const found = given[name];
    const isThere = found !== undefined && !(colon === ':' && found === '');
    if (sign === '+') return isThere ? other : '';
    if (isThere) return found;
    if (sign === '-') return other;
    if (sign !== '?') return '';
    throw refusal(path, `needs the variable ${name}${other === '' ? '' : ` (${other})`}`, 'Set it.');
  });
}

const refusal = (path: string, what: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `The compose file \`${path}\` ${what}.`, hint });
