/** Reads what the entry point of the official PostgreSQL image would do on the first start. */

import { gunzipSync } from 'node:zlib';
import { execaSync } from 'execa';
import { HarnessError } from '#harness/core/util/errors';
import { splitWords } from '#harness/core/util/shell';
import { listMounted, readMounted, unsupported } from './container-settings.ts';
import type { ServerOptions } from './types.ts';

export interface PostgresSetup {
  readonly user: string;
  readonly password: string;
  readonly database: string;
  readonly authMethod: string;
  readonly locale: string;
  readonly initdbArgs: readonly string[];
  readonly scripts: readonly { readonly name: string; readonly sql: string }[];
  readonly differences: readonly string[];
}

const scriptFolder = '/docker-entrypoint-initdb.d';

export function postgresSetup({ env = {}, mounts }: ServerOptions): PostgresSetup {
  const variable = (name: string): string => {
    const file = env[`${name}_FILE`];
    return file ? readMounted(mounts, file).toString().replace(/\n+$/, '') : (env[name] ?? '');
  };
  const user = variable('POSTGRES_USER') || 'postgres';
  const password = variable('POSTGRES_PASSWORD');
  const authMethod = env.POSTGRES_HOST_AUTH_METHOD || 'scram-sha-256';
  if (password === '' && authMethod !== 'trust') {
    throw new HarnessError({
      code: 'bad-usage',
      message: 'PostgreSQL has no superuser password, so its container would not start either.',
      hint: 'Set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust.',
    });
  }

  const initdbArgs = splitWords(variable('POSTGRES_INITDB_ARGS'), 'POSTGRES_INITDB_ARGS');
  const outside = env.POSTGRES_INITDB_WALDIR
    ? 'POSTGRES_INITDB_WALDIR'
    : initdbArgs.find((word) => /^(-[DXL]|--(pgdata|waldir|pwfile))/.test(word));
  if (outside !== undefined) throw unsupported(`The initdb option \`${outside}\``, 'it names a path in the container');

  const wanted = env.LC_ALL || env.LANG || 'en_US.utf8';
  const locale = isInstalled(wanted) ? wanted : 'C.UTF-8';
  const choosesLocale = initdbArgs.some((word) => /^--(locale|no-locale|lc-collate)\b/.test(word));
  const sortsByCodePoint = `Text sorts by code point, because the locale ${wanted} is not installed on this machine.`;
  return {
    user,
    password,
    database: variable('POSTGRES_DB') || user,
    authMethod,
    locale,
    initdbArgs,
    scripts: listMounted(mounts, scriptFolder).flatMap((name) => readScript(mounts, name)),
    differences: locale === wanted || choosesLocale ? [] : [sortsByCodePoint],
  };
}

/** Like the image, this skips files of other types. */
function readScript(mounts: ServerOptions['mounts'], name: string): PostgresSetup['scripts'] {
  const path = `${scriptFolder}/${name}`;
  const what = `The init script ${path}`;
  if (/\.(sh|sql\.xz|sql\.zst)$/.test(name)) throw unsupported(what, 'only .sql and .sql.gz files can run');
  if (!/\.sql(\.gz)?$/.test(name)) return [];
  const bytes = readMounted(mounts, path);
  const sql = (name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
  return [{ name, sql }];
}

let installedLocales: readonly string[] | undefined;

function isInstalled(locale: string): boolean {
  const normalize = (name: string): string => name.toLowerCase().replace('-', '');
  installedLocales ??= execaSync('locale', ['-a'], { env: { PATH: '/usr/bin:/bin' }, extendEnv: false })
    .stdout.split('\n')
    .map(normalize);
  return installedLocales.includes(normalize(locale));
}
