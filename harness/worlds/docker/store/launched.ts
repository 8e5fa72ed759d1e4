/** Makes the agent's launcher the first process of a container, with the container's own command as its arguments. */
import type Docker from 'dockerode';
import type { AgentLink } from '../agent-link.ts';
import type { Engine } from '../engine/engine.ts';
import { tarball } from '../images/tarball.ts';

const folder = '/pitchpole-launcher';
const launcher = [
  ...[`${folder}/ld-linux-x86-64.so.2`, '--library-path', folder],
  ...[`${folder}/perl`, '-I', folder, `${folder}/launcher.pl`],
];
const oneDay = 86_400e9;
/** A restarted container has a new network namespace, in which no closed connection blocks the server's port. */
const noTimeWait = { 'net.ipv4.tcp_max_tw_buckets': '0' };

export async function withLauncher(
  engine: Engine,
  options: Docker.ContainerCreateOptions,
): Promise<Docker.ContainerCreateOptions> {
  const { Config: image } = await engine.getImage(options.Image as string).inspect();
  // As in the engine, another entry point also discards the image's command.
  const usualCommand = options.Entrypoint?.length ? [] : image.Cmd;
  const entryPoint = [options.Entrypoint ?? image.Entrypoint ?? []].flat().filter((word) => word !== '');
  const command = options.Cmd?.length ? options.Cmd : usualCommand;
  const hasOwnNetwork = !options.HostConfig?.NetworkMode?.startsWith('container:');
  return {
    ...options,
    Entrypoint: launcher,
    Cmd: [...entryPoint, ...(command ?? [])],
    // Perl would warn of a locale that it lacks.
    Env: [...(options.Env ?? []), 'PERL_BADLANG=0'],
    // A volume takes files even if the root file system is read-only.
    Volumes: { ...options.Volumes, [folder]: {} },
    // The engine does not know of the starts, so the health check is run after each of them instead.
    Healthcheck: { ...options.Healthcheck, Interval: oneDay },
    HostConfig: {
      ...options.HostConfig,
      Init: false,
      ...(hasOwnNetwork && { Sysctls: { ...options.HostConfig?.Sysctls, ...noTimeWait } }),
    },
  };
}

export async function installLauncher(container: Docker.Container, agent: AgentLink): Promise<void> {
  const { files = {} } = await agent.ask({ do: 'launcher-files' });
  const packed = Object.entries(files).map(([name, text]) => ({
    name,
    bytes: Buffer.from(text, 'base64'),
    mode: 0o755,
  }));
  await container.putArchive(await tarball(packed), { path: folder });
}
