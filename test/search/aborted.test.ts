import { createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { httpClient } from '../../api/index.ts';
import { client, quiet, searching, storeWith, suiteOf } from './store.fixture.ts';

test('a trial in which a driver throws has no verdict, and says where the error was thrown', async () => {
  function decodeReply(): void {
    Buffer.alloc(2).readInt32BE(0);
  }
  const write: typeof client.write = (operation) => {
    setTimeout(decodeReply, 1);
    return client.write(operation);
  };
  const target = storeWith([], { clients: { register: httpClient({ ...client, write }) } });
  const { findings } = await suiteOf(target, 'generated', searching(quiet(3000))).result;
  expect(findings[0]?.tests[0]).toMatchObject({
    outcome: 'INCONCLUSIVE',
    because: expect.stringMatching(/outside buffer bounds, at .*decodeReply.*aborted\.test\.ts:\d+/),
  });
});

test('a client that needs what the simulator lacks is refused, also after trials that had a verdict', async () => {
  let executions = 0;
  const write: typeof client.write = async (operation) => {
    if (executions > 1) createRequire(import.meta.url)('node:http2').connect('http://n1');
    return client.write(operation);
  };
  const setup = async (): Promise<void> => void executions++;
  const target = storeWith([], { clients: { register: httpClient({ ...client, write }) }, setup });
  const { result } = suiteOf(target, 'generated', searching({ ...quiet(500), rate: 50 }));
  await expect(result).rejects.toThrow('used HTTP/2, which cannot be simulated');
});
