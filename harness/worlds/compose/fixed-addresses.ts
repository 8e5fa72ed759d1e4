/** Each run has its own subnet, so that several can exist at once. Only a stack that refers to its fixed addresses keeps them. */
import { readFileSync } from 'node:fs';
import { smallFilesAt } from '../docker/storage/mounts.ts';
import type { Project, Service } from './schema.ts';

export const fixedAddressesOf = ({ networks = {} }: Service): { key: string; address: string }[] =>
  Object.values(networks).flatMap((network) =>
    (['ipv4_address', 'ipv6_address'] as const).flatMap((key) =>
      network?.[key] ? [{ key, address: network[key] }] : [],
    ),
  );

/** The address that each service keeps, if any. */
export function keptAddressesOf(project: Project, refuse: (reason: string) => void): ReadonlyMap<string, string> {
  const fixed = Object.entries(project.services).flatMap(([name, service]) =>
    fixedAddressesOf(service).map((one) => ({ name, ...one })),
  );
  if (fixed.length === 0) return new Map();
  const text = settingsOf(project);
  const used = fixed.filter(({ address }) => new RegExp(`(?<![\\d.])${RegExp.escape(address)}(?!\\d)`).test(text));
  const subnet = used[0]?.address.replace(/\d+$/, '');
  // The run's network has 256 addresses, of which the host takes the first.
  const fits = ({ key, address }: (typeof fixed)[number]): boolean =>
    key === 'ipv4_address' && address.replace(/\d+$/, '') === subnet && !/\.(0|1|255)$/.test(address);
  for (const { name, key, address } of used.filter((one) => !fits(one)))
    refuse(
      `the \`${key}\` of \`${name}\` (${address} is in use, but only IPv4 addresses from .2 to .254 of one subnet can be kept)`,
    );
  return new Map(fixed.filter(fits).map(({ name, address }) => [name, address]));
}

/** All that may refer to an address: the file without its networks, and the files that it mounts. */
function settingsOf({ services, configs = {} }: Project): string {
  const written = JSON.stringify([configs, Object.values(services).map(({ networks: _, ...rest }) => rest)]);
  const bound = Object.values(services).flatMap(({ volumes = [] }) => volumes.filter(({ type }) => type === 'bind'));
  const paths = [
    ...bound.flatMap(({ source }) => source ?? []),
    ...Object.values(configs).flatMap(({ file }) => file ?? []),
  ];
  return [written, ...paths.flatMap(smallFilesAt).map((file) => readFileSync(file, 'utf8'))].join('\n');
}
