import { expect, test } from 'vitest';
import { regressions } from './bugs.ts';
import { type Attempt, hunt } from './hunt.ts';

const bug = { trials: 100, isSymptom: (anomaly: string) => anomaly === 'lost-write' };

async function huntWith(...attempts: readonly (readonly [trials: number, ...anomalies: string[]])[]) {
  const seeds: number[] = [];
  const result = await hunt(bug, 1, async (seed): Promise<Attempt> => {
    const [trials = 0, ...anomalies] = attempts[seeds.push(seed) - 1] ?? [];
    return { trials, anomalies, log: '' };
  });
  return { ...result, seeds };
}

test('the search goes on with the next seed after its time, and after another failure', async () => {
  const result = await huntWith([40], [5, 'unavailable'], [7, 'lost-write']);
  expect(result).toMatchObject({ outcome: 'found', trials: 52, seeds: [1, 41, 46] });
});

test('a bug is lost if its trials show only other failures', async () => {
  const result = await huntWith([60, 'unavailable'], [60], [1, 'lost-write']);
  expect(result).toMatchObject({ outcome: 'LOST', trials: 120, anomalies: ['unavailable'] });
});

test('a case that does not run is not found', async () => {
  expect(await huntWith([0])).toMatchObject({ outcome: 'NOT RUN' });
});

test('no bug of the list takes any failure for its own', () => {
  expect(regressions.filter(({ isSymptom }) => isSymptom('other'))).toEqual([]);
});

test('`etcd-03` accepts its own crash, and no other', () => {
  const torn = regressions.find(({ name }) => name === 'etcd-03');
  expect(['node-crashed', 'crash/11d5611b', 'crash/8388f0bd'].filter((one) => torn?.isSymptom(one))).toEqual([
    'crash/8388f0bd',
  ]);
});
