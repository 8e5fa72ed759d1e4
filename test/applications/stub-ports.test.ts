import { duplexPair } from 'node:stream';
import { expect, test } from 'vitest';
import { defineService } from '../../harness/assembly/define-service.ts';
import type { HarnessError } from '../../harness/core/util/errors.ts';
import { createStubServer } from '../../harness/worlds/common/stubs/server.ts';
import { worldOptionsOf } from '../../harness/worlds/common/stubs/testing/stubbed.ts';

test('a request without `Host` reaches the stub that owns the port, and is explained on a shared port', async () => {
  const container = () => ({ image: 'proxy', ports: [80] });
  const stubs = { web: { as: 'backend', replicas: 2, port: 9001 } } as const;
  const options = worldOptionsOf(
    defineService({ name: 'proxy', nodes: 1, container, clients: {}, faults: ['none'], stubs }),
  );
  const ask = (port: number): Promise<string> =>
    new Promise((resolve) => {
      const fail = ({ message }: HarnessError): void => resolve(message);
      const server = createStubServer({
        ...options,
        containers: new Map(),
        recordsCalls: false,
        now: () => 1,
        mask: String,
        fail,
      });
      const [caller, stream] = duplexPair();
      server.accept(stream, 'n1', () => stream.destroy(), port);
      caller.once('data', (reply) => resolve(`${reply}`)).write('GET /health HTTP/1.0\r\n\r\n');
    });
  expect(await ask(9002)).toMatch(/^HTTP\/1.1 200 /);
  expect(await ask(80)).toBe('n1 sent `GET /health` without a `Host` header to port 80, which several stubs share.');
});
