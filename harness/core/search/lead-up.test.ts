import { expect, test } from 'vitest';
import { fault, historyOf, note, ok } from '#checkers/lib/history.fixture';
import { milliseconds } from '../model/define.ts';
import type { Fault } from '../model/types.ts';
import { leadUpOf, type PlayedRound } from './lead-up.ts';
import { reproductionOf } from './reproduction.ts';
import type { StepNote } from './round.ts';

/** A round of 100 ms each, with a step at its start. */
const played: PlayedRound[] = Array.from({ length: 12 }, (_, index) => ({
  number: index + 1,
  from: milliseconds(100 * index),
  round: { kind: 'mixed faults', stream: 0, rate: 0, steps: [], ending: 'read' },
}));

const anyStep = { text: 'Now a step.' };

/** A write in round 3 is missed by a read at this time. */
function lossAt(readAt: number, faults: Fault[], firstStep: StepNote = anyStep) {
  const history = historyOf({
    operations: [ok('write', 1, null, 210, 211), ok('read', null, null, readAt, readAt + 1)],
    events: played.map((_, index) => note('?', 'step', index === 2 ? firstStep : anyStep, 100 * index)),
    faults,
  });
  return [history, played, { name: 'lost-write', because: '', operations: [0, 1], at: milliseconds(210) }] as const;
}

const kill = fault('kill', ['n1'], 300, 310);
const hook = (action: string, node: string, at: number) => fault('hook', [node], at, at + 1, { options: { action } });

test('the lead-up runs from the round of the first operation of its evidence to the violation', () => {
  const { rounds, remarks } = leadUpOf(...lossAt(450, [kill]));
  expect(rounds.map(({ number, steps }) => [number, steps.map((step) => step.number)])).toEqual([
    [3, [3]],
    [4, [4]],
    [5, [5]],
  ]);
  expect(remarks).toEqual([]);
});

test('hooks in the background are a step, and one that a step has called is not told again', () => {
  const hooks = [hook('hooks.snapshot', 'n1', 200), hook('snapshot', 'n2', 220), hook('snapshot', 'n1', 230)];
  const step = { text: 'Now `snapshot` is called at n1.', hook: 'snapshot' };
  const { rounds } = leadUpOf(...lossAt(450, [kill, ...hooks], step));
  expect(rounds[0]?.steps.map(({ text }) => text)).toEqual([
    'Now `snapshot` is called at n1.',
    'In the background, `snapshot` is called 2 times at n1, n2 (last at 0.230 s).',
  ]);
});

test('it says so if only hooks and later faults were injected', () => {
  const { remarks } = leadUpOf(...lossAt(250, [kill, hook('snapshot', 'n1', 220)]));
  expect(remarks).toEqual([expect.stringContaining('needs no fault')]);
});

test('the text leaves out the middle of a long lead-up', () => {
  const titles = reproductionOf(...lossAt(1150, [kill]), []).filter((line) => line.startsWith('Round'));
  expect(titles.map((title) => /\d+( to \d+)?/.exec(title)?.[0])).toEqual(['3', '4', '5 to 10', '11', '12']);
});

test('it names the faults of rounds that it does not tell, and the release of each node', () => {
  const faults = [fault('power', ['n1', 'n2'], 110, 120), fault('kill', ['n3'], 650, 660), kill];
  const [history, ...rest] = lossAt(1150, faults);
  const events = [...history.events, note('?', 'release', { node: 'n2', isNew: true }, 20)];
  const lines = reproductionOf({ ...history, events }, ...rest, []);
  expect(lines.slice(-3)).toEqual([
    'Before it showed, a node lost power: n1, n2 at 0.110 s.',
    'Before it showed, a node was killed: n3 at 0.650 s.',
    expect.stringMatching(/^Releases: n1 old, n2 new since 0.020 s, n3 old/),
  ]);
});

test('a step that was told at its end has the time of its start', () => {
  const { rounds } = leadUpOf(...lossAt(450, [kill], { text: 'Now a failover begins.', at: milliseconds(205) }));
  expect(rounds[0]?.steps[0]?.at).toBe(milliseconds(205));
});

test.each([
  [0.000001, 'Right afterwards, a read'],
  [20, 'After 20 ms, a read'],
])('a read that recovers %d ms after a stale one', (delay, opening) => {
  const stale = { name: 'stale-read', because: '', operations: [0, 1], at: milliseconds(451) };
  const operations = [
    ok('write', 1, null, 210, 211),
    ok('read', null, null, 450, 451),
    ok('read', null, 1, 451 + delay, 480),
  ];
  const { aftermath } = leadUpOf(historyOf({ operations, faults: [kill] }), played, stale);
  expect(aftermath).toEqual([expect.stringContaining(opening)]);
});

test('hooks in the background are told in their own round', () => {
  const events = [note('?', 'episode', { number: 3 }, 200), note('?', 'episode', { number: 4 }, 300)];
  const [history, ...rest] = lossAt(350, [hook('compact', 'n1', 220), hook('compact', 'n1', 320)]);
  const { rounds } = leadUpOf({ ...history, events }, ...rest);
  expect(rounds.map(({ steps }) => steps.map(({ at }) => at / 1e6))).toEqual([[220], [320]]);
});
