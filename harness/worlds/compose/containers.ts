/** Turns the services of a Compose project into containers, one for each replica. */

import { sumBy } from 'es-toolkit';
import { seconds } from '../../core/model/define.ts';
import type {
  HealthCheck,
  Hook,
  ImageBuild,
  RestartPolicy,
  SystemContainer,
} from '../../core/model/stack/container.ts';
import type { ComposeOrigin } from '../../core/model/stack/docker-calls.ts';
import { type RuntimeOptions, runtimeKeys } from '../../core/model/stack/runtime-options.ts';
import type { NodeId } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { normalFolder } from '../docker/storage/mounts.ts';
import { keptAddressesOf } from './fixed-addresses.ts';
import { type MountContext, storageOf, tmpfsOf } from './mounts.ts';
import { noticesOf } from './notices.ts';
import { isUnset, type Project, type Service } from './schema.ts';

/** A service of a Compose project. */
export interface ComposeService {
  /** Its containers: `['api-1', 'api-2']` if it has replicas, otherwise the service's name. */
  readonly nodes: readonly NodeId[];
  /** It runs once and exits, like a migration: another service waits for it with `service_completed_successfully`. */
  readonly isJob: boolean;
  /** The container's side of each TCP port under `ports`. Those under `expose` do not count. */
  readonly publishedPorts: readonly number[];
  /** Those of them that have a fixed port on the host. A run does not use it, but `record` listens there. */
  readonly hostPorts?: readonly { readonly port: number; readonly hostPort: number }[];
  /** The image, or the name that `docker compose build` gives it. */
  readonly image: string;
}

export interface Deployment {
  /** By node name: `db` for a service with one container, `api-1` and `api-2` for replicas. */
  readonly containers: Readonly<Record<string, SystemContainer>>;
  readonly services: Readonly<Record<string, ComposeService>>;
}

export interface DeploymentOptions extends Pick<MountContext, 'variables' | 'maxCopyBytes' | 'refuse'> {
  readonly ports: Readonly<Record<string, readonly number[]>>;
  readonly dataFolders: Readonly<Record<string, string>>;
  readonly resolvedWith: SystemContainer['resolvedWith'];
  readonly origin: Pick<ComposeOrigin, 'project' | 'folder' | 'flags' | 'resources'>;
  /** Before `withPlainMounts`. */
  readonly written: Project;
  /** How to call Docker Compose for this project. */
  invocation(): { readonly command: readonly string[]; readonly folder: string };
}

/** Each published port costs the engine a proxy process. */
const maxPorts = 256;

export function deploymentOf(project: Project, options: DeploymentOptions): Deployment {
  const { refuse } = options;
  const entries = Object.entries(project.services);
  const services = Object.fromEntries(entries.map(([name, service]) => [name, describe(name, service, project)]));
  const serviceOf = new Map(entries.flatMap(([name, service]) => nodeNames(name, service).map((id) => [id, service])));
  const context = { ...options, project, containers: serviceOf };
  refuseAmbiguousNames(project, refuse);
  const addresses = keptAddressesOf(project, refuse);

  const containers = entries.flatMap(([name, service]) =>
    nodeNames(name, service).map((id, index) => {
      if (id !== name && id in project.services)
        refuse(`\`services.${id}\`, which has the name of a replica of ${name}`);
      const ports = [...new Set([...(options.ports[name] ?? []), ...portsOf(service)])];
      if (ports.length > maxPorts) refuse(`\`services.${name}.ports\` with ${ports.length} ports (limit: ${maxPorts})`);
      const containerName = service.container_name ?? `${project.name}-${name}-${index + 1}`;
      const aliases = [name, containerName, service.hostname ?? name, ...aliasesOf(name, project)];
      const notices = noticesOf(name, service, project, addresses);
      const container: SystemContainer = {
        image: imageOf(name, service, project),
        ports,
        aliases: [...new Set(aliases)].filter((alias) => alias !== id),
        dockerDefaults: true,
        origin: {
          ...options.origin,
          service: name,
          replica: index + 1,
          containerName,
          targets: targetsOf(name, options.written),
        },
        ...defined({
          address: addresses.get(name),
          resolvedWith: options.resolvedWith,
          build: buildOf(name, service, project, options),
          runtimeOptions: runtimeOptionsOf(service),
          volumesFrom: volumesFromOf(service, services, options),
          notices: notices.length === 0 ? undefined : notices,
        }),
        ...pullPolicyOf(name, service, project),
        ...processOf(service),
        ...storageOf(id, service, options.dataFolders[name], context),
        ...dependenciesOf(service, services),
        ...(isJob(name, project) ? { once: true } : {}),
        ...(isInternal(service, project) ? { internal: true } : {}),
      };
      return [id, container] as const;
    }),
  );
  return { containers: Object.fromEntries(containers), services };
}

const describe = (name: string, service: Service, project: Project): ComposeService => ({
  nodes: nodeNames(name, service),
  isJob: isJob(name, project),
  publishedPorts: publishedPortsOf(service),
  ...hostPortsOf(service),
  image: imageOf(name, service, project),
});

function targetsOf(name: string, { services }: Project): ComposeOrigin['targets'] {
  const uses = services[name]?.volumes ?? [];
  return Object.fromEntries(uses.flatMap(({ source, target }) => (source ? [[source, normalFolder(target)]] : [])));
}

function isInternal({ networks = {} }: Service, project: Project): boolean {
  const names = Object.keys(networks);
  return names.length > 0 && names.every((name) => project.networks?.[name]?.internal === true);
}

const imageOf = (name: string, { image }: Service, project: Project): string => image ?? `${project.name}-${name}`;

function nodeNames(name: string, { deploy, scale }: Service): string[] {
  const count = deploy?.replicas ?? scale ?? 1;
  return count === 1 ? [name] : Array.from({ length: count }, (_, index) => `${name}-${index + 1}`);
}

const secondsPer = { w: 604_800, d: 86_400, h: 3600, m: 60, s: 1 };
const namedPeriods: Readonly<Record<string, string>> = { daily: 'every_1d', weekly: 'every_1w' };

function pullPolicyOf(name: string, service: Service, project: Project): Pick<SystemContainer, 'pull' | 'pullAfter'> {
  const { pull_policy: policy = '' } = service;
  const image = imageOf(name, service, project);
  const isBuilt = Object.entries(project.services).some(
    ([other, one]) => one.build && imageOf(other, one, project) === image,
  );
  // A published image must not replace the one of the present sources.
  if (isBuilt && policy === 'always') return {};
  if (policy === 'always' || policy === 'never') return { pull: policy };
  const [, period] = /^every_(.+)/.exec(namedPeriods[policy] ?? policy) ?? [];
  if (period === undefined || isBuilt) return {};
  const parts = [...period.matchAll(/(\d+)([wdhms])/g)];
  return {
    pullAfter: sumBy(parts, ([, count, unit]) => seconds(Number(count) * secondsPer[unit as keyof typeof secondsPer])),
  };
}

function processOf(service: Service): Partial<SystemContainer> {
  const limits = service.deploy?.resources?.limits;
  return {
    environment: withValues(service.environment),
    ...defined({
      unsetVariables: withoutValues(service.environment),
      platform: service.platform,
      command: service.command ?? undefined,
      entrypoint: service.entrypoint ?? undefined,
      hostname: service.hostname,
      user: service.user,
      workingFolder: service.working_dir,
      memory: limitOf(limits?.memory ?? service.mem_limit),
      cpus: limitOf(limits?.cpus ?? service.cpus ?? (service.cpu_quota ?? 0) / (service.cpu_period ?? 100_000)),
      pids: limitOf(limits?.pids ?? service.pids_limit),
      healthCheck: service.healthcheck && healthCheckOf(service.healthcheck),
      restart: restartPolicyOf(service),
      postStart: hooksOf(service.post_start),
      preStop: hooksOf(service.pre_stop),
      stopSignal: service.stop_signal,
      stopTimeout: service.stop_grace_period,
      init: service.init,
      tty: service.tty || undefined,
      stdinOpen: service.stdin_open || undefined,
    }),
  };
}

const withValues = (variables: Service['environment'] = {}): Record<string, string> =>
  Object.fromEntries(Object.entries(variables).flatMap(([name, value]) => (value === null ? [] : [[name, value]])));

function withoutValues(variables: Service['environment'] = {}): string[] | undefined {
  const names = Object.keys(variables).filter((name) => variables[name] === null);
  return names.length === 0 ? undefined : names;
}

const hooksOf = (hooks: Service['post_start']): Hook[] | undefined =>
  hooks?.map(({ command, environment, user, working_dir: workingFolder }) => ({
    command,
    environment: withValues(environment),
    ...defined({ user, workingFolder }),
  }));

/** As in Compose, the volumes are those of the service's first container. */
function volumesFromOf(
  { volumes_from }: Service,
  services: Deployment['services'],
  { dataFolders, refuse }: DeploymentOptions,
): SystemContainer['volumesFrom'] {
  return volumes_from?.map((entry) => {
    const [name = '', mode] = entry.split(':');
    const [node = ''] = services[name]?.nodes ?? [];
    if (node === '') refuse(`\`volumes_from: ${name}\`, which has no container`);
    if (Object.hasOwn(dataFolders, name))
      refuse(`\`dataFolders\` for \`${name}\`, whose volumes \`volumes_from\` shares`);
    return { node, writable: mode !== 'ro' };
  });
}

function runtimeOptionsOf(service: Service): RuntimeOptions | undefined {
  const values = { ...service, tmpfs: tmpfsOf(service) };
  const keys = runtimeKeys.filter((key) => !isUnset(values[key]));
  return keys.length === 0 ? undefined : Object.fromEntries(keys.map((key) => [key, values[key]]));
}

/** These keys of `build` do not change what an image does. */
const keysWithoutEffect = /^(cache_from|cache_to|labels|tags|provenance|sbom|x-.*)$/;

function buildOf(name: string, service: Service, project: Project, options: DeploymentOptions): ImageBuild | undefined {
  const {
    context,
    dockerfile,
    dockerfile_inline: inline,
    target,
    args,
    pull: pulls = false,
    ...others
  } = service.build ?? {};
  if (context === undefined) return undefined;
  const otherKeys = Object.keys(others).filter((key) => !keysWithoutEffect.test(key));
  return {
    context,
    args: withValues(args),
    ...defined({ dockerfile, inline, target }),
    compose: { service: name, image: imageOf(name, service, project), ...options.invocation(), otherKeys, pulls },
  };
}

/** 0 and -1 mean no limit. */
const limitOf = (limit: number | undefined): number | undefined =>
  limit !== undefined && limit > 0 ? limit : undefined;

function healthCheckOf(check: NonNullable<Service['healthcheck']>): HealthCheck {
  const [kind, ...words] = check.test ?? [];
  if (check.disable === true || kind === 'NONE') return { command: [], disabled: true };
  return {
    command: kind === 'CMD-SHELL' ? (words[0] ?? '') : words,
    ...defined({
      every: check.interval,
      within: check.timeout,
      retries: check.retries,
      startPeriod: check.start_period,
      startInterval: check.start_interval,
    }),
  };
}

/** As in Compose, `deploy.restart_policy` overrides `restart`. */
function restartPolicyOf({ restart = 'no', deploy }: Service): RestartPolicy | undefined {
  const policy = deploy?.restart_policy;
  const [condition, attempts] =
    policy === undefined ? restart.split(':') : [policy.condition ?? 'any', policy.max_attempts];
  if (condition === 'no' || condition === 'none') return undefined;
  if (condition !== 'on-failure') return { on: 'exit' };
  return { on: 'failure', ...defined({ maxAttempts: limitOf(Number(attempts ?? 0)) }) };
}

/** Clients use TCP, so UDP ports are not published. Containers reach each other on any port. */
const publishedPortsOf = ({ ports = [] }: Service): number[] => [
  ...new Set(ports.filter(({ protocol = 'tcp' }) => protocol === 'tcp').map(({ target }) => target)),
];

/** From a range, and for 0, Docker chooses the port. */
function hostPortsOf({ ports = [] }: Service): Pick<ComposeService, 'hostPorts'> {
  const hostPorts = ports
    .filter(({ protocol = 'tcp', published }) => protocol === 'tcp' && Number(published) > 0)
    .map(({ target, published }) => ({ port: target, hostPort: Number(published) }));
  return hostPorts.length === 0 ? {} : { hostPorts };
}

function portsOf(service: Service): number[] {
  const exposed = (service.expose ?? []).flatMap((entry) => {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?(?:\/tcp)?$/i.exec(entry) ?? [];
    return Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => Number(first) + index);
  });
  return [...publishedPortsOf(service), ...exposed];
}

/** A dependency without containers is an optional one whose profile is off, or a service with no replicas. */
function dependenciesOf(service: Service, services: Deployment['services']): Partial<SystemContainer> {
  const dependencies = Object.entries(service.depends_on ?? {}).flatMap(([name, { condition }]) =>
    (services[name]?.nodes ?? []).map((id) => [id, condition] as const),
  );
  const conditions = dependencies
    .filter(([, condition]) => condition !== 'service_completed_successfully')
    .map(([id, condition]) => [id, condition === 'service_healthy' ? 'healthy' : 'started'] as const);
  return { after: dependencies.map(([id]) => id), conditions: Object.fromEntries(conditions) };
}

const isJob = (name: string, { services }: Project): boolean =>
  Object.values(services).some((other) => other.depends_on?.[name]?.condition === 'service_completed_successfully');

/** The service's network aliases, and the names under which other services link to it. */
const aliasesOf = (name: string, { services }: Project): string[] => [
  ...Object.values(services[name]?.networks ?? {}).flatMap((network) => network?.aliases ?? []),
  ...linksOf(services).flatMap(({ service, alias }) => (service === name ? [alias] : [])),
];

const linksOf = (services: Project['services']) =>
  Object.values(services)
    .flatMap(({ links }) => links ?? [])
    .map((link) => link.split(':'))
    .map(([service = '', alias = service]) => ({ service, alias }));

/**
 * A run has one network, on which a name resolves to every container that has it. In Compose, a name is limited to one network
 * or to one link, so it can stand for different services in different places.
 */
function refuseAmbiguousNames({ services }: Project, refuse: (reason: string) => void): void {
  const uses = [
    ...Object.entries(services).flatMap(([service, { networks }]) =>
      Object.entries(networks ?? {}).flatMap(([scope, network]) =>
        [service, ...(network?.aliases ?? [])].map((alias) => ({ alias, service, scope })),
      ),
    ),
    ...linksOf(services).map((link, index) => ({ ...link, scope: `link ${index}` })),
  ];
  for (const alias of new Set(uses.map((use) => use.alias))) {
    const ofAlias = uses.filter((use) => use.alias === alias);
    const holders = new Set(ofAlias.map(({ service }) => service));
    const holdersIn = (scope: string) =>
      new Set(ofAlias.filter((use) => use.scope === scope).map((use) => use.service));
    if (ofAlias.some(({ scope }) => holdersIn(scope).size < holders.size)) {
      refuse(
        `the name \`${alias}\` in \`links\` or \`aliases\`, which stands for ${[...holders].join(' or ')} in different places`,
      );
    }
  }
}
