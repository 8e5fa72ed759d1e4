/** The private network of a run. */
import { randomInt } from 'node:crypto';
import { type Engine, reasonOf } from '../engine/engine.ts';

/** The /24 networks from 198.19.0.0 on. The last ones of the range are left out, because OrbStack has used one for itself. */
const subnetCount = 240;

/**
 * The addresses come from the range that RFC 2544 reserves for benchmarks, so they do not shadow a network of the host. Choosing
 * the subnet also lets nodes keep their addresses across restarts.
 *
 * @param masquerades let the connections that `boundary.ts` allows reach other hosts
 */
export async function createNetwork(
  engine: Engine,
  name: string,
  Labels: Record<string, string>,
  masquerades = false,
): Promise<{ name: string; prefix: string }> {
  const first = randomInt(subnetCount);
  for (let attempt = 0; attempt < subnetCount; attempt++) {
    const prefix = `198.19.${(first + attempt) % subnetCount}`;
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
    }
  }
  throw new Error(`all of pitchpole's ${subnetCount} networks in 198.19.0.0/16 are in use`);
}

/** Matches the errors of Docker and Podman (netavark, CNI) for a subnet that is in use. Exported for its test. */
export const isTaken = (refusal: string): boolean => /overlap|is already (being )?used|is being used by/i.test(refusal);
