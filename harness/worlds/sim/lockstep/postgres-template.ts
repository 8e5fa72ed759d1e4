/** Builds the data folder that every run of one configuration starts from: initdb, the database and the init scripts. */

import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { appendFileSync, closeSync, cpSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa, type Subprocess } from 'execa';
import { defined } from '#harness/core/util/defined';
import { descriptor } from '#harness/core/util/descriptor';
import { HarnessError } from '#harness/core/util/errors';
import { cachedFolder } from '../native/cache.ts';
import { createScratchFolder, giveToServer, serverUser } from '../native/scratch.ts';
import { type PostgresConfig, toArguments } from './postgres-config.ts';
import type { PostgresSetup } from './postgres-setup.ts';
import type { ServerBinary } from './requirements.ts';
import { cannotExecute, serverFolder } from './server-process.ts';

interface Inputs {
  readonly binary: ServerBinary;
  /** The path of `native/setup`'s library. */
  readonly library: string;
  readonly config: PostgresConfig;
  readonly setup: PostgresSetup;
}

/** The image listens on all addresses. The rest makes a start cheaper, and the user's own settings take precedence. */
const defaults = ["listen_addresses = '*'", 'shared_buffers = 16MB'];

/** Small segments are quick to copy and to create. */
const initdbDefaults = ['--no-sync', '--no-instructions', '--wal-segsize=1'];

const toolTimeoutMs = 300_000;

export function postgresTemplate(inputs: Inputs): Promise<string> {
  const { config, setup } = inputs;
  const needsServer = createsDatabase(setup) || setup.scripts.length > 0;
  // The server's settings do not affect initdb.
  const key = [{ ...inputs, config: needsServer ? config : config.env }, defaults, initdbDefaults];
  return cachedFolder('postgres', key, async (draft) => {
    const work = createScratchFolder();
    try {
      const data = await initialize(inputs, work);
      if (needsServer) await runScripts(inputs, data);
      cpSync(data, draft, { recursive: true });
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  });
}

const createsDatabase = ({ database }: PostgresSetup): boolean =>
  !['postgres', 'template0', 'template1'].includes(database);

/** Reads the status line of the PID file, as `pg_ctl --wait` does. */
export function isAcceptingConnections(folder: string): boolean {
  try {
    return /^ready/m.test(readFileSync(join(folder, 'postmaster.pid'), 'utf8'));
  } catch {
    return false;
  }
}

async function initialize(inputs: Inputs, work: string): Promise<string> {
  const { user, password, authMethod, initdbArgs } = inputs.setup;
  const args = ['-D', 'data', '-U', user, ...initdbDefaults, ...initdbArgs];
  if (password !== '') {
    writeServerFile(join(work, 'password'), cheapVerifier(password));
    args.push('--pwfile=password');
  }
  await startTool(inputs, 'initdb', args, work).finished('initdb');
  const data = join(work, 'data');
  appendFileSync(join(data, 'postgresql.conf'), `${defaults.join('\n')}\n`);
  appendFileSync(join(data, 'pg_hba.conf'), `host all all all ${authMethod}\n`);
  return data;
}

/** A SCRAM verifier with 1 iteration instead of 4,096, which the client would compute for every connection. */
function cheapVerifier(password: string): string {
  const salt = Buffer.from('pitchpole-salt-1');
  const salted = pbkdf2Sync(password.normalize('NFKC'), salt, 1, 32, 'sha256');
  const key = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const storedKey = createHash('sha256').update(key('Client Key')).digest('base64');
  return `SCRAM-SHA-256$1:${salt.toString('base64')}$${storedKey}:${key('Server Key').toString('base64')}`;
}

/** Uses a temporary server that listens only on a Unix socket in its own folder, as the image does. */
async function runScripts(inputs: Inputs, data: string): Promise<void> {
  const { config, setup } = inputs;
  for (const [name, content] of Object.entries(config.files)) writeServerFile(join(data, name), content);
  const isolation = {
    listen_addresses: '',
    unix_socket_directories: serverFolder,
    port: '5432',
    autovacuum: 'off',
    fsync: 'off',
  };
  const server = startTool(
    inputs,
    'postgres',
    ['-D', serverFolder, ...toArguments({ ...config.settings, ...isolation })],
    data,
  );
  const psql = (what: string, database: string, sql: string): Promise<void> => {
    const connection = ['-h', serverFolder, '-p', '5432', '-U', setup.user, '-d', database, '--no-password'];
    const args = [...connection, '--no-psqlrc', '-v', 'ON_ERROR_STOP=1', '-f', '-'];
    return startTool(inputs, 'psql', args, data, sql).finished(what);
  };
  try {
    while (server.isRunning() && !isAcceptingConnections(data)) await sleep(10);
    if (!server.isRunning()) return;
    if (createsDatabase(setup))
      await psql('CREATE DATABASE', 'postgres', `CREATE DATABASE "${setup.database.replaceAll('"', '""')}";`);
    for (const { name, sql } of setup.scripts) await psql(`The init script ${name}`, setup.database, sql);
  } finally {
    server.child.kill('SIGINT');
    await server.finished('The server');
  }
}

function writeServerFile(path: string, content: string): void {
  writeFileSync(path, content);
  giveToServer(path);
}

interface Tool {
  readonly child: Pick<Subprocess, 'kill'>;
  isRunning(): boolean;
  /** Rejects with the tool's error message, which starts with `what`. */
  finished(what: string): Promise<void>;
}

function startTool(
  { binary, library, config, setup }: Inputs,
  name: string,
  args: string[],
  cwd: string,
  input = '',
): Tool {
  const path = join(dirname(binary.path), name);
  if (!existsSync(path)) {
    const hint = "Install PostgreSQL's client programs too.";
    throw new HarnessError({
      code: 'missing',
      message: `${path} is needed to prepare the database, but does not exist.`,
      hint,
    });
  }
  const libraryFd = openSync(library, 'r');
  const child = execa(path, args, {
    cwd,
    env: {
      ...config.env,
      LANG: setup.locale,
      PGPASSWORD: setup.password,
      LOCKSTEP_TOOL: name,
      LD_PRELOAD: '/proc/self/fd/3',
    },
    extendEnv: false,
    stdio: ['pipe', 'ignore', 'pipe', descriptor(libraryFd)],
    ...defined({ uid: serverUser, gid: serverUser }),
    buffer: false,
    reject: false,
    timeout: toolTimeoutMs,
    killSignal: 'SIGQUIT',
  });
  closeSync(libraryFd);
  // A tool that fails does not read the rest of its input. Its exit code reports the failure.
  child.stdin.end(input);
  let output = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    output = (output + text).slice(-10_000);
  });
  const { nodeChildProcess } = child;
  return {
    child,
    isRunning: () =>
      child.pid !== undefined && nodeChildProcess.exitCode === null && nodeChildProcess.signalCode === null,
    async finished(what) {
      const { exitCode, signal, cause } = await child;
      if (child.pid === undefined) throw cannotExecute(path, cause as Error);
      if (exitCode === 0) return;
      const reason = output.match(/\b(error|ERROR|FATAL):.*/g)?.at(-1) ?? `it ended with ${exitCode ?? signal}`;
      throw new HarnessError({
        code: 'bad-input',
        message: `${what} failed while PostgreSQL ${binary.version} was being prepared: ${reason.replace(/\s+/g, ' ')}.`,
        hint: 'Check the settings and the init scripts. In the simulator, those cannot use other files, programs or the network (`-w docker` allows that), and locales and extensions must be installed on this machine.',
      });
    },
  };
}
