import { expect, test } from 'vitest';
import { runPolls } from './polls.ts';

test('the first point of an unchanged suite finds a lost update, and no file has its secrets', async () => {
  const { code, out, err, anomalies, stored } = await runPolls(['polls/races', '--points', '1'], { BUG: '1' });
  expect(
    anomalies.map(({ id, name }) => [id, name]),
    err,
  ).toEqual([['race/suite.POST /polls/:id/vote', 'lost-update']]);
  expect(code).toBe(1);
  expect(out).toContain('Recorded 42 requests, with 24 writes of 4 shapes.');
  expect(out).toContain('Left out, because it only reads: POST /search');
  expect([...stored.values()].join()).toContain('/vote by ***');
  for (const [name, text] of [...stored, ['output', out + err] as const]) {
    expect(/.{0,80}(Sw0rdfish|t1ck3t)/.exec(text)?.[0], name).toBeUndefined();
  }
});
