/** What containers can reach, against servers of the test's own on the host's side of networks that it has made. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { defineTarget } from '#targets/catalogue/define';
import { createRecorder } from '../../core/history/history.ts';
import type { HistoryHeader } from '../../core/model/types.ts';
import { valid } from '../../core/model/verdict.ts';
import { withBlockedConnections } from '../../run/vacuity/blocked-connections.ts';
import { connectEngine } from './engine/engine.ts';
import { baseImage } from './images/images.ts';
import { createNetwork } from './nodes/network.ts';
import { createDockerWorld } from './world.ts';

/** Calls the address in its argument as it starts, and later the one in the path of each request. */
const program = `const reach = (address) =>
  fetch('http://' + address, { signal: AbortSignal.timeout(2000) }).then(() => 'reached', () => 'blocked');
reach(process.argv[1]);
require('node:http').createServer(async ({ url }, response) => response.end(url === '/' ? '' : await reach(url.slice(1)))).listen(80)`;

async function serveAt(host: string) {
  const server = createServer((_, response) => response.end()).listen(0, host);
  onTestFinished(() => void server.close());
  let connections = 0;
  await once(
    server.on('connection', () => connections++),
    'listening',
  );
  const { port } = server.address() as AddressInfo;
  return { address: `${host}:${port}`, port, connections: () => connections };
}

test('a container reaches only the other containers and the allowed addresses, and the rest is named', async () => {
  const engine = connectEngine();
  const other = await createNetwork(engine, `pitchpole-${process.pid}`, {});
  onTestFinished(() => engine.getNetwork(other.name).remove());
  const host = `${other.prefix}.1`;
  const [open, closed] = [await serveAt(host), await serveAt(host)];
  const container = {
    image: await baseImage({ engine }),
    command: ['node', '-e', program, closed.address],
    ports: [80],
  };
  const roles = { n1: 'node', n2: 'node' };
  const target = defineTarget({
    name: 'caller',
    kind: 'system',
    worlds: ['docker'],
    reference: {},
    clients: {},
    patterns: [],
    defaultNodes: 2,
    roles: () => roles,
    system: { container: (node) => ({ ...container, internal: node === 'n2' }) },
  });
  const recorder = createRecorder({ nodes: ['n1', 'n2'], schedule: [] } as unknown as HistoryHeader);
  const allowed = [{ address: host, port: open.port }];
  const world = await createDockerWorld({ target, variant: {}, roles, seed: 1, recorder, messages: false, allowed });
  onTestFinished(() => world.close());
  const { IPAM } = await engine.getNetwork(`pitchpole-${world.runId}`).inspect();
  const gateway = await serveAt(String(IPAM?.Config?.[0]?.Subnet).replace('0/24', '1'));
  const call = async (node: string, address: string): Promise<string> =>
    (await fetch(`http://${world.connection(0, node).address(node)}/${address}`)).text();

  expect([await call('n1', 'n2'), await call('n1', open.address)]).toEqual(['reached', 'reached']);
  const refused = [call('n1', closed.address), call('n1', gateway.address), call('n2', open.address)];
  expect(await Promise.all(refused)).toEqual(['blocked', 'blocked', 'blocked']);
  expect([closed.connections(), gateway.connections()]).toEqual([0, 0]);
  const [, verdict] = withBlockedConnections([valid('other', '')], recorder.soFar());
  for (const text of [`${closed.address} (from n1)`, `${gateway.address} (from n1)`, `${open.address} (from n2)`])
    expect(verdict?.summary).toContain(text);
});
