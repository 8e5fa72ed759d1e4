import { expect, test } from 'vitest';
import { fakeEnvironment } from '../parts/environment.fixture.ts';
import { reference } from './retry.ts';
import { createService } from './service.ts';

/** Starts the dependency and delivers two copies of one call. */
function deliverTwice(files?: Map<string, Uint8Array>) {
  const fixture = fakeEnvironment({ ...(files && { files }) });
  const service = createService(fixture.environment, reference);
  service.start();
  fixture.sync();
  for (const id of [1, 1]) service.onMessage('c1', { type: 'call', id, key: 'k' });
  fixture.wait(50);
  fixture.sync();
  return { files: fixture.files, state: service.inspect() };
}

test('duplicates of a call are performed once, during its sync and after a restart', () => {
  const before = deliverTwice();
  expect(before.state).toMatchObject({ performed: 1 });
  expect(deliverTwice(before.files).state).toMatchObject({ performed: 1 });
});

test('after a kill, a recovered effect is not acknowledged until the journal is durable', () => {
  const { environment, sent, wait } = fakeEnvironment({ files: deliverTwice().files });
  const service = createService(environment, reference);
  service.start();
  service.onMessage('c1', { type: 'call', id: 2, key: 'k' });
  wait(50);
  expect(sent).toEqual([]);
});
