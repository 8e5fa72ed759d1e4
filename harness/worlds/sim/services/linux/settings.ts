/** Completes the settings of a container with those of its image, by Docker's rules. */
import type { SystemContainer } from '#harness/core/model/stack/container';
import { commandIn, environmentIn } from '#harness/worlds/common/image-defaults';
import { readEntry } from '../../linux/image/layer.ts';
import { Mounted } from '../../linux/image/mounted.ts';
import type { LayerMount, LinuxOptions } from '../../linux/options.ts';
import { refusal } from '../refusal.ts';
import type { ImageConfig } from './root.ts';

const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** @throws HarnessError if there is no command, or no such user */
export function linuxOptionsOf(
  container: SystemContainer,
  image: ImageConfig,
  mounts: readonly LayerMount[],
): LinuxOptions {
  const { hostname, dataFolder } = container;
  const command = commandIn(container, { entrypoint: [image.Entrypoint ?? []].flat(), command: image.Cmd ?? [] });
  if (command.length === 0)
    throw refusal(`The image \`${container.image}\` has no command.`, 'Give the container a `command`.');
  const { home, ...user } = userOf(container.user || image.User || '0', new Mounted(mounts));
  const variables = (image.Env ?? []).map((pair) => pair.split(/=(.*)/s, 2));
  return {
    ...user,
    command,
    environment: { PATH: defaultPath, HOME: home, ...environmentIn(container, Object.fromEntries(variables)) },
    workingFolder: container.workingFolder || image.WorkingDir || '/',
    healthCheck: healthCheckOf(container, image),
    hostname,
    changesHostname: hostname === undefined && container.isRecreatedByCompose === true,
    dataFolder,
    mounts,
  };
}

export function healthCheckOf({ healthCheck }: SystemContainer, image: ImageConfig): readonly string[] | undefined {
  const { command = [], disabled = false } = healthCheck ?? {};
  if (disabled) return undefined;
  if (typeof command === 'string') return ['/bin/sh', '-c', command];
  if (command.length > 0) return command;
  const [kind, ...words] = image.Healthcheck?.Test ?? [];
  if (kind === 'CMD-SHELL') return ['/bin/sh', '-c', ...words];
  return kind === 'CMD' ? words : undefined;
}

/** @param given a name or a number, and perhaps a group after a colon */
function userOf(given: string, files: Mounted): { uid: number; gid: number; home: string } {
  const rowOf = (path: string, wanted: string): readonly string[] => {
    const entry = files.find(files.realPath(path));
    const lines = entry === undefined ? [] : Buffer.from(readEntry(entry)).toString().split('\n');
    const row = lines.map((line) => line.split(':')).find(([name, , id]) => name === wanted || id === wanted);
    if (row !== undefined || /^\d+$/.test(wanted)) return row ?? ['', '', wanted];
    throw refusal(`The container's ${path} has no \`${wanted}\`.`, 'Correct its `user`, or give a number.');
  };
  const [user = '', group] = given.split(':');
  const [, , uid, ownGid = '0', , home = '/'] = rowOf('/etc/passwd', user);
  return { uid: Number(uid), gid: Number(group === undefined ? ownGid : rowOf('/etc/group', group)[2]), home };
}
