/** Finds Docker Compose and lets it resolve a project. `config` does not need a Docker engine. */

import { resolve } from 'node:path';
import { execaSync } from 'execa';
import { HarnessError } from '#harness/core/util/errors';
import { shellWord } from '#harness/core/util/shell';
import { parseConfig } from './config-output.ts';
import { contentVariables, entriesOf, type Mapping, type Request, type Resolution } from './request.ts';

/** A program and its first arguments, such as `['docker', 'compose']`. */
export type Command = readonly [string, ...string[]];

const TIMEOUT_SECONDS = 60;
const OPTIONS = {
  timeout: TIMEOUT_SECONDS * 1000,
  killSignal: 'SIGKILL',
  maxBuffer: 2 ** 28,
  extendEnv: false,
  reject: false,
} as const;
const NO_REMOTE_FILES = { COMPOSE_EXPERIMENTAL_GIT_REMOTE: 'false', COMPOSE_EXPERIMENTAL_OCI_REMOTE: 'false' };

const probed = new Map<string, boolean>();

/**
 * Versions before 2.20 do not count: they lack `include`, and their output has other defaults.
 *
 * @throws HarnessError `bad-usage` if `PITCHPOLE_COMPOSE` names a program that is not Docker Compose 2.20 or later
 */
export function findCompose(environment: NodeJS.ProcessEnv): Command | undefined {
  const { PITCHPOLE_COMPOSE: program } = environment;
  if (!program || program === 'built-in') {
    const candidates: Command[] = [['docker', 'compose'], ['docker-compose']];
    return candidates.find((command) => isCompose(command, environment));
  }
  const command: Command = [/[/\\]/.test(program) ? resolve(program) : program];
  if (isCompose(command, environment)) return command;
  throw new HarnessError({
    code: 'bad-usage',
    message: `PITCHPOLE_COMPOSE is \`${program}\`, which is not Docker Compose 2.20 or later.`,
    hint: 'Set it to the path of `docker-compose` or to `built-in`, or unset it.',
  });
}

function isCompose([program, ...args]: Command, env: NodeJS.ProcessEnv): boolean {
  const key = JSON.stringify([program, env.PATH, env.HOME, env.DOCKER_CONFIG]);
  if (!probed.has(key)) {
    const { failed, stdout } = execaSync(program, [...args, 'version'], { ...OPTIONS, env });
    // Some distributions build Compose without a version number, so this excludes old versions instead of requiring one.
    probed.set(key, !failed && /^Docker Compose version (?!v?(1|2\.1?\d)\.)/m.test(stdout));
  }
  return probed.get(key) === true;
}

export function resolveWithCompose(command: Command, request: Request): Resolution {
  const project = config(command, request);
  return { project, variables: lookUp(contentVariables(project), command, request) };
}

/** Asks Compose for the values of variables, so that `.env` is read by its rules: a bare name in `environment` is filled in. */
function lookUp(names: readonly string[], command: Command, request: Request): Record<string, string> {
  if (names.length === 0) return {};
  const input = JSON.stringify({
    services: { 'pitchpole-variables': { image: 'none', environment: [...new Set(names)] } },
  });
  const { services } = config(command, { ...request, files: [...request.files, '-'] }, input);
  const values = new Map(entriesOf(services)).get('pitchpole-variables')?.environment;
  return Object.fromEntries(Object.entries(values ?? {}).filter(([, value]) => value !== null));
}

/** The flags that select the project. */
export const projectFlags = ({ files, envFiles, profiles }: Request): string[] => [
  ...files.flatMap((file) => ['--file', file]),
  ...envFiles.flatMap((file) => ['--env-file', file]),
  ...profiles.flatMap((profile) => ['--profile', profile]),
];

function config([program, ...prefix]: Command, request: Request, input = ''): Mapping {
  const { files, folder, environment } = request;
  const args = [...prefix, ...projectFlags(request), 'config'];
  const isOffline = !['', '0', 'false'].includes(environment.PITCHPOLE_OFFLINE ?? '');
  const env = isOffline ? { ...environment, ...NO_REMOTE_FILES } : environment;
  const result = execaSync(program, [...args, '--format', 'json'], {
    ...OPTIONS,
    cwd: folder,
    env,
    input,
  });
  const { exitCode, signal, stdout, stderr = '' } = result;
  const failure = (reason: string, hint = `Check it with \`${[program, ...args].map(shellWord).join(' ')}\`.`) =>
    new HarnessError({
      code: 'bad-usage',
      message: `Docker Compose cannot resolve \`${files[0]}\`: ${reason.replace(/\.$/, '')}.`,
      hint,
    });
  if (result.timedOut) throw failure(`it did not finish within ${TIMEOUT_SECONDS} s`);
  if (result.failed) {
    if (isOffline && /remote resource is disabled/.test(stderr)) {
      throw failure('it uses a remote Compose file, and pitchpole is offline', 'Use a local copy of that file.');
    }
    throw failure(errorIn(stderr) || result.originalMessage || `it ended with ${signal ?? `exit code ${exitCode}`}`);
  }
  try {
    return parseConfig(stdout);
  } catch {
    throw failure('its output is not a project in JSON');
  }
}

/** Compose's error on one line, without its warnings or the stack trace of a panic. */
const errorIn = (stderr: string): string =>
  stderr
    .replace(/^goroutine \d.*/ms, '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !/^(time=.* level=warning|WARN\[)/.test(line))
    .join(' ');
