/** A search must repeat, whatever its drivers do, and say so if it does not. */
import { createRequire } from 'node:module';
import { expect, it } from 'vitest';
import { httpClient } from '../../api/index.ts';
import { exitCodeOfSuite } from '../../controller/results/outcome.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import type { HttpOperation } from '../../harness/service/http/client.ts';
import { withLateBinding } from '../../harness/worlds/common/late-binding.ts';
import { client, play, quiet, searching, storeWith, suiteOf } from './store.fixture.ts';

const busy = { ...quiet(200), rate: 30 };

it('a driver that keeps timers from its import and looks at the host gives the same run each time', async () => {
  const driver = await withLateBinding(async () => createRequire(import.meta.url)('./driver.cjs'));
  const handshakes: string[] = [];
  const read = async (call: HttpOperation) => {
    handshakes.push(await driver.handshake());
    return client.read(call);
  };
  const service = storeWith([], { clients: { register: httpClient({ ...client, read }) } });
  const first = await play(service, busy);
  const ofFirst = handshakes.splice(0);
  expect([first.valid, ofFirst[0]]).toEqual(['valid', expect.stringMatching(/^ENOENT-true-\w{8}-1735689/)]);
  expect([(await play(service, busy)).hash, handshakes]).toEqual([first.hash, ofFirst]);
  // Outside a simulation, it still has the real clock.
  expect(await driver.handshake()).not.toMatch(/-1735689/);
});

it.each([
  ['the trial that the report shows', 1, '0x00000001'],
  ['one trial in forty', 40, '0x00000028'],
])('a search repeats %s, and passes as partial if that differs', async (_, seeds, seed) => {
  let executions = 0;
  const setup = async (): Promise<void> => void executions++;
  const read = (call: HttpOperation) => call.get<number>(`/read/${call.key}/${executions}`);
  const service = storeWith([], { clients: { register: httpClient({ ...client, read }) }, setup });
  const suite = await suiteOf(service, 'generated', { ...searching(busy), seeds }).result;
  const { because } = itemAt(itemAt(suite.findings, 0).tests, 0);
  expect(exitCodeOfSuite(suite, { failOn: undefined })).toBe(0);
  expect(because).toMatch(
    new RegExp(`Partial: .*seed ${seed} did not repeat .* first event .* no fault of the service`),
  );
});
