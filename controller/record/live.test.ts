import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { reservePorts } from '../../harness/applications/record/capture/ports.ts';
import type { Controls } from '../../harness/core/model/driver.ts';
import type { Service } from '../../harness/service/service.ts';
import type { Context } from '../context.ts';
import { recordLive } from './live.ts';

async function listening() {
  const server = createServer((_, response) => response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { server, port: (server.address() as AddressInfo).port };
}

function reserve(hostPort: number | undefined, environment = {}) {
  const service: Service = {
    name: 'shop',
    clientNodes: ['app'],
    container: () => ({ image: 'a', ports: [80], environment }),
  };
  return reservePorts(service, [{ service: 'app', port: 80, hostPort }]);
}

test('a port that is taken is refused', async () => {
  const { port } = await listening();
  await expect(reserve(port)).rejects.toThrow(`Port ${port}, which the Compose file publishes for \`app\`, is in use`);
});

test.each(['localhost', '127.0.0.1', undefined])(
  'a failing command is recorded at the public host %s',
  async (host) => {
    const [application, spare] = [await listening(), await listening()];
    await once(spare.server.close(), 'close');
    const publicUrl = host && `http://${host}:${spare.port}`;
    const ports = await reserve(host === undefined ? undefined : spare.port, { SITE: publicUrl });
    onTestFinished(ports.close);
    const context = { folder: '.', stderr: { write() {} }, signal: new AbortController().signal } as unknown as Context;
    const controls = { connect: () => ({ address: () => `127.0.0.1:${application.port}` }) } as unknown as Controls;
    const command = [process.execPath, '-e', 'fetch(process.env.BASE_URL).then(() => process.exit(3))'];
    expect(await recordLive(context, { controls, drain: undefined }, ports, command)).toMatchObject({
      exchanges: [{ status: 200 }],
      publicUrl,
      failure: expect.stringContaining('exit code 3'),
    });
  },
);
