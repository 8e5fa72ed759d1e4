import { expect, test } from 'vitest';
import { runPolls } from './polls.ts';

const timeout = 900_000;

test.each(['rows', 'memory'])('a sound application with its sessions in %s passes', { timeout }, async (SESSIONS) => {
  const { code, out, anomalies } = await runPolls(['--allow-suite-failure'], { SESSIONS, FAILS: '1' });
  expect(anomalies).toEqual([]);
  expect(code, out).toBe(0);
  expect(out).toContain('What it did was tested');
});

test('each bug is found although a restart ends the sessions, and again in a changed suite', { timeout }, async () => {
  const { anomalies } = await runPolls([], { BUG: '1', SESSIONS: 'memory' });
  expect(anomalies.map(({ id }) => id).sort()).toEqual([
    'partial-effect/suite.POST /polls/app',
    'race/suite.POST /polls/:id/seat',
    'race/suite.POST /polls/:id/vote',
  ]);
  const { id, point = '' } = anomalies.find(({ name }) => name === 'two-winners') ?? {};
  const again = await runPolls(['polls/races', '--point', point], { BUG: '1', ROUNDS: '20' });
  expect(again.anomalies).toMatchObject([{ id, point }]);
});

test('a request is tested although a job wrote during its recording', { timeout }, async () => {
  const flags = ['polls/races', '--action', 'POST /polls/:id/vote', '--points', '1'];
  const { anomalies, out } = await runPolls(flags, { BUG: '1', JOBS: '1' });
  expect(anomalies).toMatchObject([{ id: 'race/suite.POST /polls/:id/vote' }]);
  expect(out).toContain('taken for those of a job');
});

test.each([
  ['1', ['race/suite.POST /exports', 'race/suite.POST /redeem/at-limit']],
  ['', []],
])('with BUG=%s, the last of 1,000 prizes and a file have their races', { timeout }, async (BUG, ids) => {
  const flags = ['polls/races', '--action', 'POST /redeem', '--action', 'POST /exports'];
  const { anomalies, out, err } = await runPolls(flags, { BUG, PRIZES: '1' });
  expect(anomalies.map(({ id }) => id).sort(), err).toEqual(ids);
  expect(out).toContain('/with/another-user/at-limit');
});

test('an exit that cuts off two votes is a crash, and no lost update', { timeout }, async () => {
  const { anomalies, err } = await runPolls(['polls/races', '--action', 'POST /polls/:id/vote'], {
    BUG: '',
    EXITS: '1',
  });
  expect([...new Set(anomalies.map(({ name }) => name))], err).toEqual(['node-crashed']);
});

test('an application that exits is a finding, and is started again for the other points', { timeout }, async () => {
  const flags = ['polls/all-or-nothing', '--action', 'POST /polls'];
  const { anomalies, err } = await runPolls(flags, { BUG: '1', EXITS: '1' });
  expect(
    anomalies.map(({ id }) => id),
    err,
  ).toEqual(['partial-effect/suite.POST /polls/app', 'node-crashed/app']);
});
