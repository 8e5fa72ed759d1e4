/** Learns the secrets that a container or a simulated program is given. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseEnv } from 'node:util';
import type { SystemContainer } from '../../core/model/stack/container.ts';
import { secretsInText } from '../../core/secrets/classify.ts';
import type { Secrets } from '../../core/secrets/secrets.ts';
import { learnVariables } from '../../core/util/secrets.ts';

export type SecretSources = Pick<SystemContainer, 'environment' | 'command' | 'entrypoint' | 'mounts' | 'build'>;

/** `.env`, `.env.local` or `app.env`, which an application may load itself. A template has only placeholders. */
const envFile = /^\.env(\.(?!example|sample|template|dist).+)?$|\.env$/;
const maxFileBytes = 1_000_000;

/** @param folders more folders of the application on this machine */
export function learnContainer(secrets: Secrets, container: SecretSources, folders: readonly string[] = []): void {
  const { environment = {}, command = [], entrypoint = [], mounts = [], build } = container;
  learnVariables(secrets, { ...build?.args, ...environment });
  for (const value of secretsInText([...entrypoint, ...command].join(' '))) secrets.learn(value, 'command');
  const learnFile = (path: string, read: () => string, isSecret = false): void => {
    if (envFile.test(basename(path))) learnVariables(secrets, parseEnv(read()) as Record<string, string>);
    if (isSecret || path.startsWith('/run/secrets/')) secrets.learn(read(), basename(path));
  };
  const learnPath = (source: string | URL, to: string, isSecret?: boolean): void => {
    const path = source instanceof URL ? fileURLToPath(source) : source;
    for (const name of namesIn(path)) learnFile(join(to, name), () => textOf(join(path, name)), isSecret);
  };
  for (const folder of new Set(['.', build?.context ?? '.', ...folders])) learnPath(folder, '/');
  for (const mount of mounts) {
    if ('content' in mount) learnFile(mount.to, () => mount.content, mount.secret);
    else if (!('volume' in mount)) learnPath('from' in mount ? mount.from : mount.copy, mount.to, mount.secret);
  }
}

/** The entries of a folder, or one empty name for anything else. */
function namesIn(path: string): string[] {
  try {
    return readdirSync(path).sort();
  } catch {
    return [''];
  }
}

function textOf(path: string): string {
  try {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= maxFileBytes ? readFileSync(path, 'utf8') : '';
  } catch {
    // A file that only the container may read.
    return '';
  }
}
