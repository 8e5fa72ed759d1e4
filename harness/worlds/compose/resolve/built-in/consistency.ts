/** Reports the contradictions and undefined references for which Compose rejects a project. */
import { entriesOf, isMapping, type Mapping } from '../request.ts';
import { type Context, report } from './problems.ts';

const get = (value: unknown, path: string): unknown =>
  path.split('.').reduce((parent, key) => (isMapping(parent) ? parent[key] : undefined), value);
const list = <T = Mapping>(value: unknown, path: string) => (get(value, path) ?? []) as T[];

/** The top-level section and key of each network, volume, secret and config that a service uses. */
export function referencesOf(service: Mapping): [string, string][] {
  const sources = (section: string, mounts: Mapping[]) =>
    mounts.map(({ source }): [string, string] => [section, String(source)]);
  return [
    ...entriesOf(service.networks).map(([name]): [string, string] => ['networks', name]),
    ...sources(
      'volumes',
      list(service, 'volumes').filter(({ type, source }) => type === 'volume' && source),
    ),
    ...sources('secrets', [...list(service, 'secrets'), ...list(service, 'build.secrets')]),
    ...sources('configs', list(service, 'configs')),
  ];
}

/** Settings that can also be given under `deploy.resources`, and must then have the same value. */
const RESOURCES = {
  cpus: 'limits.cpus',
  mem_limit: 'limits.memory',
  pids_limit: 'limits.pids',
  mem_reservation: 'reservations.memory',
};

/** @param services the services of `model` whose profiles are enabled */
export function checkProject(model: Mapping, services: Mapping, at: Context): void {
  if (model.services === undefined || entriesOf(model.services).length === 0) report(at, 'has no services');
  for (const [name, service] of entriesOf(services)) {
    for (const reason of problemsOf(name, service, model, services))
      report({ ...at, path: `services.${name}` }, reason);
  }
  for (const section of ['secrets', 'configs', 'volumes']) {
    for (const [name, resource] of entriesOf(model[section])) {
      const here = { ...at, path: `${section}.${name}` };
      const sources = ['file', 'environment', 'content'].filter((key) => key in resource).length;
      if (section !== 'volumes' && (sources > 1 || (sources === 0 && !resource.external)))
        report(here, 'needs exactly one source');
      if (
        section === 'volumes' &&
        resource.external &&
        Object.keys(resource).some((key) => !/^(name|external)$/.test(key))
      ) {
        report(here, 'is external, so it can only have a `name`');
      }
    }
  }
}

function* problemsOf(name: string, service: Mapping, model: Mapping, services: Mapping): Generator<string> {
  if (!service.image && !service.build && !service.provider) yield 'has neither `image` nor `build`';
  if (service.network_mode && entriesOf(service.networks).length > 0) yield 'has both `network_mode` and `networks`';
  for (const [section, key] of referencesOf(service)) {
    if (!Object.hasOwn(model[section] ?? {}, key)) yield `uses \`${key}\`, which is not declared under \`${section}\``;
  }
  const reachable = new Set([name]);
  for (const current of reachable) {
    const dependencies = entriesOf((services[current] as Mapping | undefined)?.depends_on);
    if (dependencies.some(([other]) => other === name)) yield 'depends on itself';
    for (const [other] of dependencies) reachable.add(other);
  }
  for (const [other, { required }] of entriesOf(service.depends_on)) {
    const candidates = required === false ? (model.services as Mapping) : services;
    if (!Object.hasOwn(candidates, other)) yield `depends on \`${other}\`, which is not defined or not enabled`;
  }
  const [test = 'NONE'] = list<string>(service, 'healthcheck.test');
  if (!['CMD', 'CMD-SHELL', 'NONE'].includes(test))
    yield 'has a `healthcheck.test` that does not start with CMD, CMD-SHELL or NONE';
  const replicas = get(service, 'deploy.replicas') ?? service.scale ?? 1n;
  if (replicas !== (service.scale ?? replicas)) yield 'has different values for `scale` and `deploy.replicas`';
  if (Number(replicas) < 0) yield 'has a negative number of replicas';
  if (Number(replicas) > 1 && service.container_name)
    yield 'has several replicas, so it cannot have a `container_name`';
  for (const [key, path] of Object.entries(RESOURCES)) {
    const [group = '', setting = ''] = path.split('.');
    const limits = get(service, `deploy.resources.${group}`);
    if (service[key] && limits && service[key] !== get(limits, setting))
      yield `has different values for \`${key}\` and \`deploy.resources.${path}\``;
  }
  const targets = [
    ...list<string>(service, 'tmpfs').map((line) => line.split(':')[0]),
    ...list(service, 'volumes').map(({ target }) => target),
  ];
  for (const target of targets.filter((target, index) => targets.indexOf(target) < index))
    yield `mounts \`${target}\` twice`;
}
