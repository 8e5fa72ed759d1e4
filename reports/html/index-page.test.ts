import { expect, it } from 'vitest';
import { fixtureFinding, fixtureSuite } from '../fixtures.ts';
import { renderIndex } from './render.ts';

const marks = [
  { name: 'a log was cut', runs: 5, wanted: 1 },
  { name: 'a leader fell', runs: 1, wanted: 3 },
  { name: 'a vote was refused', runs: 0, wanted: 1 },
];

it('the index says which marked places were reached, and first which never were', () => {
  const page = renderIndex({ ...fixtureSuite(), coverage: [{ target: 'raft', marks }] });
  const section = page.slice(page.indexOf('Which code paths of raft were reached?'));
  const told = [...section.matchAll(/<dt>(.*?)<\/dt><dd>(.*?)<\/dd>/g)]
    .slice(0, 3)
    .map(([, name, seen]) => [name, seen]);
  expect(told).toEqual([
    ['a vote was refused', 'never'],
    ['a leader fell', '1 run of 3 wanted'],
    ['a log was cut', '5 runs'],
  ]);
});

it('without marks there is no such section', () => {
  expect(renderIndex(fixtureSuite())).not.toContain('code paths of');
});

it('of variants that were not run nothing is told, and a program of one’s own has none', () => {
  const finding = fixtureFinding({ status: 'regressed' });
  const flaws = finding.flaws.map(({ flawed: _, ...flaw }) => ({ ...flaw, flawedTried: 0 }));
  expect(renderIndex(fixtureSuite([finding]))).toContain('stale-read: failed in run 3; fixed: failed on 1 seed');
  expect(renderIndex(fixtureSuite([{ ...finding, flaws }]))).toContain('stale-read: fixed: failed on 1 seed');
  expect(renderIndex(fixtureSuite([{ ...finding, flaws, world: 'process' }]))).toContain('stale-read: failed on 1');
});

it('says what is new, still failing and resolved since each pattern was run last, and what the night was worth', () => {
  const page = renderIndex(
    { ...fixtureSuite([fixtureFinding({ status: 'regressed' })]), coverage: [{ target: 'raft', marks }] },
    new Map([['consensus/split-brain', 'reproduced']]),
  );
  expect(page).toMatch(/<b>new<\/b>: +<a href="\.\/consensus-split-brain\.html">/);
  expect(page).toContain('<dt>marked places never reached</dt><dd>1 of 3</dd>');
  const told = (now: 'regressed' | 'reproduced' | 'unknown', before: 'regressed' | 'unknown'): string | undefined =>
    /<b>(new|still failing|resolved)<\/b>: /.exec(
      renderIndex(fixtureSuite([fixtureFinding({ status: now })]), new Map([['consensus/split-brain', before]])),
    )?.[1];
  expect(told('regressed', 'regressed')).toBe('still failing');
  expect(told('reproduced', 'regressed')).toBe('resolved');
  expect(told('unknown', 'regressed')).toBeUndefined();
  expect(told('regressed', 'unknown')).toBe('new');
});
