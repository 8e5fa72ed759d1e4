import { expect, test } from 'vitest';
import { type Anomaly, invalid } from '../harness/core/model/verdict.ts';
import { fixtureFinding, fixtureSuite } from './fixtures.ts';
import { renderFinding } from './html/render.ts';
import { sentence } from './text.ts';

/** The page of a failed run that also has this anomaly, at its end. */
function pageWith(anomaly: Omit<Anomaly, 'because' | 'operations'>): string {
  const plain = fixtureFinding({ ends: 'violation' });
  const tests = plain.tests.map((result) => {
    const { shown } = result;
    if (shown?.history === undefined) throw new Error('the fixture has changed');
    const verdict = invalid(
      'other',
      [{ ...anomaly, because: 'It broke.', operations: [2, 4], at: shown.history.endedAt }],
      'It broke.',
    );
    const observations = [{ node: 'n2', at: 0, state: { behind: 2500 }, metrics: {} }];
    return {
      ...result,
      shown: { ...shown, history: { ...shown.history, observations }, verdicts: [...shown.verdicts, verdict] },
    };
  });
  const finding = { ...plain, tests };
  return renderFinding(finding, fixtureSuite([finding]));
}

test('a later kind of anomaly gets its own picture, to which the list of findings links', () => {
  const cycle = [
    { from: 2, to: 4, type: 'rw', because: 'a' },
    { from: 4, to: 2, type: 'rw', because: 'b' },
  ];
  const page = pageWith({ name: 'G2-item', cycle });
  expect(page).toMatch(/href="#(picture-0-G2-item)".*id="\1".*class="lanes".*aria-label="T2 -rw-> T4 -rw-> T2"/s);
});

test('an outage shows the states of the nodes', () => {
  expect(pageWith({ name: 'unavailable' })).toMatch(/The nodes at that time:\n {2}n2.*behind.*2500/);
});

test('a long list keeps its end, or the part in which a shorter one differs', () => {
  const upTo = (length: number): string => JSON.stringify(Array.from({ length }, (_, index) => index + 1));
  expect(sentence(`read ${upTo(30)}`)).toBe('Read [1,2, …, 27,28,29,30] (30 values).');
  expect(sentence(`read ${upTo(30)}, not ${upTo(15)}`)).toContain('[…, 14,15,16,17,18,19, …]');
});
