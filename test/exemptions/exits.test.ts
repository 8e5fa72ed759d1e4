/** Both sides of the edge of each exemption for exits. */
import { describe, expect, it } from 'vitest';
import { event, fault, historyOf } from '../../checkers/lib/history.fixture.ts';
import { type ExitPolicy, exemptionsOfExits, unexemptDeaths } from '../../harness/core/exemptions/exits.ts';
import { describeExit, type ExitDetails, signatureOf } from '../../harness/core/exemptions/fatal-exits.ts';
import { crashesIn } from '../../harness/core/measure/deaths.ts';
import type { Fault, NodeEvent } from '../../harness/core/model/types.ts';
import { crashVerdicts } from '../../harness/run/crashes.ts';
import { exitEventOf } from '../../harness/worlds/common/exit-event.ts';
import { RecentOutput } from '../../harness/worlds/common/last-output.ts';
import { cluster, hook, killOfAll, play, quiet, roundOf, runOf, storeWith } from '../search/store.fixture.ts';

const exit = (at: number, code: number, name = 'Error: lost', node = 'n1'): NodeEvent => ({
  ...event(node, 'crashed', at, name),
  data: { exitCode: code },
});
const restarted = (at: number, code: number, name?: string, details: ExitDetails = {}): NodeEvent => ({
  ...exit(at, code, name),
  data: { restartedAfterCode: code, talksTo: ['n2'], ...details },
});
const ofWorker = (at: number, exitCode: number, output = 'serving'): NodeEvent => ({
  ...event('n1', 'note', at, 'process-crashed'),
  data: { exitCode, process: 'worker', output },
});
const call = (action: string, input: string | null, at: number): Fault =>
  fault('hook', ['n2'], at, at + 1, { options: { action, input } });
const outcome = (type: string, at: number): NodeEvent => ({
  ...event('n2', 'note', at, 'hook-outcome'),
  data: { action: 'join', type },
});

function verdictOn(events: NodeEvent[], faults: Fault[], policy: ExitPolicy = {}): string {
  const history = historyOf({ events, faults });
  return [...exemptionsOfExits(history, policy), ...unexemptDeaths(history, policy).map(({ of }) => of)].join();
}

const cut = fault('partition', ['n2'], 1000, 2000);
const ownKill = fault('kill', ['n1'], 1000, 1100);
const alone = { talksTo: [] };
const full = fault('disk-full', ['n1'], 1000, 2000, { mayKill: ['disk-full'] });

it.each<[string, string, NodeEvent[], Fault[]]>([
  ['code 0 and a restart', 'clean-exit', [restarted(500, 0)], []],
  ['code 0 after a logged error', 'clean-exit', [restarted(500, 0, 'TypeError: x is undefined')], []],
  ['code 0 after an uncaught error', 'bug', [restarted(500, 0, 'TypeError: x', { isUncaught: true })], []],
  ['code 0 without a restart', 'bug', [exit(500, 0)], []],

  ['an error during a fault', 'restart-policy', [restarted(1500, 1)], [cut]],
  ['an error 10 s after the heal', 'restart-policy', [restarted(12_000, 1)], [cut]],
  ['a lost connection of `fetch`', 'restart-policy', [restarted(1500, 1, 'TypeError: fetch failed')], [cut]],
  ['a SIGTERM to itself', 'restart-policy', [restarted(1500, 143)], [cut]],
  ['an error while it is cut off itself', 'restart-policy', [restarted(1500, 1)], [{ ...cut, nodes: ['n1'] }]],
  ['the same, if it talks to nothing', 'bug', [restarted(1500, 1, 'Error', alone)], [{ ...cut, nodes: ['n1'] }]],
  ['an error after the kill of its peer', 'restart-policy', [restarted(1500, 1)], [{ ...ownKill, nodes: ['n2'] }]],
  ['an error after the kill of a stranger', 'bug', [restarted(1500, 1)], [{ ...ownKill, nodes: ['n3'] }]],
  [
    'a timeout while a stranger is cut off',
    'restart-policy',
    [restarted(1500, 1, 'Error: statement timeout')],
    [{ ...cut, nodes: ['n3'] }],
  ],
  ['an error after its own kill', 'bug', [restarted(1500, 1)], [ownKill]],
  [
    'the same, about what it left at a peer',
    'restart-policy',
    [restarted(1500, 1, 'Error: the lock is held')],
    [ownKill],
  ],
  ['the same without a peer', 'bug', [restarted(1500, 1, 'Error: the lock is held', alone)], [ownKill]],
  [
    'the same, if that has ended its peer too',
    'restart-policy,restart-policy',
    [{ ...restarted(1050, 1, 'Error', { talksTo: ['n1'] }), node: 'n2' }, restarted(1500, 1)],
    [ownKill],
  ],
  ['an error during a fault of a stub', 'restart-policy', [restarted(1500, 1)], [fault('dependency', [], 1000, 2000)]],
  [
    'an exit that an earlier release has stored',
    'restart-policy',
    [{ ...exit(1500, 1), data: { restartedAfterCode: 1 } }],
    [ownKill],
  ],
  ['an error before the fault', 'bug', [restarted(999, 1)], [cut]],
  [
    'an error long after one fault, before another',
    'bug',
    [restarted(12_001, 1)],
    [cut, fault('kill', ['n2'], 20_000, 21_000)],
  ],
  ['an error after only a hook', 'bug', [restarted(1500, 1)], [call('snapshot', null, 1000)]],
  ['an error without a restart policy', 'bug', [exit(1500, 1)], [cut]],
  ['SIGSEGV', 'bug', [restarted(1500, 139)], [cut]],
  ['SIGABRT', 'bug', [restarted(1500, 134)], [cut]],
  ['SIGPIPE', 'bug', [restarted(1500, 141)], [cut]],
  ['a panic of Go', 'bug', [restarted(1500, 2, 'panic: tocommit(7) is out of range')], [cut]],
  ['a panic of Rust', 'bug', [restarted(1500, 101, "thread 'main' panicked at src/log.rs:9:5: gap")], [cut]],
  ['an assertion of Java', 'bug', [restarted(1500, 1, 'Exception in thread "main" java.lang.AssertionError')], [cut]],
  ['a TypeError', 'bug', [restarted(1500, 1, 'TypeError: x is undefined')], [cut]],

  [
    'a panic that names the injected error',
    'injected-error',
    [exit(1500, 2, 'panic: no space left on device')],
    [full],
  ],
  ['a panic that names no cause', 'unclear', [exit(1500, 2, 'panic: gap')], [full]],
  ['SIGSEGV after the injected error', 'bug', [exit(1500, 139, 'write: no space left on device')], [full]],
  ['the error long after the heal', 'bug', [exit(3001, 1, 'ENOSPC')], [full]],
  ['the error at another node', 'bug', [exit(1500, 1, 'ENOSPC', 'n2')], [full]],

  ["a worker's SIGSEGV", 'bug', [ofWorker(1500, 139)], [cut]],
  ["a worker's SIGABRT", 'bug', [ofWorker(1500, 134)], [cut]],
  ["a worker's SIGABRT at the injected error", 'injected-error', [ofWorker(1500, 134, 'PANIC: No space left')], [full]],
  ['a SIGSEGV that a shell passes on, once', 'bug', [ofWorker(1500, 139), exit(1501, 139)], []],

  ['an exit after its removal', 'removed-member', [exit(60_000, 1)], [call('leave', 'n1', 1000)]],
  ['the same with a workload', 'removed-member', [exit(60_000, 1)], [call('hooks.leave', 'n1', 1000)]],
  ['an exit before its removal', 'bug', [exit(999, 1)], [call('leave', 'n1', 1000)]],
  ['an exit after the removal of another node', 'bug', [exit(1500, 1)], [call('leave', 'n3', 1000)]],
  ['a panic after its removal', 'bug', [exit(1500, 2, 'panic: not a member')], [call('leave', 'n1', 1000)]],
])('%s: %s', (_, expected, events, faults) => {
  expect(verdictOn(events, faults)).toBe(expected);
});

it.each([
  ['bug', "KeyError: 'connection'"],
  ['bug', 'ValueError: invalid literal for int()'],
  ['bug', 'ZeroDivisionError: division by zero'],
  ['bug', 'store.errors.IndexMismatchError: 7 is not 8'],
  ['bug', 'Exception in thread "main" java.lang.IllegalStateException: two heads\n\tat Log.append(Log.java:9)'],
  ['bug', 'Unhandled exception. System.InvalidOperationException: Sequence contains no elements\n   at Main()'],
  ['bug', "log.rb:9:in 'append': undefined method 'size' for nil (NoMethodError)\n\tfrom main.rb:1"],
  ['bug', 'Uncaught: InvariantError: two heads\n    at main.js:1:1 {\n}\n\nNode.js v22.1.0'],
  ['bug', '\u001b[1;35mValueError\u001b[0m: \u001b[35mtwo heads\u001b[0m'],
  ['bug', '\u001b[31mpanic: gap\u001b[0m\ngoroutine 1'],
  ['restart-policy', 'ValueError: invalid literal for int()\nthe database is down, exiting'],
  ['restart-policy', 'Error: two heads'],
  ['restart-policy', 'RuntimeError: giving up'],
  ['restart-policy', 'psycopg2.OperationalError: FATAL'],
  ['restart-policy', 'redis.exceptions.ConnectionError: Error 111'],
  ['restart-policy', 'BrokenPipeError: [Errno 32]'],
  ['restart-policy', 'MaxRetriesPerRequestError: Reached the limit'],
  ['restart-policy', 'AggregateError [ECONNREFUSED]: '],
  [
    'restart-policy',
    'Exception in thread "main" java.lang.IllegalStateException: x\nCaused by: java.net.ConnectException',
  ],
])('while its peer is cut off, an exit is %s after the output %j', (expected, text) => {
  const output = new RecentOutput();
  for (const line of text.split('\n')) output.add(line, 1500);
  const details = output.endsWithError(1500) ? { isUncaught: true as const } : {};
  expect(verdictOn([restarted(1500, 1, output.summary(), details)], [cut])).toBe(expected);
});

it.each([
  [300, true],
  [301, false],
])('an error has ended a process that exits %i ms after printing it: %s', (afterMs, expected) => {
  const output = new RecentOutput();
  output.add('TypeError: x is undefined', 0);
  expect(output.endsWithError(afterMs)).toBe(expected);
});

it.each<[string, string, string, number, Fault[]]>([
  ['while it catches up', 'removed-member', 'ok', 12_000, []],
  ['later', 'bug', 'ok', 13_000, []],
  ['when it reads its log after a kill', 'removed-member', 'ok', 31_000, [fault('kill', ['n1'], 29_000, 30_000)]],
  ['later, if `join` has failed', 'removed-member', 'fail', 13_000, []],
])('a node that was added again exits %s: %s', (_, expected, type, at, later) => {
  const faults = [call('leave', 'n1', 1000), call('join', 'n1', 2000), ...later];
  expect(verdictOn([outcome(type, 2001), exit(at, 1)], faults)).toBe(expected);
});

it.each([
  ['n1', 'accepted-crash'],
  ['n2', 'bug'],
])('with `accept.crashes` of %s, a crash of n1 is: %s', (node, expected) => {
  expect(verdictOn([exit(500, 139)], [], { acceptedCrashes: [node] })).toBe(expected);
});

it.each([
  ['n1', 1500, 'damaged-node'],
  ['n1', 999, 'bug'],
  ['n2', 1500, 'bug'],
])('if n1 is wiped after 1 s, a panic of %s after %i ms is: %s', (node, at, expected) => {
  const policy: ExitPolicy = { steps: { mayStayDown: ({ faults }) => faults.flatMap(({ nodes }) => nodes) } };
  expect(verdictOn([exit(at, 2, 'panic: gap', node)], [fault('wipe', ['n1'], 1000, 1100)], policy)).toBe(expected);
});

it.each([
  [
    true,
    exit(1, 2, 'panic: index 17 of 0x4f is gone at 10:03:07'),
    exit(1, 2, 'panic: index 3 of 0xa0 is gone at 11:00:01'),
  ],
  [true, exit(1, 139, 'took a snapshot'), exit(1, 139, 'became leader')],
  [false, exit(1, 2, 'panic: bug A'), exit(1, 2, 'panic: bug B')],
  [false, exit(1, 101, 'panicked at src/a.rs:9:5: None'), exit(1, 101, 'panicked at src/a.rs:70:5: None')],
  [false, exit(1, 139), exit(1, 134)],
  [
    true,
    ...(crashesIn({ events: [ofWorker(1, 139), ofWorker(2, 139, 'worker: Segmentation fault')] }) as [
      NodeEvent,
      NodeEvent,
    ]),
  ],
])('two crashes have one signature: %s', (isSame, one, other) => {
  expect(signatureOf(one) === signatureOf(other)).toBe(isSame);
});

describe('in a run', () => {
  const restarts = { restart: { on: 'exit' } };
  const hooks = { leave: hook('leave'), join: hook('join') };
  const resultOf = ({ anomalies, exemptions, valid }: Awaited<ReturnType<typeof play>>) => [
    valid,
    anomalies,
    exemptions,
  ];

  it.each([
    ['exits', ['invalid', ['node-crashed'], undefined]],
    ['segfaults', ['invalid', ['node-crashed'], undefined]],
    ['logs an error and exits cleanly', ['valid', [], { 'clean-exit': 1 }]],
  ])('a single node with a restart policy %s after a kill', async (does, expected) => {
    const service = storeWith([{ on: 'restart', does, afterMs: 50 }], {}, restarts);
    expect(resultOf(await play(service, killOfAll, quiet(500)))).toEqual(expected);
    expect(resultOf(await runOf(service, 'kill', { duration: 4e9 }))).toEqual(expected);
  });

  it('an uncaught error outranks the exit code 0 of its handler', async () => {
    const flaws = [
      { on: 'start', does: 'exits with 0 after an uncaught error' },
      { on: 'request', does: 'throws', afterMs: 1 },
    ];
    const run = await runOf(storeWith(flaws, {}, restarts), 'none', { duration: 1e9 });
    expect(resultOf(run)).toEqual(['invalid', ['node-crashed'], undefined]);
  });

  it.each([
    ['n1', 'Error', ['valid', [], { 'restart-policy': 1 }]],
    ['n1', 'MismatchError', ['invalid', ['node-crashed'], undefined]],
    ['n3', 'Error', ['invalid', ['node-crashed'], undefined]],
  ])('n2 talks only to n1. While %s is down, it throws an uncaught %s', async (target, text, expected) => {
    const flaws = [{ node: 'n2', on: 'request', does: 'throws', text, afterMs: 1200 }];
    // All requests go to n2, so that n3 talks to nobody.
    const service = storeWith(
      flaws,
      {
        nodes: 3,
        clientNodes: ['n2'],
        faults: { one: [{ nemesis: 'kill', options: { target }, first: '1s', lasts: '500ms' }] },
      },
      restarts,
    );
    expect(resultOf(await runOf(service, 'one', { duration: 2e9 }))).toEqual(expected);
  });

  it('a node that had to be killed after its grace period is counted and named', async () => {
    const service = storeWith([{ on: 'start', does: 'never stops' }], { faults: ['stop'] }, { stopTimeout: '500ms' });
    const run = await runOf(service, 'stop', { duration: 4e9 });
    expect(resultOf(run)).toEqual(['valid', [], { 'killed-after-grace': 1 }]);
    expect(run.verdicts.find(({ checker }) => checker === 'stops')?.summary).toMatch(/^n1 did not stop/);
  });

  it('a broken assertion of a Node.js program counts', async () => {
    const run = await runOf(storeWith([{ on: 'request', does: 'breaks an assertion' }]), 'none', { duration: 1e9 });
    expect(run.anomalies).toEqual(['broken-assertion']);
  });

  it.each([
    ['panics', ['valid', [], { 'start-up-exit': 1 }]],
    ['segfaults', ['invalid', ['node-crashed'], undefined]],
  ])('a node with a restart policy %s in its first start', async (does, expected) => {
    expect(resultOf(await play(storeWith([{ on: 'start', does }], {}, restarts), killOfAll))).toEqual(expected);
  });

  it.each([
    ['exits', []],
    ['segfaults', ['node-crashed']],
  ])('a node %s at its stop signal', async (does, anomalies) => {
    const run = await runOf(storeWith([{ on: 'stop', does }], { faults: ['stop'] }), 'stop', { duration: 4e9 });
    expect([run.anomalies, run.doubts]).toEqual([anomalies, []]);
  });

  it('a removed node may exit', async () => {
    const flaws = ['n2', 'n3'].map((node) => ({ node, on: 'leave', does: 'exits' }));
    const removal = roundOf([200, 'any', { do: 'change-members' }], [500, 'all', { do: 'silence' }]);
    const run = await play(storeWith(flaws, { ...cluster, hooks }), removal);
    expect(resultOf(run)).toEqual(['valid', [], { 'removed-member': 1 }]);
  });

  it('the hook `leave` hides no other crash', async () => {
    const run = await play(
      storeWith([{ node: 'n3', on: 'request', does: 'aborts' }], { ...cluster, hooks }),
      killOfAll,
    );
    expect(run.anomalies).toEqual(['node-crashed']);
  });
});

describe('a crash with much output after it', () => {
  function summaryOf(first: string[], further: string, afterMs: number): string {
    const output = new RecentOutput();
    for (const line of first) output.add(line, 0);
    for (let count = 0; count < 1000; count++) output.add(further, afterMs);
    return output.summary();
  }

  it.each([
    [['AssertionError [ERR_ASSERTION]: Expected values to be equal:', '+ actual - expected'], "+   error: 'none',"],
    [['TypeError: x is undefined', '    at main.js:1:1'], 'closing a connection'],
    [['panic: gap in the log', ''], '\t/src/main.go:12'],
  ])('is still explained by %j', (first, further) => {
    expect(summaryOf(first, further, 5000)).toBe(first[0]);
  });

  it('keeps the message of a panic of Rust', () => {
    const first = ["thread 'main' panicked at src/log.rs:9:5:", 'gap'];
    expect(summaryOf(first, '   7: core::ops::call', 0)).toBe(first.join(' '));
  });

  it('is an error that the program has survived, if that output goes on for more than 5 s', () => {
    expect(summaryOf(['TypeError: x is undefined'], 'served a request', 5001)).toBe('served a request');
  });
});

it.each([
  ['listening', 'listening (then exit code 3)'],
  ['Error: lost', 'Error: lost'],
])('an exit after the line %j is described as %j', (line, text) => {
  expect(describeExit(exit(0, 3, line))).toBe(text);
});

it('an exit long after a fault fails a test under load, and says why and what to do', () => {
  const history = historyOf({ events: [restarted(13_000, 1)], faults: [cut] });
  expect(crashVerdicts(history, { acceptedCrashes: [] }).map(({ summary }) => summary)).toEqual([
    expect.stringMatching(/Error: lost\. No recent fault had disturbed .* If that is normal, add `accept/),
  ]);
});

it.each([
  [
    'main.(*Log).append',
    `panic: runtime error: nil\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/panic.go:7\nmain.(*Log).append(0x0, {0x1})${'\nmain.idle()'.repeat(50)}`,
  ],
  [
    'Log.append',
    'TypeError: x\n    at Buffer.from (node:buffer:1:1)\n    at async Log.append (file:///app/log.js:9:1)\n    at main (/app/main.js:1:1)',
  ],
  ['put', 'Traceback:\n  File "a.py", line 1, in main\n  File "a.py", line 9, in put\n    index[key]\nKeyError: 7'],
  [
    'db.Log.append',
    'Exception in thread "main" java.lang.NullPointerException\n\tat java.base/java.util.Objects.requireNonNull(Objects.java:1)\n\tat db.Log.append(Log.java:9)',
  ],
  ['routes.mjs:10', 'TypeError: x\n    at file:///app/routes.mjs:10:40\n    at serve (/app/main.js:1:1)'],
  ['main.js:7', 'TypeError: x\n    at node:events:5:1\n    at Server.<anonymous> (/app/main.js:7:1)'],
  [undefined, 'Error: lost'],
])('a crash in %s is told from one with the same message elsewhere', (name, text) => {
  const output = new RecentOutput();
  for (const line of text.split('\n')) output.add(line, 0);
  const signatureIn = (crashFunction: string | undefined) =>
    signatureOf(
      exitEventOf({ code: 1, lastOutput: output.summary(), crashFunction, restarts: false, isStartingUp: false }),
    );
  expect(output.crashFunction()).toBe(name);
  expect(signatureIn(name)).not.toBe(signatureIn('other'));
});
