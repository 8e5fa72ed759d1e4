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
