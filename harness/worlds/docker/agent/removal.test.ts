import { expect, test } from 'vitest';
import { type EngineCall, removeRun } from './removal.ts';

test("a container that inherits a run's label from its image is not removed", async () => {
  const Labels = { 'pitchpole.run': 'r' };
  let containers = ['plain', 'committed'].map((Id) => ({ Id, ImageID: Id, Labels }));
  const call: EngineCall = async (method, path) => {
    if (method === 'DELETE') containers = containers.filter(({ Id }) => !path.includes(Id));
    if (path === '/images/committed/json') return { status: 200, body: { Config: { Labels } } };
    return { status: 200, body: path.startsWith('/containers/json') ? containers : [] };
  };
  expect(await removeRun(call, 'pitchpole.run=r')).toBe(1);
  expect(containers.map(({ Id }) => Id)).toEqual(['committed']);
});

test.each([
  ['20.10.24+dfsg1', 1],
  ['28.5.0', 3],
])('Docker %s removes %i of three containers at a time', async (Version, expected) => {
  let containers = ['a', 'b', 'c'].map((Id) => ({ Id, ImageID: 'image', Labels: { 'pitchpole.run': 'r' } }));
  let [open, most] = [0, 0];
  const call: EngineCall = async (method, path) => {
    if (method === 'DELETE') {
      most = Math.max(most, ++open);
      await Promise.resolve();
      open--;
      containers = containers.filter(({ Id }) => !path.startsWith(`/containers/${Id}`));
    }
    if (path === '/version') return { status: 200, body: { Version } };
    return { status: 200, body: path.startsWith('/containers/json') ? containers : [] };
  };
  expect([await removeRun(call, 'pitchpole.run=r'), most]).toEqual([3, expected]);
});
