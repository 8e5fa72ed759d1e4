/** Runs the services of a Compose project as the nodes and helpers of a system. */

import { basename, dirname } from 'node:path';
import type { System, SystemContainer } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { recordVariables } from '../../core/util/secrets.ts';
import { hostPath } from '../docker/storage/mounts.ts';
import { type ComposeService, type Deployment, deploymentOf } from './containers.ts';
import { withPlainMounts } from './mounts.ts';
import { findCompose } from './resolve/docker-compose.ts';
import { resolveProject } from './resolve/index.ts';
import { entriesOf } from './resolve/request.ts';
import { type Project, projectSchema, unsupportedKeys } from './schema.ts';
import { variableUses } from './variable-uses.ts';

type Path = string | URL;

export interface ComposeOptions {
  /** The profiles to enable, like `--profile`. Default: those in `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[];
  /** Files with variables for interpolation, like `--env-file`. Default: `.env` beside the first Compose file. */
  readonly envFiles?: readonly Path[];
  /** Whether a single file with a default name brings the override file beside it. Default: true. */
  readonly overrideFile?: boolean;
  /** Ports for clients, by service, if the file does not publish them or lists another port first: `{ api: [8080] }`. */
  readonly ports?: Readonly<Record<string, readonly number[]>>;
  /** The target of `wipe`, `power` and disk faults, by service, if it is not the obvious volume: `{ db: '/var/lib/db' }`. */
  readonly dataFolders?: Readonly<Record<string, string>>;
  /** The size limit for the copy that each run makes of a writable bind mount, in bytes. Default: 1 GiB. */
  readonly maxCopyBytes?: number;
}

export interface ComposeSystem extends Required<Pick<System, 'container' | 'helpers'>> {
  /** The names of the services that have at least one container. */
  services(): readonly string[];
  /** The nodes of a service: `['api-1', 'api-2']` if it has replicas, otherwise the name itself. */
  replicas(service: string): readonly NodeId[];
  /** The nodes, published ports and image of each service that has at least one container, by service name. */
  describe(): Readonly<Record<string, ComposeService>>;
}

const optionNames: readonly string[] = ['profiles', 'envFiles', 'overrideFile', 'ports', 'dataFolders', 'maxCopyBytes'];

/**
 * Reads a Compose project as `docker compose up` would, when it is first needed. Spread the result into `defineService`: the
 * services in `nodes` receive faults, and all others run as helpers. A key that pitchpole cannot honour is refused by name.
 *
 * @param files one file, or several that are merged in order. A string is relative to the working directory.
 * @example
 * defineService({
 *   name: 'shop',
 *   nodes: ['api', 'db'],
 *   clientNodes: ['api'],
 *   ...composeFile(new URL('./compose.yaml', import.meta.url)),
 *   clients,
 * });
 */
export function composeFile(files: Path | readonly Path[], options: ComposeOptions = {}): ComposeSystem {
  const unknown = Object.keys(options).find((name) => !optionNames.includes(name));
  if (unknown !== undefined) {
    const message = `\`composeFile\` has no option \`${unknown}\`.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: `Use one of ${optionNames.join(', ')}.` });
  }
  const paths = [files].flat().map(hostPath);
  let cached: Deployment | undefined;
  const deployment = (): Deployment => {
    cached ??= readDeployment(paths, options);
    return cached;
  };
  const replicas = (name: string): readonly NodeId[] => {
    const { containers, services } = deployment();
    if (Object.hasOwn(containers, name)) return [name];
    const nodes = Object.hasOwn(services, name) ? services[name]?.nodes : undefined;
    if (nodes?.length === 0) throw refusal(paths, `sets \`replicas: 0\` for \`${name}\``, 'Remove it from `nodes`.');
    if (nodes !== undefined) return nodes;
    const hint = `Use one of ${Object.keys(services).join(', ')}. A service with \`profiles\` needs the option of that name.`;
    throw refusal(paths, `has no service \`${name}\``, hint);
  };
  const describe = () =>
    Object.fromEntries(Object.entries(deployment().services).filter(([, { nodes }]) => nodes.length > 0));
  return {
    services: () => Object.keys(describe()),
    describe,
    replicas,
    container(node) {
      const nodes = replicas(node);
      const container = deployment().containers[node];
      if (container !== undefined) return container;
      const hint = `Pass the whole result of \`composeFile\` to \`defineService\`, or name the nodes ${nodes.join(', ')}.`;
      throw refusal(paths, `has ${nodes.length} replicas of \`${node}\``, hint);
    },
    helpers: (nodes) =>
      Object.fromEntries(Object.entries(deployment().containers).filter(([id]) => !nodes.includes(id))),
  };
}

function readDeployment(paths: readonly string[], options: ComposeOptions): Deployment {
  const { profiles = [], envFiles = [], overrideFile = true, ports = {}, dataFolders = {}, maxCopyBytes } = options;
  const { project, variables, files, flags } = resolveProject(paths, {
    profiles,
    overrideFile,
    envFiles: envFiles.map(hostPath),
  });
  const unsupported = (reasons: readonly string[]): HarnessError =>
    refusal(
      files,
      `uses what pitchpole cannot honour: ${[...new Set(reasons)].join(', ')}`,
      'Remove or `!reset` these in a second file for the test, and pass both files: repeat `--compose`, or give `composeFile` a list.',
    );
  const parsed = projectSchema.safeParse(project);
  if (!parsed.success) throw unsupported(unsupportedKeys(parsed.error));
  const { services } = parsed.data;
  const unknown = Object.keys({ ...ports, ...dataFolders }).find((name) => !Object.hasOwn(services, name));
  if (unknown !== undefined) {
    const hint = `In \`ports\` and \`dataFolders\`, use one of ${Object.keys(services).join(', ')}.`;
    throw refusal(files, `has no service \`${unknown}\``, hint);
  }
  const reasons: string[] = [];
  const refuse = (reason: string): void => void reasons.push(reason);
  const resolvedWith = processVariables(parsed.data, files, envFiles.map(hostPath));
  const invocation = () => ({
    command: findCompose(process.env)?.concat(flags) ?? [],
    folder: dirname(files[0] ?? ''),
  });
  const resources = [project.volumes, project.networks].flatMap(entriesOf).map(([, { name }]) => String(name));
  const origin = { project: parsed.data.name, folder: dirname(files[0] ?? ''), flags, resources };
  const context = {
    origin,
    written: parsed.data,
    variables,
    ports,
    dataFolders,
    maxCopyBytes,
    resolvedWith,
    invocation,
    refuse,
  };
  const deployment = deploymentOf(withPlainMounts(parsed.data), context);
  if (reasons.length > 0) throw unsupported(reasons);
  return deployment;
}

function processVariables(
  { name, services }: Project,
  files: readonly string[],
  envFiles: readonly string[],
): SystemContainer['resolvedWith'] {
  // A service without `image` is named after the project, and the project after its folder, which differs between checkouts.
  const folder = basename(dirname(files[0] ?? '')).toLowerCase();
  const namesImages = Object.values(services).some(({ image }) => image === undefined);
  const isImplicit = namesImages && name === folder.replace(/[^\w-]/g, '').replace(/^[_-]+/, '');
  const environment = { ...process.env, ...(isImplicit ? { COMPOSE_PROJECT_NAME: name } : {}) };
  const recorded = recordVariables(variableUses(files, envFiles, process.env), environment);
  return Object.keys(recorded).length === 0 ? undefined : recorded;
}

const refusal = (files: readonly string[], problem: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `The Compose file \`${files.join('` with `')}\` ${problem}.`, hint });
