/** Adapts a user's files as a run would, without starting a container. */
import { configure } from '#harness/configuration/configure';
import type { ConfigRequest } from '#harness/configuration/files';
import type { Configuration } from '#harness/core/model/configuration';
import type { Target } from '../../catalogue/flaws.ts';
import { folderWith } from './run-configuration.ts';

/** The first file is the one that the user names. */
export function configured(target: Target, files: Readonly<Record<string, string>>, set: ConfigRequest['set'] = {}) {
  const request = { target: target.name, configuration: target.configuration as Configuration, set };
  const result = configure(target, { ...request, files: Object.keys(files).slice(0, 1), folder: folderWith(files) });
  const textsAt = (node: string): string[] =>
    (result.target.system?.container(node, [], {}).mounts ?? []).map((mount) =>
      'content' in mount ? mount.content : '',
    );
  return { ...result, textsAt };
}
