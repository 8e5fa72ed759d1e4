/**
 * Finds registry credentials where `docker login` stores them: in the Docker config file or a credential helper. The
 * engine stores none, so each pull must send them.
 */
import { execa } from 'execa';
import { type DockerConfig, dockerConfig } from './endpoint.ts';

/** In the format of the engine's API. */
export interface Credentials {
  readonly username?: string;
  readonly password?: string;
  readonly identitytoken?: string;
  readonly serveraddress: string;
}

/** The legacy key under which Docker Hub credentials are stored. */
const hub = 'https://index.docker.io/v1/';

/** The registry of an image: the part before the first slash if that looks like a host, otherwise Docker Hub. */
export function registryOf(reference: string): string {
  const [first = '', ...rest] = reference.split('/');
  const isHost = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');
  return !isHost || first === 'docker.io' || first === 'index.docker.io' ? hub : first;
}

/**
 * Returns undefined if no credentials are stored for the image's registry.
 * @throws if a credential helper cannot be run or fails
 */
export async function credentialsFor(
  reference: string,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<Credentials | undefined> {
  const registry = registryOf(reference);
  const config = dockerConfig(environment);
  // GitLab and other CI systems pass credentials in a variable, in the format of the config file.
  const given = environment.DOCKER_AUTH_CONFIG;
  const fromVariable = given ? storedIn(JSON.parse(given) as DockerConfig, registry) : undefined;
  if (fromVariable !== undefined) return fromVariable;
  const helper = config.credHelpers?.[registry] ?? config.credsStore;
  return helper ? runHelper(helper, registry, environment) : storedIn(config, registry);
}

function storedIn({ auths = {} }: DockerConfig, registry: string): Credentials | undefined {
  // Older config files use full URLs as keys.
  const key = registry in auths ? registry : Object.keys(auths).find((address) => hostOf(address) === hostOf(registry));
  const stored = key === undefined ? undefined : auths[key];
  if (stored === undefined) return undefined;
  const { auth = '', username, password, identitytoken } = stored;
  const [, name = username, secret = password] = /^([^:]*):(.*)$/s.exec(Buffer.from(auth, 'base64').toString()) ?? [];
  if (identitytoken) return { identitytoken, serveraddress: registry };
  if (!name) return undefined;
  return { username: name, password: secret ?? '', serveraddress: registry };
}

const hostOf = (address: string): string => address.replace(/^https?:\/\//, '').split('/')[0] as string;

async function runHelper(helper: string, registry: string, env: NodeJS.ProcessEnv): Promise<Credentials | undefined> {
  const name = `docker-credential-${helper}`;
  const { failed, stdout, stderr, shortMessage } = await execa(name, ['get'], { input: registry, env, reject: false });
  // Helpers report this on stdout, with a non-zero exit code.
  if (/credentials not found/i.test(stdout ?? '')) return undefined;
  if (failed) throw new Error(`${name} returned no credentials for ${registry}: ${stdout || stderr || shortMessage}`);
  const { Username, Secret } = JSON.parse(stdout) as { Username: string; Secret: string };
  return Username === '<token>'
    ? { identitytoken: Secret, serveraddress: registry }
    : { username: Username, password: Secret, serveraddress: registry };
}
