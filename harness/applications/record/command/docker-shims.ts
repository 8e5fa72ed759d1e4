/** Puts scripts with the names of Docker, Compose and Podman first on a command's `PATH`. Each asks this process what to run instead. */
import { once } from 'node:events';
import { mkdtempSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import type { DockerCall, Redirection } from '#harness/core/model/stack/docker-calls';
import { errorMessage, HarnessError, messageWithHint } from '#harness/core/util/errors';
import { shellWord } from '#harness/core/util/shell';
import { runAtTheEnd } from './at-the-end.ts';

interface Shims {
  /** The temporary folder with the scripts. Only the current user can read it. */
  readonly folder: string;
  /** The environment variables with which the user's command finds the scripts. */
  readonly variables: { readonly PATH: string; readonly BASH_ENV: string };
  close(): Promise<unknown>;
}

const names: readonly DockerCall['name'][] = ['docker', 'docker-compose', 'podman', 'podman-compose'];
/** The path of a socket is limited to about 100 bytes. */
const maxParentBytes = 70;

/**
 * The program that each shim runs. It sends the call to this process and prints the answer, which is a shell script.
 */
const askProgram = `
const [socketPath, name, program, ...words] = process.argv.slice(2);
require('node:http')
  .request({ socketPath, method: 'POST', agent: false }, (answer) => answer.pipe(process.stdout))
  .end(JSON.stringify({ name, program, words, folder: process.cwd(), variables: process.env }));
`;

/** Writes a shim for each of `names` that is installed, and answers the shims' calls with `redirect` until `close`. */
export async function installShims(redirect: (call: DockerCall) => Promise<Redirection>): Promise<Shims> {
  const { PATH = '', BASH_ENV = '' } = process.env;
  const parent = Buffer.byteLength(tmpdir()) > maxParentBytes ? '/tmp' : tmpdir();
  const folder = mkdtempSync(join(parent, 'pitchpole-path-'));
  // If pitchpole gets SIGKILL, the command lives on for a moment. The shims stay meanwhile, so that a `trap 'docker
  // compose down'` does not find the real program.
  const removeFolder = runAtTheEnd('[ -S "$1/socket" ] && command -p sleep 3; command -p rm -rf -- "$1"', folder);
  const [socket, ask] = [join(folder, 'socket'), join(folder, 'ask.cjs')];
  writeFileSync(ask, askProgram);
  for (const name of names) {
    const program = PATH.split(delimiter)
      .map((one) => resolve(one, name))
      .find(isFile);
    if (program === undefined) continue;
    const lines = [
      '#!/bin/sh',
      // Restore the original PATH: the real program may be a wrapper that looks up its own name, and would find the
      // shim.
      `export PATH=${shellWord(PATH)} BASH_ENV=${shellWord(BASH_ENV)}`,
      `script=$(NODE_OPTIONS= ${commandOf([process.execPath, ask, socket, name, program])} "$@" </dev/null) || exit`,
      'eval "$script"',
    ];
    writeFileSync(join(folder, name), `${lines.join('\n')}\n`, { mode: 0o700 });
  }
  const server = createServer(async (request, response) => {
    try {
      const call = (await json(request)) as DockerCall;
      response.end(scriptOf(call, await redirect(call)));
    } catch (error) {
      response.end(`${notice(error instanceof HarnessError ? messageWithHint(error) : errorMessage(error))}; exit 1`);
    }
  });
  // Windows runs no shell scripts.
  if (process.platform !== 'win32') await once(server.listen(socket), 'listening');
  return {
    folder,
    variables: { PATH: `${folder}${delimiter}${PATH}`, BASH_ENV: writeBashEnv(folder, BASH_ENV) },
    close() {
      server.close().closeAllConnections();
      return removeFolder();
    },
  };
}

/**
 * Writes a `BASH_ENV` file that puts the shims first on `PATH` again, and returns its path. The profile of a login
 * shell sets a new `PATH`, and Bash reads this file afterwards.
 *
 * @param own the user's `BASH_ENV`
 */
function writeBashEnv(folder: string, own: string): string {
  const file = join(folder, 'bash-env');
  const lines = [`if [ -f ${shellWord(own)} ]; then . ${shellWord(own)}; fi`, `PATH=${shellWord(folder)}:"$PATH"`];
  writeFileSync(file, `${lines.join('\n')}\n`);
  return file;
}

/** Returns the shell script that a shim runs in place of the call. */
function scriptOf({ program }: DockerCall, redirection: Redirection): string {
  switch (redirection.kind) {
    case 'print':
      return printing(redirection.output);
    case 'skip':
      return notice(`skipped \`${redirection.command}\`, because the run starts and removes a stack of its own.`);
    case 'run': {
      const settings = Object.entries(redirection.variables ?? {}).map(([name, value]) =>
        value === undefined ? `unset ${name}` : `export ${name}=${shellWord(value)}`,
      );
      return [...settings, `exec ${commandOf([program, ...redirection.words])}`].join('\n');
    }
  }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

const commandOf = (words: readonly string[]): string => words.map(shellWord).join(' ');
const printing = (line: string): string => commandOf(['printf', '%s\\n', line]);
const notice = (text: string): string => `${printing(`pitchpole: ${text}`)} >&2`;
