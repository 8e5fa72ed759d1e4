/** Writes the Compose files through which `run` and `up` add containers to the run: with its network, volumes and labels. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { ignoreIfGone, partLabel } from '../engine/engine.ts';
import { extraHost } from '../nodes/container-options.ts';
import { createAddresses } from './addresses.ts';
import { mapToCopies, overlapping } from './copies.ts';
import { bindOf, escaped, type Project, type Service, unescaped, type VolumeUse, volumeUseOf } from './project.ts';
import { memberOf, refusal, type Stack } from './stack.ts';

export interface Additions {
  /** A file with the services that the run lacks, and with `oneOff` in any case. */
  fileFor(project: Project, oneOff?: string): Promise<string>;
  remove(): Promise<void>;
}

export function createAdditions(stack: Stack): Additions {
  const { engine } = stack;
  const addresses = createAddresses(stack);
  const labels = { ...stack.labels, [partLabel]: '(command)' };

  async function fileFor(project: Project, oneOff?: string): Promise<string> {
    const services: Record<string, object> = {};
    const volumes: Record<string, object> = {};
    for (const [name, service] of Object.entries(project.services)) {
      if (name !== oneOff && memberOf(stack, name) !== undefined) continue;
      const uses = (service.volumes ?? []).map((use) => asPlainBind(stack, project, use));
      const mounts = await Promise.all(uses.map((use) => mountInRun(stack, use)));
      for (const { declared } of mounts) Object.assign(volumes, declared);
      const address = await (name === oneOff ? addresses.next() : addresses.of(name));
      services[name] = {
        ...service,
        ...identityOf(stack, name, service, project),
        ...referencesOf(stack, service),
        ...(service.network_mode === undefined && networkOf(stack, service, address, await addresses.recorder())),
        labels: { ...service.labels, ...labels },
        volumes: withCopies(
          stack,
          mounts.map(({ use }) => use),
        ),
      };
    }
    const file = join(stack.scratch, `${randomUUID()}.json`);
    const networks = { default: { name: stack.name, external: true } };
    writeFileSync(file, JSON.stringify({ ...project, name: stack.name, services, volumes, networks }));
    return file;
  }
  async function remove(): Promise<void> {
    const label = Object.entries(labels).map((pair) => pair.join('='));
    for (const { Id } of await engine.listContainers({ all: true, filters: { label } }))
      await ignoreIfGone(engine.getContainer(Id).remove({ force: true, v: true }));
  }
  return { fileFor, remove };
}

function identityOf(stack: Stack, name: string, { image }: Service, project: Project): object {
  const member = memberOf(stack, name);
  const common = { container_name: undefined, profiles: undefined };
  if (member === undefined) return { ...common, image: image ?? `${project.name}-${name}` };
  return { ...common, image: member.node.setting.image, build: undefined, pull_policy: 'never', ports: undefined };
}

/** The run's services are not in the file, so they are named by their containers. */
function referencesOf(stack: Stack, service: Service): object {
  /** @param reference such as `service:db`, `container:shop-db-1:ro` or `host` */
  function inRun(reference: string): string {
    const [kind, name, ...mode] = reference.split(':');
    const member =
      kind === 'container' ? stack.members.find(({ origin }) => origin.containerName === name) : memberOf(stack, name);
    if (member !== undefined) return ['container', member.node.container.id, ...mode].join(':');
    if (kind !== 'container') return reference;
    throw refusal(`\`${reference}\` in the Compose file is outside the run.`, 'Refer to a service instead.');
  }
  const isAdded = (name: string | undefined): boolean => memberOf(stack, name) === undefined;
  return {
    depends_on: Object.fromEntries(Object.entries(service.depends_on ?? {}).filter(([name]) => isAdded(name))),
    links: service.links?.filter((link) => isAdded(link.split(':')[0])),
    external_links: undefined,
    network_mode: service.network_mode && inRun(service.network_mode),
    pid: service.pid && inRun(service.pid),
    ipc: service.ipc && inRun(service.ipc),
    volumes_from: service.volumes_from?.map((entry) =>
      entry.startsWith('container:') ? inRun(entry) : inRun(`service:${entry}`).replace(/^service:/, ''),
    ),
  };
}

/** All names of the application lead to `recorder`. */
function networkOf(
  stack: Stack,
  { networks = {}, links = [], extra_hosts = [] }: Service,
  address: string,
  recorder: string,
): object {
  const hosts = stack.members.flatMap(({ node, origin }) => {
    const linked = links
      .map((link) => link.split(':'))
      .flatMap(([service, alias]) => (service === origin.service && alias ? alias : []));
    if (origin.service !== stack.application) return linked.map((name) => `${name}:${node.address}`);
    return [node.id, ...(node.setting.aliases ?? []), ...linked].map((name) => `${name}:${recorder}`);
  });
  // Older versions of Compose print a mapping, or `name:address`.
  const own: readonly string[] = Array.isArray(extra_hosts)
    ? extra_hosts
    : Object.entries(extra_hosts).map((pair) => pair.join('='));
  const aliases = Object.values(networks).flatMap((network) => network?.aliases ?? []);
  return {
    networks: { default: { ipv4_address: address, aliases: [...new Set(aliases)] } },
    extra_hosts: [...new Set([...hosts, ...own.map((entry) => extraHost(entry.replace(/[:=]/, '=')))])],
  };
}

/** Turns a volume with `o: bind` into the bind mount that it stands for, if its folder overlaps a copied path. */
function asPlainBind({ copies, members }: Stack, project: Project, use: VolumeUse): VolumeUse {
  const { source: key = '', target, read_only = false, volume } = use;
  const { o = '', device = '' } = project.volumes?.[key]?.driver_opts ?? {};
  const isInRun = members.some(({ origin }) => Object.hasOwn(origin.targets, key));
  if (isInRun || !o.includes('bind') || !isAbsolute(device)) return use;
  const source = join(device, volume?.subpath ?? '');
  return overlapping(copies, unescaped(source)).length > 0 ? { type: 'bind', source, target, read_only } : use;
}

/** Maps the bind mounts of a container that overlap a copied path. */
function withCopies({ copies }: Stack, uses: readonly VolumeUse[]): VolumeUse[] {
  const targets = uses.map(({ target }) => unescaped(target));
  return uses.flatMap((use) => {
    if (use.type !== 'bind') return use;
    const { source, covers } = mapToCopies(copies, bindOf(use), targets);
    return [{ ...use, source: escaped(source) }, ...covers.map((cover) => volumeUseOf(cover))];
  });
}

/** What a container of the run mounts in place of this source. Any other volume is a new one, and any other path stays. */
async function mountInRun(stack: Stack, use: VolumeUse): Promise<{ use: VolumeUse; declared?: object }> {
  const { type, source, target, read_only = false } = use;
  if (source === undefined) return { use };
  const user = stack.members.find(({ origin }) => Object.hasOwn(origin.targets, source));
  const inspected = await user?.node.container.inspect();
  const mount = inspected?.Mounts.find(({ Destination }) => Destination === user?.origin.targets[source]);
  if (mount === undefined)
    return type === 'volume' ? { use, declared: { [source]: { labels: stack.labels } } } : { use };
  if (mount.Name !== undefined) {
    const kept = type === 'volume' ? use : { target, read_only, volume: { nocopy: true } };
    return { use: { ...kept, type: 'volume', source: mount.Name }, declared: { [mount.Name]: { external: true } } };
  }
  return { use: { type: 'bind', source: escaped(mount.Source), target, read_only } };
}
