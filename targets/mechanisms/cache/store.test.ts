import { expect, test } from 'vitest';
import { fakeEnvironment } from '../parts/environment.fixture.ts';
import { settingsOf } from './settings.ts';
import { createStore } from './store.ts';

function start(files?: Map<string, Uint8Array>) {
  const { environment, sync, wait, sent, files: kept } = fakeEnvironment({ ...(files && { files }) });
  const store = createStore(environment, settingsOf({}));
  store.start();
  sync();
  return {
    files: kept,
    save(id: number, value: string) {
      store.onMessage('f1', { type: 'save', id, key: 'k', value });
      sync();
    },
    load() {
      store.onMessage('f1', { type: 'load', id: 0, key: 'k' });
      wait(100);
      return sent.at(-1)?.message;
    },
  };
}

test('after a restart, a recovered value is served only once it is synced', () => {
  const before = start();
  before.save(1, 'value');
  const { environment, sync, wait, sent } = fakeEnvironment({ files: before.files });
  const store = createStore(environment, settingsOf({}));
  store.start();
  store.onMessage('f1', { type: 'load', id: 0, key: 'k' });
  wait(100);
  expect(sent).toEqual([]);
  sync();
  wait(100);
  expect(sent.at(-1)?.message).toMatchObject({ answer: { value: 'value' } });
});

test('a duplicate of an old write does not overwrite a newer one after a restart', () => {
  const before = start();
  before.save(1, 'old');
  before.save(2, 'new');
  const after = start(before.files);
  after.save(1, 'old');
  expect(after.load()).toMatchObject({ answer: { value: 'new' } });
  after.save(3, 'newer');
  expect(after.load()).toMatchObject({ answer: { value: 'newer' } });
});
