/**
 * Where the engine is: there, where the `docker` command finds it. `DOCKER_HOST` comes first, then `DOCKER_CONTEXT`, then the
 * context that was chosen with `docker context use`, as rootless Docker, Colima and Docker Desktop do.
 *
 * An engine that answers may still be of no use. Nodes publish their ports on the loopback of the engine's
 * machine, so that has to be this one.
 */
import { createHash } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { existsSync, readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { homedir, hostname, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { HarnessError } from '../../core/util/errors.ts';

type Environment = NodeJS.ProcessEnv;

/** What the `docker` command keeps in its `config.json`, as far as we read it. */
export interface DockerConfig {
  readonly currentContext?: string;
  readonly auths?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly credHelpers?: Readonly<Record<string, string>>;
  readonly credsStore?: string;
}

const configFolder = ({ DOCKER_CONFIG, HOME }: Environment): string =>
  DOCKER_CONFIG || join(HOME || homedir(), '.docker');

export const dockerConfig = (environment: Environment): DockerConfig =>
  (readJson(join(configFolder(environment), 'config.json')) ?? {}) as DockerConfig;

/**
 * What the library has to be told; nothing where it finds the way itself, by `DOCKER_HOST` or to the usual socket.
 * @throws HarnessError where the chosen context is not there, or names no engine
 */
export function engineOptions(environment: Environment): Docker.DockerOptions {
  if (environment.DOCKER_HOST) return {};
  const name = environment.DOCKER_CONTEXT || dockerConfig(environment).currentContext || 'default';
  if (name === 'default') return {};
  const folder = join(configFolder(environment), 'contexts');
  const id = createHash('sha256').update(name).digest('hex');
  const { host, skiptlsverify } = endpointIn(readJson(join(folder, 'meta', id, 'meta.json')));
  if (typeof host !== 'string' || host === '') {
    throw new HarnessError({
      code: 'missing',
      message: `The Docker context \`${name}\` names no engine.`,
      hint: 'Choose another one with `docker context use`, or name the engine in DOCKER_HOST.',
    });
  }
  const [, scheme, rest = ''] = /^(\w+):\/\/(.*)$/.exec(host) ?? [];
  if (scheme === 'unix' || scheme === 'npipe') return { socketPath: rest };
  const url = new URL(host.includes('://') ? host : `tcp://${host}`);
  const keys = Object.fromEntries(
    ['ca', 'cert', 'key'].flatMap((part) => {
      const file = join(folder, 'tls', id, 'docker', `${part}.pem`);
      return existsSync(file) ? [[part, readFileSync(file)]] : [];
    }),
  );
  const isSecure = skiptlsverify === true || Object.keys(keys).length > 0;
  return {
    ...{ host: url.hostname.replace(/^\[|\]$/g, ''), port: url.port, ...keys },
    protocol: scheme === 'ssh' ? 'ssh' : isSecure || scheme === 'https' ? 'https' : 'http',
    ...(skiptlsverify === true ? { agent: new Agent({ ...keys, rejectUnauthorized: false }) } : {}),
  };
}

/** Go reads names of fields in any case, and so has written them in more than one. */
function endpointIn(meta: unknown): Readonly<Record<string, unknown>> {
  const lower = (value: unknown): Record<string, unknown> =>
    Object.fromEntries(Object.entries(value ?? {}).map(([name, inner]) => [name.toLowerCase(), inner]));
  return lower(lower(lower(meta).endpoints).docker);
}

function readJson(file: string): unknown {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
  try {
    return JSON.parse(text);
  } catch (cause) {
    const hint = 'Correct it, or name another folder in DOCKER_CONFIG.';
    throw new HarnessError({ code: 'bad-input', message: `${file} is no JSON.`, hint, cause });
  }
}

/** @throws HarnessError where ports that the engine publishes on its loopback cannot be reached from here */
export async function refuseElsewhere(engine: Docker): Promise<void> {
  const { host } = engine.modem as { host?: string };
  if (host !== undefined && !(await isThisMachine(host))) {
    throw new HarnessError({
      code: 'missing',
      message: `The Docker engine is on another machine (${host}), and nodes are reached by loopback only.`,
      hint: "Run pitchpole on the engine's machine, or choose a local engine (DOCKER_HOST, `docker context use`).",
    });
  }
  if (await isItsContainer(engine, hostname())) {
    throw new HarnessError({
      code: 'missing',
      message:
        'pitchpole runs in a container of this engine, where the loopback that nodes are reached by is another one.',
      hint: 'Start that container with `--network host`.',
    });
  }
}

export async function isThisMachine(host: string): Promise<boolean> {
  const { address } = await lookup(host.replace(/^\[|\]$/g, '')).catch(() => ({ address: '' }));
  const own = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return address.startsWith('127.') || address === '::1' || own.some((one) => one.address === address);
}

/** A container is named by the beginning of its id, unless it shares the machine's network, and then it has no such name. */
export async function isItsContainer(engine: Docker, name: string): Promise<boolean> {
  if (!/^[0-9a-f]{12}$/.test(name)) return false;
  try {
    const { Id, HostConfig } = await engine.getContainer(name).inspect();
    return Id.startsWith(name) && HostConfig.NetworkMode !== 'host';
  } catch {
    return false;
  }
}
