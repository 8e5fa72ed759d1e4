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
