/** Runs `pitchpole mutate` on a user's mechanism: the node is in one file, its client and pattern in the config file. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { MutationResult } from '../../targets/mutate/results.ts';
import { run } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-mutate-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** If `busy` were not reset between mutants, a key left behind by one would block the requests of the next. */
const node = `
const busy = new Set<string>();

export const createNode = () => {
  const held = new Map<string, number>();
  let digits = 0;
  let seen: boolean | undefined;
  return {
    start() {},
    onMessage() {},
    onRequest({ action, key, input }: { action: string; key: string; input: number }, reply: (body: object) => void) {
      if (busy.has(key)) return;
      busy.add(key);
      if (action === 'write') held.set(key, input);
      for (let rest = input; rest >= 1; rest /= 10) digits++;
      reply({ value: held.get(key) ?? null });
      // Stryker disable next-line BooleanLiteral: the value is only inspected
      seen = true;
      busy.delete(key);
    },
    inspect: () => ({ digits: digits + 1, seen: seen ?? false }),
  };
};
`;

const config = `
import { defineConfig } from 'pitchpole';
import { createNode } from './node.ts';

const register = (connection) => ({
  invoke({ action, key, input }, done) {
    if (action === 'cas') return done({ type: 'fail', error: 'not-supported' });
    connection.request(connection.node, { action, key, input }, 3e8, (answer) => {
      if (answer.kind !== 'answer') done({ type: 'info', error: answer.reason });
      else done({ type: 'ok', output: action === 'read' ? answer.body.value : null });
    });
  },
  close() {},
});
const scenario = {
  workload: 'register', concurrency: 3, rate: 50, duration: 2e9, settle: 1e8, observeEvery: 1e9,
  faults: [], checkers: [],
};
const pattern = {
  id: 'mine/holds', title: 'It holds', card: { section: 'Mine', symptoms: 'Old values.' }, worlds: ['sim'],
  flaws: [], controls: [{ name: 'baseline', about: 'no faults', scenario }],
};
const mine = {
  name: 'mine', kind: 'mechanism', worlds: ['sim'], roles: () => ({ n1: 'only' }), defaultNodes: 1,
  reference: {}, node: createNode, clients: { register }, patterns: [pattern],
};
export default defineConfig({ targets: [mine] });
`;

const git = (...words: readonly string[]) =>
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...words], {
    cwd: folder,
    stdio: 'pipe',
  });

beforeAll(() => {
  writeFileSync(join(folder, 'node.ts'), node);
  writeFileSync(join(folder, 'pitchpole.config.ts'), config);
  git('init', '--quiet', '--initial-branch=main');
  git('add', '.');
  git('commit', '--quiet', '--message=One');
});

it('reports detected, timed-out, surviving and equivalent mutants', async () => {
  const { code, out } = await run(['mutate', 'mine', '--json', '--seeds', '2', '-j', '1'], folder);
  const { files, mutants } = JSON.parse(out) as MutationResult;
  expect({ code, files }).toEqual({ code: 0, files: ['node.ts'] });
  const changes = (...statuses: readonly string[]) =>
    mutants.filter(({ status }) => statuses.includes(status)).map(({ after }) => after.join(' ').trim());
  expect(changes('convicted')).toContain('if (false) held.set(key, input);');
  // Without the division, the loop never ends.
  expect(changes('timed-out')).toContain('for (let rest = input; rest >= 1; rest *= 10) digits++;');
  // Nothing depends on the number of digits.
  expect(changes('survived')).toEqual(
    expect.arrayContaining(['for (let rest = input; rest > 1; rest /= 10) digits++;']),
  );
  // Requests never overlap, so neither the `busy` guard nor the call that sets it is needed.
  expect(changes('survived', 'unknown').filter((change) => !change.includes('digits'))).toEqual([
    'if (false) return;',
    ';',
  ]);
  expect(changes('equal')).toEqual(['seen = false;']);
});

/** Each `false` becomes a mutant with one known effect. */
const switchedNode = `
export const createNode = ({ note }) => {
  const held = new Map();
  const isStale = false;
  const isLeaking = false;
  const isSilent = false;
  const isCrashing = false;
  const isMalformed = false;
  const breaksChecker = false;
  const breaksRule = false;
  const endsThread = false;
  return {
    start() {},
    onMessage() {},
    onRequest({ action, key, input }, reply) {
      if (isCrashing) null.size;
      if (endsThread) process.exit(7);
      if (!isSilent) note('request');
      if (action === 'write' && !isStale) held.set(key, input);
      reply(isMalformed ? null : { value: held.get(key) ?? null });
    },
    inspect: () => ({ isLeaking, breaksChecker, breaksRule }),
  };
};
`;

/** `noted` also fails on any history whose notes were removed, which must not be mistaken for a client-visible violation. */
const switchedChecks = `
  rules: () => ({ state }) => { if (state.breaksRule) throw new Error('bad rule'); },
  checkers: Object.entries({
    crashes: ({ events }) => events.some(({ kind }) => kind === 'crashed'),
    gauge: ({ observations }) => observations.some(({ state }) => state.isLeaking),
    noted: ({ events }) => !events.some(({ name }) => name === 'request'),
    fragile: ({ observations }) => observations.some(({ state }) => state.breaksChecker && null.size),
  }).map(([name, fails]) => ({
    name,
    check: (history) => fails(history)
      ? { checker: name, valid: 'invalid', summary: name, anomalies: [{ name, because: name, operations: [] }] }
      : { checker: name, valid: 'valid', summary: name, anomalies: [] },
  })),`;

async function mutateSwitched(source: string) {
  const project = mkdtempSync(join(folder, 'switched-'));
  writeFileSync(join(project, 'node.ts'), source);
  writeFileSync(join(project, 'pitchpole.config.ts'), config.replace('checkers: [],', switchedChecks));
  const ended = await run(['mutate', 'mine', '--seeds', '1', '-j', '1', '--out', 'results'], project);
  return { ...ended, read: (file: string) => readFileSync(join(project, 'results', 'mutants', file), 'utf8') };
}

it('classifies each detection, and reports a checker that throws or a worker that dies as an error', async () => {
  const { code, out, err, read } = await mutateSwitched(switchedNode);
  const { mutants, breakdown } = JSON.parse(read('mine.json')) as MutationResult;
  const results = mutants.flatMap(({ after, status, detectedBy, because }) => {
    const name = /^ +const (\w+) = true;$/.exec(after.join())?.[1];
    return name === undefined ? [] : [[name, status === 'error' ? because : detectedBy]];
  });
  expect(Object.fromEntries(results)).toEqual({
    isStale: 'client-checker',
    isLeaking: 'white-box',
    isSilent: 'white-box',
    isCrashing: 'crash',
    isMalformed: 'aborted',
    breaksChecker: expect.stringContaining('the checker `fragile` threw'),
    breaksRule: 'a rule threw: bad rule',
    endsThread: 'the worker thread failed: it exited with code 7',
  });
  // The fourth error is the mutant `if (true) process.exit(7)`.
  expect({ code, errors: breakdown?.error }).toEqual({ code: 70, errors: 4 });
  expect(err).toContain('4 mutants could not be tested');
  // The third white-box detection is an empty request handler, which writes no notes.
  const internal = mutants.filter(({ detectedBy }) => detectedBy === 'white-box');
  expect(internal.map(({ kind, because }) => `${kind} ${because}`).sort()).toEqual([
    'BlockStatement noted: noted',
    'BooleanLiteral gauge: gauge',
    'BooleanLiteral noted: noted',
  ]);
  expect(out).toMatch(/^ +3 +\d+% +detected only by a white-box check$/m);
  expect(out).toMatch(/^ +4 +could not be tested/m);
  expect(read('mine.html')).toContain('detected only by a white-box check');
  expect(read('mine.html')).toContain('bad rule');
});

it('stops if a checker throws without any mutant', async () => {
  const source = switchedNode.replace('breaksChecker = false', 'breaksChecker = true');
  expect(await mutateSwitched(source)).toMatchObject({ code: 70, err: expect.stringContaining('`fragile` threw') });
});

it('--min-score with --changed applies to the changed lines only', async () => {
  const none = await run(['mutate', 'mine', '--changed', '--min-score', '100'], folder);
  expect(none).toMatchObject({ code: 0, out: expect.stringContaining('no line') });
  writeFileSync(join(folder, 'node.ts'), node.replace('digits++;', 'digits += 1;'));
  const edited = await run(['mutate', 'mine', '--changed', 'main', '--min-score', '100', '--seeds', '2'], folder);
  expect(edited).toMatchObject({ code: 1, out: expect.stringContaining('node.ts:15') });
  expect(edited.out).not.toContain('node.ts:14');
});

it.each([
  [['mutate', 'mien'], 3, 'Did you mean `mine`?'],
  [['mutate', 'etcd'], 3, 'has none'],
  [['mutate', 'mine', '--min-score', '101'], 64, 'percentage'],
  [['mutate', 'mine', '--files', 'elsewhere'], 64, 'No such file or folder'],
  [['mutate', 'mine', '--changed', 'nowhere'], 64, '`nowhere`'],
])('%s exits with %i and explains why', async (words, code, text) => {
  expect(await run(words, folder)).toMatchObject({ code, err: expect.stringContaining(text) });
});

it('is inconclusive if the time limit ends before a mutant is tried', async () => {
  const { code, out, err } = await run(['mutate', 'mine', '--seeds', '1', '--time-limit', '1ms'], folder);
  expect([code, out, err]).toEqual([
    2,
    expect.stringContaining('no mutant was scored'),
    expect.stringContaining('Raise --time-limit'),
  ]);
});
