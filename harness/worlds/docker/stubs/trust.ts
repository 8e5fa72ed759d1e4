/** Makes a container trust the run's certificate authority, in addition to the certificates that its own variables name. */
import { posix } from 'node:path';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { type Engine, statusOf } from '../engine/engine.ts';
import { tarball } from '../images/tarball.ts';

const folder = '/pitchpole-ca';
export const authorityFile = `${folder}/ca.pem`;

/** OpenSSL, Python's `ssl`, httpx and Go read `SSL_CERT_FILE`. */
const variables = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'REQUESTS_CA_BUNDLE', 'CURL_CA_BUNDLE', 'AWS_CA_BUNDLE'];

export interface Trusting {
  readonly container: Docker.Container;
  /** Writes the files. Call it just before the first start, because an earlier container may create the user's certificates. */
  installTrust(): Promise<void>;
}

/**
 * @param authority its certificate. Without one, the container is created as it is.
 * @param warn is told of a variable whose own file cannot be read
 */
export async function createTrusting(
  engine: Engine,
  options: Docker.ContainerCreateOptions,
  authority: string | undefined,
  warn: (text: string) => void,
): Promise<Trusting> {
  if (authority === undefined) return { container: await engine.createContainer(options), async installTrust() {} };
  const { Config } = await engine.getImage(options.Image ?? '').inspect();
  const given = Object.fromEntries([...(Config.Env ?? []), ...(options.Env ?? [])].map((line) => line.split(/=(.*)/s)));
  const own = variables.filter((name) => given[name]);
  const container = await engine.createContainer({
    ...options,
    Env: [
      ...(options.Env ?? []).filter((line) => !variables.some((name) => line.split('=')[0] === name)),
      ...variables.map((name) => `${name}=${own.includes(name) ? `${folder}/${name}.pem` : authorityFile}`),
    ],
    // A volume takes files even if the root file system is read-only.
    Volumes: { ...options.Volumes, [folder]: {} },
  });
  const merged = async (name: string) => {
    const path = posix.resolve('/', options.WorkingDir ?? Config.WorkingDir ?? '', given[name]);
    const certificates = await certificatesIn(container, path);
    if (certificates.length === 0) {
      warn(`${name} names ${path}, which has no certificates before the start, so it now has only the run's authority`);
    }
    return { name: `${name}.pem`, bytes: [...certificates, authority].join('\n') };
  };
  return {
    container,
    async installTrust() {
      const files = [
        { name: posix.basename(authorityFile), bytes: authority },
        ...(await Promise.all(own.map(merged))),
      ];
      await container.putArchive(await tarball(files), { path: folder });
    },
  };
}

async function certificatesIn(container: Docker.Container, path: string): Promise<readonly string[]> {
  try {
    const { headers } = (await container.infoArchive({ path })).resume();
    const { linkTarget } = JSON.parse(Buffer.from(headers['x-docker-container-path-stat'], 'base64').toString());
    const archive = await text(await container.getArchive({ path: linkTarget || path }));
    return archive.match(/-----BEGIN [A-Z ]*CERTIFICATE-----[^-]+-----END [A-Z ]+-----/g) ?? [];
  } catch (error) {
    if (statusOf(error) === 404) return [];
    throw error;
  }
}
