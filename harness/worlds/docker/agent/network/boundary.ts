/**
 * Keeps the containers from opening connections to the host or through it. Filters on the run's bridge divert such packets to the agent,
 * which reports them. The filters are there before any container starts, still drop if the agent is gone, and disappear with the bridge.
 */
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { enginePid } from '../calls/capture.ts';
import { perlProgram } from '../perl.ts';
import type { AgentEvent, BoundaryRequest } from '../protocol.ts';
import { inNamespace } from './shells.ts';

export async function closeBoundary(request: BoundaryRequest, emit: (event: AgentEvent) => void): Promise<void> {
  // Network managers leave an interface alone if its name starts with `veth`.
  const sink = request.bridge.replace('pp-', 'vethpb-');
  const links = `link add blocked type veth peer name ${sink} netns ${enginePid()}\nlink set blocked up\n`;
  await execa('ip', ['-batch', '-'], { input: links });
  const command = ['sh', '-c', `ip link set ${sink} up && tc -batch -`];
  const filtering = inNamespace(enginePid(), command, filtersFor(request, sink));
  const [{ failed, output }] = await Promise.all([filtering, reportBlocked(request, emit)]);
  if (failed) throw new Error(output);
}

const [tcp, udp] = ['match ip protocol 6 0xff', 'match ip protocol 17 0xff'];
/** The flags are the 33rd byte of a packet without IP options. */
const [hasAck, lacksSyn] = ['match u8 0x10 0x10 at 33', 'match u8 0 0x02 at 33'];

/** The input of `tc -batch`. The first filter that matches decides. */
function filtersFor({ bridge, prefix, openings }: BoundaryRequest, sink: string): string {
  const pass = (matches: string): string => `ip u32 ${matches} flowid 1:1`;
  const divert = (matches: string, protocol = 'ip'): string =>
    `${protocol} u32 ${matches} action mirred egress redirect dev ${sink}`;
  const filters = [
    // The answers to the clients, which connect from the host.
    pass(`${tcp} match ip ihl 5 0x0f ${hasAck}`),
    pass(`${tcp} match ip ihl 5 0x0f ${lacksSyn}`),
    ...openings.map(({ from, to, port, onlyUdp }) => {
      const ofPort = port === undefined ? '' : `match ip dport ${port} 0xffff`;
      return pass(`match ip src ${from} match ip dst ${to} ${ofPort} ${onlyUdp ? udp : ''}`);
    }),
    divert(`match ip dst ${prefix}.1`),
    divert(`match ip dst ${prefix}.255`),
    // While calls are recorded, the bridge also shows the packets between the containers.
    pass(`match ip dst ${prefix}.0/24`),
    divert('match u32 0 0'),
    divert('match u32 0 0', 'ipv6'),
  ];
  const lines = filters.map(
    (filter, index) => `filter add dev ${bridge} parent ffff: prio ${index + 1} protocol ${filter}`,
  );
  return [`qdisc add dev ${bridge} ingress`, ...lines, ''].join('\n');
}

/** Resolves when the packets are being read. The program ends with the agent's container. */
function reportBlocked({ prefix }: BoundaryRequest, emit: (event: AgentEvent) => void): Promise<void> {
  const reader = execa('perl', [...perlProgram('blocked'), 'blocked'], { buffer: { stdout: false } });
  return new Promise((resolve, reject) => {
    reader.catch(reject);
    createInterface({ input: reader.stdout }).on('line', (line) => {
      const [from = '', to = '', protocol] = line.split(' ');
      if (line === 'ready') resolve();
      // A broadcast has reached the other containers too.
      else if (!to.startsWith(`${prefix}.255:`)) emit({ blocked: { from, to: protocol === 'udp' ? `${to}/udp` : to } });
    });
  });
}
