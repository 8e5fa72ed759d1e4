import { describe, expect, it } from 'vitest';
import { createRecording, givenOf, seeds } from '../parts/stores.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';

type Page = { offset: number; value: string }[];

const modelOf = (promises: Partial<Promises> = {}) => model(givenOf<Promises>({ survives: 'power-loss', ...promises }));
const designs = ['dense offsets', 'gaps', 'retention', 'trims'] as const;
const kept = 40;

/** @param corrupt changes a last page of three acknowledged records */
function problemsOf(seed: number, design: (typeof designs)[number], corrupt = (page: Page) => page): string[] {
  const run = createRecording(seed);
  const { random } = run;
  const records: Page = [];
  let [start, synced] = [0, 0];
  function store(value: string, isAcknowledged: boolean): number {
    const offset = (records.at(-1)?.offset ?? 0) + (design === 'gaps' ? random.int(1, 3) : 1);
    records.push({ offset, value });
    if (isAcknowledged) synced = records.length;
    return offset;
  }
  for (let step = 0; step < 100; step++) {
    run.attempt('append', `r${step}`, (isAcknowledged) => store(`r${step}`, isAcknowledged));
    if (design === 'retention' || design === 'trims') start = Math.max(0, synced - kept);
    if (design === 'trims') run.hook('trim', records[start]?.offset ?? 0);
    const from = random.int(0, records.length);
    run.done(
      'poll',
      from,
      records
        .slice(start)
        .filter(({ offset }) => offset >= from)
        .slice(0, random.int(0, 5)),
    );
    if (random.chance(0.05)) {
      records.length = synced;
      run.crash('power');
    }
  }
  for (const value of ['a', 'b', 'c']) run.alone('append', value, store(value, true));
  run.alone('poll', records.at(-3)?.offset ?? 0, corrupt(records.slice(-3)));
  // What retention may remove follows from all appends.
  return design === 'retention'
    ? run.problems(modelOf({ retains: kept }), { hasProofs: false })
    : run.problems(modelOf());
}

it('fails its opening example', () => {
  const run = createRecording(1);
  run.alone('append', 'a', 1);
  run.crash('kill');
  run.alone('append', 'b', 2);
  run.alone('poll', 1, [{ offset: 2, value: 'b' }]);
  expect(run.problems(modelOf())).toEqual(['lost-write']);
});

describe.each(designs)('a log with %s', (design) => {
  it('passes', () => {
    for (const seed of seeds) expect(problemsOf(seed, design), `seed ${seed}`).toEqual([]);
  });

  it.each<[string, (page: Page) => Page]>([
    ['lost-write', (page) => page.slice(1)],
    ['nonmonotonic-poll', (page) => page.toReversed()],
    ['phantom-read', (page) => page.map(({ offset }) => ({ offset, value: 'x' }))],
    ['duplicate-write', (page) => [...page, { offset: 1000, value: 'c' }]],
  ])('fails with %s', (anomaly, corrupt) => {
    for (const seed of seeds) expect(problemsOf(seed, design, corrupt), `seed ${seed}`).toContain(anomaly);
  });
});

it.each([
  { lost: 3, flips: 1, promised: 2, problems: ['lost-write'] },
  { lost: 3, flips: 1, promised: 3, problems: [] },
  { lost: 1, flips: 1, promised: 0, problems: ['lost-write'] },
  { lost: 1, flips: 2, promised: 0, problems: [] },
  { lost: 2, flips: 3, promised: 0, problems: ['lost-write'] },
])('holds a lost tail of $lost after $flips flips against $promised', ({ lost, flips, promised, problems }) => {
  const run = createRecording(1);
  for (let offset = 0; offset < lost; offset++) run.alone('append', `r${offset}`, offset);
  for (let flip = 0; flip < flips; flip++) run.crash('bit-flip');
  run.alone('append', 'new', 0);
  run.alone('poll', 0, [{ offset: 0, value: 'new' }]);
  expect(run.problems(modelOf({ detectsDamage: true, lossPerBitFlip: promised }))).toEqual(problems);
});

it('does not let old appends with an unknown outcome explain a loss as retention', () => {
  const run = createRecording(1);
  for (let offset = 0; offset < 100; offset++) run.attempt('append', `r${offset}`, () => offset);
  run.wait(60_000);
  run.alone('append', 'a', 100);
  run.alone('append', 'b', 101);
  run.alone('poll', 100, [{ offset: 101, value: 'b' }]);
  expect(run.problems(modelOf({ retains: 2 }))).toEqual(['lost-write']);
});
