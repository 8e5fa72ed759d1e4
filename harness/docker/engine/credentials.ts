/**
 * What a registry has to be shown before it gives a private image: as `docker login` has kept it, in the file of the `docker`
 * command or with a helper program. The engine has none of it; each pull brings it along.
 */
import { execa } from 'execa';
import { type DockerConfig, dockerConfig } from './endpoint.ts';

/** As the engine takes it. */
export interface Credentials {
  readonly username?: string;
  readonly password?: string;
  readonly identitytoken?: string;
  readonly serveraddress: string;
}

/** The key of Docker's own registry, which is older than its name. */
const hub = 'https://index.docker.io/v1/';

/** The registry of an image: what stands before the first slash, where that can be a host. */
export function registryOf(reference: string): string {
  const [first = '', ...rest] = reference.split('/');
  const isHost = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');
  return !isHost || first === 'docker.io' || first === 'index.docker.io' ? hub : first;
}

/**
 * Undefined where nothing is kept for the registry.
 * @throws where a helper program cannot be run, or fails
 */
export async function credentialsFor(
  reference: string,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<Credentials | undefined> {
  const registry = registryOf(reference);
  const config = dockerConfig(environment);
  // GitLab and others hand them over in a variable, of the same form as the file.
  const given = environment.DOCKER_AUTH_CONFIG;
  const fromVariable = given ? keptIn(JSON.parse(given) as DockerConfig, registry) : undefined;
  if (fromVariable !== undefined) return fromVariable;
  const helper = config.credHelpers?.[registry] ?? config.credsStore;
  return helper ? askHelper(helper, registry, environment) : keptIn(config, registry);
}

function keptIn({ auths = {} }: DockerConfig, registry: string): Credentials | undefined {
  // Older files have whole addresses for keys.
  const key = registry in auths ? registry : Object.keys(auths).find((address) => hostOf(address) === hostOf(registry));
  const kept = key === undefined ? undefined : auths[key];
  if (kept === undefined) return undefined;
  const { auth = '', username, password, identitytoken } = kept;
  const [, name = username, secret = password] = /^([^:]*):(.*)$/s.exec(Buffer.from(auth, 'base64').toString()) ?? [];
  if (identitytoken) return { identitytoken, serveraddress: registry };
  if (!name) return undefined;
  return { username: name, password: secret ?? '', serveraddress: registry };
}

const hostOf = (address: string): string => address.replace(/^https?:\/\//, '').split('/')[0] as string;

async function askHelper(helper: string, registry: string, env: NodeJS.ProcessEnv): Promise<Credentials | undefined> {
  const name = `docker-credential-${helper}`;
  const { failed, stdout, stderr, shortMessage } = await execa(name, ['get'], { input: registry, env, reject: false });
  // It says so on stdout, with a failure's exit code.
  if (/credentials not found/i.test(stdout ?? '')) return undefined;
  if (failed) throw new Error(`${name} gives no credentials for ${registry}: ${stdout || stderr || shortMessage}`);
  const { Username, Secret } = JSON.parse(stdout) as { Username: string; Secret: string };
  return Username === '<token>'
    ? { identitytoken: Secret, serveraddress: registry }
    : { username: Username, password: Secret, serveraddress: registry };
}
