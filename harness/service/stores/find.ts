/** Finds the databases among a service's containers, and their credentials in the settings that their usual images read. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { SystemContainer } from '../../core/model/stack/container.ts';
import type { NodeId } from '../../core/model/types.ts';
import { repositoryOf } from '../../core/util/image-choice.ts';

export type StoreKind = 'postgres' | 'mysql' | 'mongodb' | 'redis';

/** How to log in to a database. By default, each comes from the settings of its container. */
export interface StoreLogin {
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  /** For Redis, its number. */
  readonly database?: string | number | undefined;
}

export interface Store extends StoreLogin {
  readonly node: NodeId;
  readonly kind: StoreKind;
  /** In the container. */
  readonly port: number;
}

const products: Readonly<Record<StoreKind, { port: number; image: RegExp; program: RegExp }>> = {
  postgres: { port: 5432, image: /^(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?)$/, program: /^postgres$/ },
  mysql: { port: 3306, image: /^(mysql|mariadb|percona)(-server)?$/, program: /^(mysqld|mariadbd)$/ },
  mongodb: { port: 27017, image: /^mongo(db)?(-community-server)?$/, program: /^mongod$/ },
  redis: { port: 6379, image: /^(redis|valkey|keydb)(-stack)?(-server)?$/, program: /^(redis|valkey|keydb)-server$/ },
};
const kinds = Object.keys(products) as readonly StoreKind[];

/** The kind and port of the database that a container runs, if it runs one. */
function serverIn(container: SystemContainer): Pick<Store, 'kind' | 'port'> | undefined {
  const { image, entrypoint = [], command = [], ports, once } = container;
  const program = posix.basename([...entrypoint, ...command][0] ?? '');
  const kind =
    kinds.find((one) => products[one].image.test(posix.basename(repositoryOf(image)))) ??
    kinds.find((one) => products[one].program.test(program) || products[one].port === ports[0]);
  if (kind === undefined || once === true) return undefined;
  const settings = settingsOf(container);
  const setting = command.findLast((word) => word.startsWith('port='))?.slice('port='.length);
  const port =
    settings.option('port') ?? settings.option('p') ?? setting ?? settings.variable('PGPORT', 'MYSQL_TCP_PORT');
  return { kind, port: Number(port) || products[kind].port };
}

/** A Compose file need not publish the port of its database. */
export function withStorePort(container: SystemContainer): SystemContainer {
  const port = serverIn(container)?.port;
  if (port === undefined || container.ports.includes(port)) return container;
  return { ...container, extraPorts: [...(container.extraPorts ?? []), port] };
}

export function storesIn(containers: ReadonlyMap<NodeId, SystemContainer>): readonly Store[] {
  const variables = [...containers.values()].flatMap(({ environment = {} }) => Object.values(environment));
  return [...containers].flatMap(([node, container]) => {
    const server = serverIn(container);
    if (server === undefined) return [];
    // An init script may have created the database that the application uses.
    const hosts = [node, ...(container.aliases ?? [])];
    const url = variables.map((value) => URL.parse(value)).find((one) => one && hosts.includes(one.hostname));
    return { node, ...server, ...logins[server.kind](settingsOf(container), url?.pathname.slice(1) || undefined) };
  });
}

type Settings = ReturnType<typeof settingsOf>;

const logins: Readonly<Record<StoreKind, (settings: Settings, inUrl: string | undefined) => StoreLogin>> = {
  postgres({ variable }, inUrl) {
    const user = variable('POSTGRES_USER', 'POSTGRESQL_USERNAME') ?? 'postgres';
    const database = variable('POSTGRES_DB', 'POSTGRESQL_DATABASE') ?? inUrl ?? user;
    return { user, password: variable('POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'), database };
  },
  mysql({ variable }, inUrl) {
    const [root, rootHost, user, password, database = inUrl] = [
      'ROOT_PASSWORD',
      'ROOT_HOST',
      'USER',
      'PASSWORD',
      'DATABASE',
    ].map((name) => variable(`MARIADB_${name}`, `MYSQL_${name}`));
    const isRoot = user === undefined || (root !== undefined && (rootHost ?? '%') === '%');
    return isRoot ? { user: 'root', password: root, database } : { user, password, database };
  },
  mongodb: ({ variable }) => ({
    user: variable('MONGO_INITDB_ROOT_USERNAME', 'MONGODB_INITDB_ROOT_USERNAME'),
    password: variable('MONGO_INITDB_ROOT_PASSWORD', 'MONGODB_INITDB_ROOT_PASSWORD'),
  }),
  redis: ({ option, variable, image }, inUrl) => ({
    password:
      option('requirepass') ?? (/bitnami/.test(image) ? variable('REDIS_PASSWORD', 'VALKEY_PASSWORD') : undefined),
    database: inUrl,
  }),
};

function settingsOf({ image, environment = {}, entrypoint = [], command = [], mounts = [] }: SystemContainer) {
  function file(path: string | undefined): string | undefined {
    const mount = mounts.findLast(({ to }) => path === to || path?.startsWith(`${to.replace(/\/$/, '')}/`));
    if (mount === undefined || path === undefined || 'volume' in mount) return undefined;
    if ('content' in mount) return mount.content.replace(/\n+$/, '');
    const source = 'from' in mount ? mount.from : mount.copy;
    try {
      const onHost = posix.join(source instanceof URL ? fileURLToPath(source) : source, posix.relative(mount.to, path));
      return readFileSync(onHost, 'utf8').replace(/\n+$/, '');
    } catch {
      // The server will say that the password is wrong.
      return undefined;
    }
  }
  const words = [...entrypoint, ...command];
  const expand = (word: string): string =>
    word.replace(/\$\((?:cat |< ?)"?([^)"]+)"?\)|\$\{?(\w+)\}?/g, (_, path?: string, name = '') =>
      path === undefined ? (environment[name] ?? '') : (file(expand(path)) ?? ''),
    );
  return {
    image,
    /** The first of these variables that is set, itself or as `<name>_FILE`. */
    variable: (...names: readonly string[]): string | undefined =>
      names.map((name) => environment[name] || file(environment[`${name}_FILE`])).find(Boolean),
    /** An option of the server: on its command line, in a shell script, or in a mounted `.conf` file. */
    option(name: string): string | undefined {
      const flag = `${name.length === 1 ? '-' : '--'}${name}`;
      if (words.includes(flag)) return words[words.lastIndexOf(flag) + 1];
      const script = [...words, environment.REDIS_ARGS ?? ''].join(' ');
      const value = `[ =]+(?:'([^']*)'|"((?:\\$\\([^)]*\\)|[^"])*)"|(\\$\\([^)]*\\)|\\S+))`;
      const inScript = new RegExp(`(?:^|\\s)${flag}${value}`).exec(script);
      if (inScript !== null) return inScript[1] ?? expand(inScript[2] ?? inScript[3] ?? '');
      const inFile = new RegExp(`^\\s*${name}${value}`, 'm').exec(file(/\/\S+\.conf\b/.exec(script)?.[0]) ?? '');
      return inFile?.slice(1).find(Boolean);
    },
  };
}
