/** The private network of a run. */
import { randomInt } from 'node:crypto';
import { HarnessError } from '#harness/core/util/errors';
import { type Engine, reasonOf } from '../engine/engine.ts';

/** The /24 networks from 198.19.0.0 on. The last ones of the range are left out, because OrbStack has used one for itself. */
const subnetCount = 240;
/** Another run may take the subnet that the engine has just offered. */
const offersToTry = 4;

export interface NetworkOptions {
  /** Let the connections that `boundary.ts` allows reach other hosts. Default: false. */
  readonly masquerades?: boolean | undefined;
  /**
   * Take the addresses from the engine's own pools, as Compose does. Servers rely on those being private: Consul finds its
   * address that way, and MySQL's Group Replication admits no others. Default: false.
   */
  readonly usesPools?: boolean;
  /** An address that the network must have. */
  readonly fixedAddress?: string | undefined;
}

/**
 * By default, the addresses come from the range that RFC 2544 reserves for benchmarks, so they do not shadow a network of the host.
 * Naming the subnet also lets nodes keep their addresses across restarts.
 */
export async function createNetwork(
  engine: Engine,
  name: string,
  Labels: Record<string, string>,
  { masquerades = false, usesPools = false, fixedAddress }: NetworkOptions = {},
): Promise<{ name: string; prefix: string }> {
  const first = randomInt(subnetCount);
  for (let attempt = 0; attempt < subnetCount; attempt++) {
    const prefix =
      fixedAddress?.replace(/\.\d+$/, '') ??
      (usesPools && attempt < offersToTry ? await offeredPrefix(engine, name, Labels) : undefined) ??
      `198.19.${(first + attempt) % subnetCount}`;
    try {
      await engine.createNetwork({
        Name: name,
        Driver: 'bridge',
        Labels,
        CheckDuplicate: true,
        IPAM: { Driver: 'default', Config: [{ Subnet: `${prefix}.0/24` }] },
        Options: {
          'com.docker.network.bridge.enable_ip_masquerade': String(masquerades),
          // Identifies the run in the host's interfaces and firewall rules.
          'com.docker.network.bridge.name': name.replace('pitchpole-', 'pp-'),
        },
      });
      return { name, prefix };
    } catch (error) {
      if (!isTaken(reasonOf(error))) throw error;
      if (fixedAddress !== undefined) throw subnetInUse(fixedAddress);
    }
  }
  throw new Error(`all of pitchpole's ${subnetCount} networks in 198.19.0.0/16 are in use`);
}

const subnetInUse = (address: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: `The stack needs the fixed address ${address}, but another network of the engine has that subnet.`,
    hint: 'If your own stack or another run is up, end it first, as with `docker compose down`. `docker network inspect` shows each subnet.',
  });

/** An engine tells which subnet it would choose only by making a network. Undefined if it has none left, or only small ones. */
async function offeredPrefix(
  engine: Engine,
  name: string,
  Labels: Record<string, string>,
): Promise<string | undefined> {
  const network = await engine
    .createNetwork({ Name: `${name}-offer`, Driver: 'bridge', Labels })
    .catch(() => undefined);
  if (network === undefined) return undefined;
  const { IPAM } = await network.inspect().finally(() => network.remove());
  const [, prefix, length] = /^(\d+\.\d+\.\d+)\.0\/(\d+)$/.exec(IPAM?.Config?.[0]?.Subnet ?? '') ?? [];
  return Number(length) <= 24 ? prefix : undefined;
}

/** Matches the errors of Docker and Podman (netavark, CNI) for a subnet that is in use. Exported for its test. */
export const isTaken = (refusal: string): boolean => /overlap|is already (being )?used|is being used by/i.test(refusal);
