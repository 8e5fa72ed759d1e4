/** Keeps a client program from reaching anything but the run's containers. The rules end with its network namespace. */
import { inNamespace } from './shells.ts';

export async function confine(pid: number, addresses: readonly string[]): Promise<void> {
  const rules = [
    '*filter',
    '-A OUTPUT -o lo -j ACCEPT',
    ...addresses.map((address) => `-A OUTPUT -d ${address} -j ACCEPT`),
    // The engine's resolver passes the names that it does not know on to the agent, from inside this namespace.
    `-A OUTPUT -d ${addresses[0]?.replace(/\d+$/, '3')} -j ACCEPT`,
    '-A OUTPUT -j DROP',
    'COMMIT',
    '',
  ];
  const { failed, output } = await inNamespace(pid, ['iptables-restore', '-w', '--noflush'], rules.join('\n'));
  if (failed) throw new Error(output);
}
