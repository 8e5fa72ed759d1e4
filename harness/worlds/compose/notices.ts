/** Says what a run replaces in a Compose service, to keep it away from the user's data and from other runs. */
import { fixedAddressesOf } from './fixed-addresses.ts';
import { isUnset, type Project, type Service } from './schema.ts';

/** @param kept the fixed addresses that the services keep */
export function noticesOf(
  name: string,
  service: Service,
  project: Project,
  kept: ReadonlyMap<string, string>,
): string[] {
  const volumes = (service.volumes ?? []).flatMap(({ type, source = '' }) => {
    const { external, driver = 'local', driver_opts } = (type === 'volume' && project.volumes?.[source]) || {};
    const keys = keysSetIn({ external, driver: driver !== 'local', driver_opts });
    return keys === '' ? [] : [`The volume \`${source}\` (${keys}) is replaced by a new, empty one in each run.`];
  });
  const networks = Object.keys(service.networks ?? {}).flatMap((network) => {
    const { external, driver_opts, enable_ipv6, ipam } = project.networks?.[network] ?? {};
    const keys = keysSetIn({ external, driver_opts, enable_ipv6, 'ipam.config': kept.size === 0 && ipam?.config });
    return keys === '' ? [] : [`The network \`${network}\` (${keys}) is replaced by the run's own IPv4 network.`];
  });
  const addresses = fixedAddressesOf(service)
    .filter(({ address }) => address !== kept.get(name))
    .map(
      ({ key, address }) => `\`${name}\` does not get ${address} (\`${key}\`), so other services must use its name.`,
    );
  const swap = keysSetIn({ memswap_limit: service.memswap_limit, mem_swappiness: service.mem_swappiness });
  return [...volumes, ...networks, ...addresses, ...(swap === '' ? [] : [`\`${name}\` (${swap}) runs without swap.`])];
}

const keysSetIn = (values: Readonly<Record<string, unknown>>): string =>
  Object.entries(values)
    .flatMap(([key, value]) => (isUnset(value) ? [] : [`\`${key}\``]))
    .join(', ');
