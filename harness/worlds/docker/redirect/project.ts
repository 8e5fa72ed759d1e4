/** Asks Compose which project a call means. */
import { execa } from 'execa';
import type { DockerCall } from '../../../core/model/stack/docker-calls.ts';

/** The output of `docker compose config`. Only the keys that the redirection reads are listed. */
export interface Project {
  readonly name: string;
  readonly services: Readonly<Record<string, Service>>;
}

export interface Service {
  readonly image?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly depends_on?: Readonly<Record<string, unknown>>;
  readonly links?: readonly string[];
  readonly extra_hosts?: readonly string[] | Readonly<Record<string, string>>;
  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>;
  readonly network_mode?: string;
  readonly pid?: string;
  readonly ipc?: string;
  readonly volumes?: readonly VolumeUse[];
  readonly volumes_from?: readonly string[];
}

export interface VolumeUse {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
}

export const composeWords = ({ name }: DockerCall): readonly string[] => (name === 'docker' ? ['compose'] : []);

/**
 * Undefined if Compose cannot resolve it.
 *
 * @param services only these and their dependencies, whatever their profiles
 */
export async function projectOf(
  call: DockerCall,
  flags: readonly string[],
  services: readonly string[] = [],
): Promise<Project | undefined> {
  const words = [...composeWords(call), ...flags, 'config', '--format', 'json', ...services];
  const { failed, stdout } = await execa(call.program, words, {
    cwd: call.folder,
    env: call.variables,
    extendEnv: false,
    stdin: 'ignore',
    reject: false,
  });
  return failed ? undefined : { services: {}, ...JSON.parse(stdout) };
}
