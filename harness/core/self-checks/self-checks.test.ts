import { describe, expect, it } from 'vitest';
import { fault, historyOf, note } from '#checkers/lib/history.fixture';
import { caveatsIn, doubtsIn } from '../faults/caveats.ts';
import type { Fault, History, NodeEvent } from '../model/types.ts';
import { addCoverage, missedGoals } from '../search/coverage.ts';
import { isKnown } from '../test/known.ts';
import { assertionVariables } from './assertions.ts';
import { limits, SelfCheckCollector } from './collector.ts';
import { coverageOfAssertions, selfCheckVerdicts } from './verdicts.ts';

function historyAfter(act: (collector: SelfCheckCollector) => void, faults: Fault[] = []): History {
  const events: NodeEvent[] = [];
  const collector = new SelfCheckCollector({
    note: (node, name, data) => events.push(note(node, name, data, 50)),
    mask: (text) => text.replaceAll('Heron-42', '***'),
  });
  act(collector);
  collector.flush();
  return historyOf({ events, faults });
}

const anomaliesIn = (history: History) => selfCheckVerdicts(history).flatMap(({ anomalies }) => anomalies);

const kinds = {
  Always: { assert_type: 'always', must_hit: true },
  AlwaysOrUnreachable: { assert_type: 'always', must_hit: false },
  Sometimes: { assert_type: 'sometimes', must_hit: true },
  Reachable: { assert_type: 'reachability', must_hit: true },
  Unreachable: { assert_type: 'reachability', must_hit: false },
};

const line = (kind: keyof typeof kinds, condition: boolean, more = {}): string => {
  const location = { file: 'log.go', begin_line: 7 };
  const fields = { ...kinds[kind], id: 'no gap', message: 'no gap', hit: true, condition, location, ...more };
  return `${JSON.stringify({ antithesis_assert: fields })}\n`;
};
const written = (...texts: string[]) =>
  historyAfter((collector) => {
    for (const text of texts) collector.wrote('n1', text);
  });

describe('an assertion', () => {
  it.each([
    ['Always', true, 'valid'],
    ['Always', false, 'invalid'],
    ['AlwaysOrUnreachable', false, 'invalid'],
    ['Sometimes', false, 'valid'],
    ['Reachable', true, 'valid'],
    ['Unreachable', false, 'invalid'],
  ] as const)(
    '%s that is reached with %s is %s, and proves nothing if it is only declared',
    (kind, condition, valid) => {
      expect(selfCheckVerdicts(written(line(kind, condition)))).toMatchObject([{ valid }]);
      expect(selfCheckVerdicts(written(line(kind, false, { hit: false })))).toMatchObject([{ valid: 'valid' }]);
    },
  );

  it('that is broken has its place, its details without secrets, and the fault of its disk', () => {
    const broken = line('Always', false, { details: { token: 'Heron-42' } });
    const history = historyAfter(
      (collector) => collector.wrote('n1', line('Always', true) + broken),
      [fault('disk-full', ['n1'], 10, 90)],
    );
    expect(anomaliesIn(history).map(({ because }) => because)).toEqual([
      'Broken assertion: n1 broke “no gap” at log.go:7 after 50 ms, during disk-full. Details: {"token":"***"}',
    ]);
  });

  it('can be a known failure, without hiding another one', () => {
    const history = written(line('Always', false), line('Always', false, { id: 'other' }));
    expect(anomaliesIn(history).map((one) => isKnown(one, [{ finding: 'no gap' }]))).toEqual([true, false]);
  });

  it('may come in pieces, and one that a crash has cut short is dropped', () => {
    const text = line('Always', false);
    const history = historyAfter((collector) => {
      collector.wrote('n1', text.slice(0, 30));
      collector.endFile('n1');
      for (const character of text) collector.wrote('n1', character);
    });
    expect([anomaliesIn(history).length, doubtsIn(history)]).toEqual([1, []]);
  });

  it('counts without a line end, and two in one line leave a doubt', () => {
    const text = line('Always', false).trim();
    expect(anomaliesIn(written(text))).toHaveLength(1);
    expect(doubtsIn(written(text, text))).toEqual([expect.stringContaining('is no JSON object')]);
  });

  it.each(['NaN', '-Infinity', '-nan', 'inf'])('counts with %s in its details', (number) => {
    const text = line('Always', false, { details: { ratio: 7.5, unit: 'nan\\"o' } }).replace('7.5', number);
    expect(anomaliesIn(written(text))[0]?.because).toContain(JSON.stringify({ ratio: number, unit: 'nan\\"o' }));
  });

  it('about the build of the SDK for Go does not count, nor do other events', () => {
    const id = 'Go application under test compiled with CGO enabled';
    expect(written(line('Always', false, { id }), '{"antithesis_setup":{"status":"complete"}}\n').events).toEqual([]);
  });

  it('makes a search partial only if no trial has met it', () => {
    const declared = ['Sometimes', 'Reachable', 'Unreachable', 'AlwaysOrUnreachable'] as const;
    const first = written(...declared.map((kind) => line(kind, false, { hit: false, id: kind, message: kind })));
    const second = written(
      line('Sometimes', false, { message: 'Sometimes' }),
      line('Reachable', true, { id: 'b', message: 'Reachable' }),
    );
    const sum = addCoverage(coverageOfAssertions(first), coverageOfAssertions(second));
    expect(missedGoals(sum)).toEqual(['the assertion “Sometimes” was never true']);
    expect(Object.values(sum.counts)).toEqual([{ '“Reachable”': 1 }]);
  });

  it.each([
    ['not JSON\n', 'is no JSON object'],
    ['null\n', 'is no JSON object'],
    [line('Always', false, { condition: 'false' }), 'has neither true nor false as `condition`'],
    [line('Always', false, { assert_type: 'never' }), 'has an `assert_type` other than'],
  ])('that is malformed leaves a doubt: %j', (text, problem) => {
    expect(doubtsIn(written(text, text))).toEqual([expect.stringContaining(problem)]);
  });

  it('without end leaves a bounded history, and a broken one still counts', () => {
    const many = Array.from({ length: limits.assertions + 50 }, (_, id) => line('Always', true, { id }));
    const history = written(...many, line('Always', false), 'x'.repeat(limits.text));
    expect(history.events.length).toBeLessThan(limits.assertions + 5);
    expect(anomaliesIn(history)).toHaveLength(1);
    expect(caveatsIn(history)).toEqual([expect.stringContaining('10,000 different')]);
    expect(doubtsIn(history)).toEqual([expect.stringContaining('16 MB')]);
  });

  it('stays where the container sends it', () => {
    expect(assertionVariables({ ANTITHESIS_SDK_LOCAL_OUTPUT: '' })).toEqual({});
  });
});

const goRace = `==================
WARNING: DATA RACE
Read at 0x00c00007e060 by main goroutine:
  runtime.mapaccess1_fast64()
      /usr/local/go/src/internal/runtime/maps/runtime_fast64.go:15 +0x0
  main.(*store).get()
      /src/race.go:5 +0x10b

Previous write at 0x00c00007e060 by goroutine 7:
  main.(*store).put()
      /src/race.go:4 +0x49

Goroutine 7 (finished) created at:
  main.main()
      /src/race.go:6 +0xde
==================`;

const printed = (text: string) =>
  historyAfter((collector) => {
    for (const one of text.split('\n')) collector.logged('n1', one);
  });

describe('a report', () => {
  it.each([
    [goRace, 'data-race', 'data race in main.(*store).get and main.(*store).put'],
    [
      '==24==ERROR: AddressSanitizer: heap-use-after-free on address 0x6020 at pc 0x56\nSUMMARY: AddressSanitizer: heap-use-after-free /src/a.c:4 in main',
      'sanitizer-report',
      'heap-use-after-free in main',
    ],
    [
      '==24==ERROR: LeakSanitizer: detected memory leaks\nSUMMARY: AddressSanitizer: 63 byte(s) leaked in 9 allocation(s).',
      'sanitizer-report',
      'detected memory leaks',
    ],
    [
      'WARNING: ThreadSanitizer: data race (pid=24)\nSUMMARY: ThreadSanitizer: data race /src/a.c:4 in main',
      'data-race',
      'data race in main',
    ],
    ['src/a.c:4:18: runtime error: signed integer overflow', 'sanitizer-report', 'undefined behavior at a.c:4'],
  ])('fails the run once, however often it comes: %#', (text, name, id) => {
    expect(anomaliesIn(printed(`${text}\nlater\n${text}`))).toMatchObject([{ name, id }]);
  });

  it('has its stacks, even if the node is killed before its end', () => {
    const [anomaly] = anomaliesIn(printed(goRace.slice(0, goRace.indexOf('Goroutine 7'))));
    expect(anomaly?.excerpt?.rows).toContainEqual({ text: '      /src/race.go:4 +0x49' });
  });

  it.each([
    'stored the value "WARNING: DATA RACE"',
    'panic: runtime error: index out of range',
    'Found 2 data race(s)',
  ])('is not seen in the line %s', (text) => expect(printed(text).events).toEqual([]));
});

it('a report counts in color too', () => {
  const report =
    '\u001b[1mlog.c:1:70:\u001b[1m\u001b[31m runtime error: \u001b[1m\u001b[0m\u001b[1msigned integer overflow';
  const history = historyAfter((collector) => collector.logged('n1', report));
  expect(anomaliesIn(history).map(({ id }) => id)).toEqual(['undefined behavior at log.c:1']);
});
