/** Turns a PostgreSQL container's command and config files into the settings of the simulated server. */
import { argumentsAfter, readMounted, unsupported } from './container-settings.ts';
import { serverFolder } from './server-process.ts';
import type { ServerOptions } from './types.ts';

export interface PostgresConfig {
  /** For the command line, which takes precedence over every file. */
  readonly settings: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string>>;
  /** Copies of mounted files, by their name in the data folder. */
  readonly files: Readonly<Record<string, string>>;
  readonly differences: readonly string[];
}

const noCommands = 'the server cannot run other programs';
const oneFile = 'only one config file is read';

/** The reason, by setting. */
const refused = new Map([
  ['ssl', 'TLS is not simulated'],
  ['primary_conninfo', 'the server cannot connect to other nodes'],
  ['archive_command', noCommands],
  ['restore_command', noCommands],
  ['include', oneFile],
  ['include_dir', oneFile],
  ['include_if_exists', oneFile],
]);

const logsToNode = "the log goes to the node's output";
const ownFolder = 'the server keeps everything in a temporary folder';
const simulatedIo = 'disk I/O takes simulated time';

const forced: readonly { name: string; value: string; why: string; since?: number }[] = [
  { name: 'data_directory', value: serverFolder, why: ownFolder },
  { name: 'external_pid_file', value: `${serverFolder}/external.pid`, why: ownFolder },
  { name: 'dynamic_shared_memory_type', value: 'mmap', why: ownFolder },
  { name: 'shared_memory_type', value: 'mmap', why: ownFolder },
  { name: 'unix_socket_directories', value: '', why: 'clients connect over TCP' },
  { name: 'logging_collector', value: 'off', why: logsToNode },
  { name: 'log_destination', value: 'stderr', why: logsToNode },
  { name: 'huge_pages', value: 'off', why: 'they depend on this machine' },
  { name: 'jit', value: 'off', why: 'code takes no simulated time' },
  { name: 'wal_sync_method', value: 'fdatasync', why: simulatedIo },
  { name: 'recovery_init_sync_method', value: 'syncfs', why: simulatedIo },
  { name: 'io_method', value: 'sync', why: simulatedIo, since: 18 },
];

/** The settings that short options stand for. */
const optionsWithValue = new Map([
  ['-B', 'shared_buffers'],
  ['-D', 'data_directory'],
  ['-h', 'listen_addresses'],
  ['-k', 'unix_socket_directories'],
  ['-N', 'max_connections'],
  ['-p', 'port'],
  ['-S', 'work_mem'],
]);
const optionsWithoutValue = new Map([
  ['-F', 'fsync=off'],
  ['-i', 'listen_addresses=*'],
  ['-l', 'ssl=on'],
]);

/** The variables that the server itself reads. */
const serverVariables = ['TZ', 'PGPORT', 'PGDATESTYLE', 'PGCLIENTENCODING'];

export const toArguments = (settings: PostgresConfig['settings']): string[] =>
  Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);

export function postgresConfig({ args, env = {}, mounts }: ServerOptions, major: number): PostgresConfig {
  const settings = parseArguments(argumentsAfter(['postgres'], args));
  const configFile = settings.config_file === undefined ? '' : readMounted(mounts, settings.config_file).toString();
  const requested = { ...parseConfigFile(configFile), ...settings };
  for (const [name, why] of refused) {
    if (!/^(off|false|no|0|)$/i.test(requested[name] ?? ''))
      throw unsupported(`The PostgreSQL setting \`${name}\``, why);
  }

  const files: Record<string, string> = {};
  for (const name of ['config_file', 'hba_file', 'ident_file']) {
    const path = requested[name];
    if (path === undefined) continue;
    files[`${name}.conf`] = readMounted(mounts, path).toString();
    settings[name] = `${serverFolder}/${name}.conf`;
  }

  const differences: string[] = [];
  for (const { name, value, why } of forced.filter(({ since = 0 }) => major >= since)) {
    settings[name] = value;
    if ((requested[name] ?? value) !== value)
      differences.push(`The PostgreSQL setting \`${name}\` is ignored, because ${why}.`);
  }

  const variables = Object.entries(env).filter(([name]) => serverVariables.includes(name));
  return { settings, env: { TZ: 'UTC', ...Object.fromEntries(variables) }, files, differences };
}

function parseArguments(args: readonly string[]): Record<string, string> {
  const settings: Record<string, string> = {};
  const rest = [...args];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const option = word.slice(0, 2);
    const takesValue = option === '--' || option === '-c' || optionsWithValue.has(option);
    const value = takesValue ? word.slice(2) || (rest.shift() ?? '') : optionsWithoutValue.get(word);
    const assignment = optionsWithValue.has(option) ? `${optionsWithValue.get(option)}=${value}` : value;
    const [, name, text = ''] = /^\s*([\w.-]+)=(.*)$/s.exec(assignment ?? '') ?? [];
    if (name === undefined)
      throw unsupported(`The PostgreSQL argument \`${word}\``, 'it does not have the form `-c name=value`');
    settings[name.toLowerCase().replaceAll('-', '_')] = text;
  }
  return settings;
}

/** Exact enough to recognize the settings above. The server parses the file itself. */
function parseConfigFile(text: string): Record<string, string> {
  const lines = text.matchAll(/^[ \t]*([\w.]+)[ \t]*=?[ \t]*(?:'([^'\n]*)'|([^\s#]*))/gm);
  return Object.fromEntries(
    [...lines].map(([, name = '', quoted, bare]) => [name.toLowerCase(), quoted ?? bare ?? '']),
  );
}
