import { afterEach, expect, test, vi } from 'vitest';
import { breaches } from '#checkers/lib/breaches';
import { historyOf } from '#checkers/lib/history.fixture';
import { createRecorder } from '#harness/core/history/history';
import { seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Json, Operation } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import type { Sequences } from './definition.ts';
import { drawSequence } from './draw.ts';
import { linesOf } from './lines.ts';
import { searchSequences } from './search.ts';
import { withRepetitions } from './verdict.ts';

afterEach(() => vi.useRealTimers());

const scale = { times: [seconds(1)], count: 4, length: seconds(3) };

/** An operation that returns `wrong` or `late` is an anomaly of that name. */
const model = ['wrong', 'late'].map((name) =>
  breaches({
    name,
    anomaly: name,
    what: 'calls',
    cases: ({ operations }) =>
      operations.map(({ index, calledAt: at, completion }) => ({
        at,
        operations: [index],
        breach: completion.output === name ? name : undefined,
      })),
  }),
);

/** @param answer gets the moves of one key so far, such as `abca`, and the number of its sequence */
async function search(answer: (moves: string, sequence: number) => string | false) {
  vi.useFakeTimers({ now: 0 });
  const recorder = createRecorder(historyOf({}).header);
  const now = () => Date.now() * 1e6;
  const controls = {
    now,
    cluster: { world: 'docker' },
    clientNodes: ['n1'],
    inject: async () => ({ async heal() {} }),
    tryInject: async () => ({ async heal() {} }),
    soFar: recorder.soFar,
    duration: seconds(10),
    random: createRandom(1),
    sleep: (time: number) => new Promise((resolve) => setTimeout(resolve, time / 1e6)),
    note: (name: string, data: Json) => recorder.event({ at: now(), node: '?', kind: 'note', name, data }),
    giveUp: (reason: string) => expect.unreachable(reason),
  } as unknown as StepControls;
  let begun = 0;
  const sequences: Sequences<string> = {
    ...scale,
    timingAnomalies: ['late'],
    moveMix: (random) => () => random.pick(['a', 'b', 'c', 'd']),
    describe: (move) => move,
    prepare: async () => ({
      lanes: 8,
      reached: () => 'calls were made',
      async begin(newKey) {
        const [key, number] = [newKey(), begun++];
        let moves = '';
        return {
          async play(action) {
            if (action === 'd') return 'skipped';
            moves += action;
            const index = recorder.invoke({ action, key, input: null }, 0, 'n1', now(), 'main');
            recorder.complete(index, { type: 'ok', output: answer(moves, number) }, now());
            return [recorder.soFar().operations[index] as Operation];
          },
        };
      },
    }),
  };
  const [proof] = await Promise.all([
    searchSequences(controls, sequences, { scale, quickScale: scale, effort: 1 }, model).catch(String),
    vi.runAllTimersAsync(),
  ]);
  const history = recorder.end(now());
  return { proof, history, verdicts: model.map((rule) => withRepetitions(rule, ['late']).check(history)) };
}

test('shrinks a failure to the moves that it needs, and cites their operation', async () => {
  const { verdicts, history } = await search((moves) => /a.*b.*c$/.test(moves) && 'wrong');
  const [{ reproduction = [], operations } = expect.unreachable()] = verdicts[0]?.anomalies ?? [];
  expect(reproduction[0]).toMatch(/at most 35 s of shrinking \(3 of \d+ steps\)/);
  expect(reproduction.slice(1).map((line) => line.at(-1))).toEqual(['a', 'b', 'c']);
  const cited = history.operations[operations[0] ?? -1];
  expect(history.operations.filter(({ key }) => key === cited?.key)).toHaveLength(3);
});

test('a wrong answer counts even if it never recurs, and shrinking ends in time', async () => {
  const { verdicts, history } = await search((moves, sequence) => sequence < 8 && moves.length > 5 && 'wrong');
  expect(verdicts[0]?.valid).toBe('invalid');
  expect(verdicts[0]?.anomalies[0]?.reproduction?.join()).not.toMatch(/ms {2}d/);
  expect(history.endedAt).toBeLessThan(seconds(10 + 35) + 2 * scale.length);
});

test('a timing failure that does not recur is counted, and passes', async () => {
  const { verdicts, proof } = await search((_, sequence) => sequence === 2 && 'late');
  expect(verdicts.map(({ valid }) => valid)).toEqual(['valid', 'valid']);
  expect(proof).toMatch(/1 of \d+ sequences had a timing failure that did not recur/);
});

test('a timing failure that recurs is found beside an earlier failure', async () => {
  const { verdicts } = await search((moves, sequence) => (sequence < 8 ? 'wrong' : moves.endsWith('ab') && 'late'));
  expect(verdicts.map(({ valid }) => valid)).toEqual(['invalid', 'invalid']);
});

test('a timing failure that recurs only once is inconclusive', async () => {
  const { verdicts } = await search((_, sequence) => [2, 8].includes(sequence) && 'late');
  expect(verdicts[1]?.valid).toBe('unknown');
});

test('gives up if the host was too slow for most sequences', async () => {
  // A round has 8 sequences, and each is repeated twice.
  const { proof } = await search((_, sequence) => sequence % 24 < 8 && 'late');
  expect(proof).toMatch(/use a quieter host/);
});

test('a timing failure that was not played again is inconclusive', async () => {
  const { history } = await search(() => 'late');
  const verdicts = model.map((rule) => withRepetitions(rule, ['late']).check({ ...history, events: [] }));
  expect(verdicts[1]?.valid).toBe('unknown');
});

test('sequences are in order, and many have steps just before and after a time runs out', () => {
  const random = createRandom(1);
  const all = Array.from({ length: 100 }, () => drawSequence(random, scale, () => () => 'a').map(({ at }) => at / 1e6));
  for (const times of all) expect(times).toEqual(times.toSorted((a, b) => a - b).filter((at) => at < 3000));
  expect(all.filter((times) => times.includes(999) && times.includes(1001)).length).toBeGreaterThan(10);
});

test('writes bursts and steady paces as one line each', () => {
  const sequence = [0, 50, 100, 150, 150, 2000].map((ms) => ({ at: ms * 1e6, move: 'read' }));
  expect(linesOf(sequence, String).map((line) => line.trim())).toEqual([
    '0 ms  read, 3 times, 50 ms apart',
    '150 ms  read, 2 at once',
    '2,000 ms  read',
  ]);
});
