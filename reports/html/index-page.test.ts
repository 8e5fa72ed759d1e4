import { expect, it } from 'vitest';
import { asOwnTest, fixtureFinding, fixtureSuite, withTests } from '../fixtures.ts';
import { renderIndex } from './render.ts';

const marks = [
  { name: 'a log was cut', runs: 5, wanted: 1 },
  { name: 'a leader fell', runs: 1, wanted: 3 },
  { name: 'a vote was refused', runs: 0, wanted: 1 },
];

it('lists marked code paths, unreached ones first', () => {
  const page = renderIndex({ ...fixtureSuite(), coverage: [{ target: 'raft', marks }] });
  const section = page.slice(page.indexOf('Which code paths of raft were reached?'));
  const rows = [...section.matchAll(/<dt>(.*?)<\/dt><dd>(.*?)<\/dd>/g)]
    .slice(0, 3)
    .map(([, name, seen]) => [name, seen]);
  expect(rows).toEqual([
    ['a vote was refused', 'never'],
    ['a leader fell', '1 run (expected: 3)'],
    ['a log was cut', '5 runs'],
  ]);
});

it('omits coverage if there are no marks', () => {
  expect(renderIndex(fixtureSuite())).not.toContain('code paths of');
});

it("omits variants that were not run, and names none for a user's program", () => {
  const finding = fixtureFinding({ ends: 'violation' });
  const { tests } = withTests(finding, () => ({ buggy: { tried: 0 } }));
  expect(renderIndex(fixtureSuite([finding]))).toContain(
    'stale-read: buggy variant failed in run 3; fixed variant failed on 1 seed',
  );
  expect(renderIndex(fixtureSuite([{ ...finding, tests }]))).toContain('stale-read: fixed variant failed on 1 seed');
  expect(renderIndex(fixtureSuite([asOwnTest(finding)]))).toContain('stale-read: failed on 1');
});

it('counts the code paths that were never reached', () => {
  const page = renderIndex({ ...fixtureSuite(), coverage: [{ target: 'raft', marks }] });
  expect(page).toContain('<dt>code paths never reached</dt><dd>1 of 3</dd>');
});
