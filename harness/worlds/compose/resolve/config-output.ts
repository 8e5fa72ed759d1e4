/** Parses the output of `docker compose config --format json`. Older versions' output is converted to the current shape. */
import { entriesOf, isMapping, type Mapping } from './request.ts';

export function parseConfig(output: string): Mapping {
  const quoteIfUnsafe = (token: string) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token;
  // Compose doubles every `$` in the finished text, in keys and paths too.
  const json = output.replaceAll('$$', '$').replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/g, quoteIfUnsafe);
  const project = Object.fromEntries(Object.entries(JSON.parse(json)).filter(([key]) => !key.startsWith('x-')));
  for (const [, service] of entriesOf(project.services)) modernize(service);
  return project;
}

function modernize(service: Mapping): void {
  const list = (key: string) => (service[key] ?? []) as Mapping[];
  for (const port of list('ports')) {
    port.mode ??= 'ingress';
    port.protocol ??= 'tcp';
  }
  for (const { bind } of list('volumes')) {
    if (isMapping(bind) && bind.create_host_path === true) delete bind.create_host_path;
  }
  for (const secret of list('secrets')) secret.target ??= `/run/secrets/${secret.source}`;
  for (const mount of [...list('secrets'), ...list('configs')]) {
    if (typeof mount.mode === 'number') mount.mode = `0${mount.mode.toString(8)}`;
  }
  const { extra_hosts: hosts } = service;
  if (hosts !== undefined) {
    const lines = isMapping(hosts) ? Object.entries(hosts).map((pair) => pair.join('=')) : (hosts as string[]);
    service.extra_hosts = lines.map((line) => line.replace(/[:=]/, '=')).sort();
  }
}
