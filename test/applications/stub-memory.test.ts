import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { defineService } from '../../harness/assembly/define-service.ts';
import { type StubFailure, stubNotes } from '../../harness/core/model/stack/stub.ts';
import { createStubServer } from '../../harness/worlds/common/stubs/server.ts';
import { worldOptionsOf } from '../../harness/worlds/common/stubs/testing/stubbed.ts';

const bodySize = 100_000;
const request = `POST / HTTP/1.1\r\nHost: pay\r\nContent-Length: ${bodySize}\r\n\r\n${'x'.repeat(bodySize)}`;

async function usedMemory(): Promise<number> {
  setFlagsFromString('--expose-gc');
  // The first collection only starts to free the buffers.
  for (let round = 0; round < 2; round++) await setImmediate().then(() => runInNewContext('gc()'));
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

test("a stub's memory stops growing in a storm of errors, closed connections and abandoned requests", async () => {
  const container = () => ({ image: 'shop', ports: [80] });
  const options = worldOptionsOf(
    defineService({ name: 'shop', nodes: 1, container, clients: {}, faults: ['none'], stubs: { pay: { as: 'sink' } } }),
  );
  const server = createStubServer({
    ...options,
    laterNemeses: ['dependency'],
    containers: new Map(),
    recordsCalls: true,
    now: () => 1,
    mask: String,
    fail: ({ message }) => expect.fail(message),
  });
  let decide: () => StubFailure;
  const fault = server.inject?.({ matches: () => true, failure: () => decide(), status: 503, capacity: 1 });
  const storm = async (failure: StubFailure, requests: number): Promise<void> => {
    for (let sent = 0; sent < requests; sent++) {
      const [caller, stream] = duplexPair();
      decide = () => {
        void setImmediate().then(() => caller.end());
        return failure;
      };
      server.accept(stream, 'n1', () => stream.destroy());
      caller.resume().write(request);
      await once(stream, 'close');
    }
  };
  await storm('error', 2600);
  expect(options.recorder.soFar().events.at(-1)?.name).toBe(stubNotes.full);
  const before = await usedMemory();
  for (const failure of ['error', 'close', 'hang'] as const) await storm(failure, 150);
  // To keep the requests of any one kind would take three times as much.
  expect((await usedMemory()) - before).toBeLessThan(50 * bodySize);
  expect(await fault?.heal()).toMatchObject({ affected: 3050 });
});
