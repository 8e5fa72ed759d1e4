/**
 * Connects to the Docker engine, defines the labels of pitchpole's resources, and formats the engine's errors.
 *
 * The socket has two paths: the one that this process connects to, and the one on the engine's host, which the fault
 * agent mounts. They differ on Docker Desktop.
 */
import { once } from 'node:events';
import { release } from 'node:os';
import Docker from 'dockerode';
import { HarnessError } from '#harness/core/util/errors';
import { chooseApi } from '../agent/api-version.ts';
import { reason } from '../agent/tool-errors.ts';
import { engineOptions, requireLocalEngine } from './endpoint.ts';

export type Engine = Docker;

/** Holds the run id on every resource that a run creates. All cleanup uses this label. */
export const runLabel = 'pitchpole.run';
/** The process that started the run, as `host:pid:start time`, so that cleanup skips runs in progress. */
export const ownerLabel = 'pitchpole.owner';
/** `agent`, or the id of the container's node. */
export const partLabel = 'pitchpole.part';
/** Marks images; its value is the recipe's name. */
export const imageLabel = 'pitchpole.image';
/** Those by which Docker Compose finds the containers of a project. */
export const composeLabels = {
  project: 'com.docker.compose.project',
  folder: 'com.docker.compose.project.working_dir',
  files: 'com.docker.compose.project.config_files',
  service: 'com.docker.compose.service',
  replica: 'com.docker.compose.container-number',
  oneOff: 'com.docker.compose.oneoff',
  hash: 'com.docker.compose.config-hash',
} as const;

/** @throws HarnessError if the user's Docker context has no endpoint */
export const connectEngine = (): Engine => new Docker(engineOptions(process.env));

/**
 * Returns the engine's name and version, and the version of its API that all later calls use.
 * @throws HarnessError if the engine is unreachable or not local
 */
export async function requireEngine(engine: Engine): Promise<{ name: string; version: string; apiVersion: string }> {
  await requireLocalEngine(engine);
  try {
    const { Version, Components, ...range } = await engine.version();
    const apiVersion = chooseApi(range);
    Object.assign(engine.modem, { version: `v${apiVersion}` });
    const name = Components?.some(({ Name }) => Name.startsWith('Podman')) ? 'Podman' : 'Docker';
    return { name, version: Version, apiVersion };
  } catch (cause) {
    throw new HarnessError({
      code: 'missing',
      message: `Cannot connect to the Docker engine (${reasonOf(cause)}).`,
      hint: 'Start Docker and give this user access to it (`sudo usermod -aG docker $USER`), then run `pitchpole doctor`.',
      cause,
    });
  }
}

/** The socket's path on the engine's host, for containers that mount it. */
export async function engineSocket(engine: Engine, kernel = release()): Promise<string> {
  const defaultPath = '/var/run/docker.sock';
  const { socketPath } = engine.modem as { socketPath?: unknown };
  if (typeof socketPath !== 'string' || socketPath === defaultPath) return defaultPath;
  // Docker Desktop, Colima and similar tools run a VM, in which the socket is always at the default path.
  const { OperatingSystem, KernelVersion } = (await engine.info()) as Readonly<Record<string, unknown>>;
  return OperatingSystem === 'Docker Desktop' || KernelVersion !== kernel ? defaultPath : socketPath;
}

/** A one-line error message without the client library's prefix. For a failed program, its stderr. */
export function reasonOf(error: unknown): string {
  const message = reason(error);
  const code = statusOf(error);
  const text =
    message
      .replace(/^\(HTTP code \d+\) [^-]*- /, '')
      .split('\n')[0]
      ?.trim() ?? '';
  return code === undefined ? text : `Docker returned ${code}: ${text}`;
}

export const statusOf = (error: unknown): number | undefined =>
  typeof error === 'object' && error !== null && 'statusCode' in error && typeof error.statusCode === 'number'
    ? error.statusCode
    : undefined;

/** Awaits a call and ignores "not found" and "removal already in progress" errors. */
export async function ignoreIfGone(removal: Promise<unknown>): Promise<void> {
  try {
    await removal;
  } catch (error) {
    const status = statusOf(error);
    if (status !== 404 && !(status === 409 && /already in progress/.test(String(error)))) throw error;
  }
}

interface ProgressMessage {
  readonly errorDetail?: { readonly message?: string };
  /** Deprecated in API 1.48, in favour of `errorDetail`. */
  readonly error?: string;
  readonly stream?: string;
}

/** Enough of a build step's output to explain its failure. */
const failureLineCount = 20;

/**
 * Reads the engine's progress stream to its end, and reports each step of a build. If it contains an error, reports the last
 * output of the failed step and rejects.
 */
export async function drain(stream: NodeJS.ReadableStream, progress?: (text: string) => void): Promise<void> {
  let failure: string | undefined;
  let output: string[] = [];
  let rest = '';
  stream.on('data', (chunk: Buffer) => {
    const lines = (rest + chunk.toString()).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      if (line.trim() === '') continue;
      const message = JSON.parse(line) as ProgressMessage;
      if (message.errorDetail !== undefined) failure = message.errorDetail.message ?? message.error ?? 'unknown error';
      else failure = message.error ?? failure;
      const text = message.stream?.trim() ?? '';
      if (/^step \d+\/\d+/i.test(text)) {
        progress?.(text);
        output = [];
      } else if (text !== '') output = [...output, ...text.split('\n')].slice(-failureLineCount);
    }
  });
  await once(stream, 'end');
  if (failure === undefined) return;
  for (const text of output) progress?.(text);
  throw new Error(failure);
}
