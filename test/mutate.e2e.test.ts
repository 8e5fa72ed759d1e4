/** Runs `pitchpole mutate` on a user's mechanism: the node is in one file, its client and pattern in the config file. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { MutationResult } from '../harness/core/model/mutants.ts';
import { stepsOf } from './testing/page.ts';
import { run } from './testing/program.ts';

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
  // Requests never overlap, so the `busy` guard is never needed.
  expect(changes('survived', 'unknown').filter((change) => !change.includes('digits'))).toEqual(['if (false) return;']);
  expect(changes('equal')).toEqual(['seen = false;']);
});

it('the tutorial in docs/guides/mutants.md raises the score from 90% to 100%', async () => {
  const elsewhere = mkdtempSync(join(tmpdir(), 'pitchpole-store-'));
  const scores: number[] = [];
  for (const step of stepsOf('mutants.md')) {
    if (step.kind === 'create') writeFileSync(join(elsewhere, step.path), step.text);
    else if (step.kind === 'change') execFileSync('git', ['apply'], { cwd: elsewhere, input: step.text });
    else if (step.text.startsWith('npx pitchpole')) {
      const { out, err } = await run(step.text.split(' ').slice(2), elsewhere);
      scores.push(Number(/^store: (\d+) ?%/m.exec(out)?.[1] ?? Number.NaN));
      expect(err).not.toContain('pitchpole:');
    }
  }
  rmSync(elsewhere, { recursive: true });
  expect(scores).toEqual([90, 100]);
}, 900_000);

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
  [['mutate', 'etcd'], 3, 'requires the simulator'],
  [['mutate', 'mine', '--min-score', '101'], 64, 'percentage'],
  [['mutate', 'mine', '--files', 'elsewhere'], 64, 'No such file or folder'],
  [['mutate', 'mine', '--changed', 'nowhere'], 64, '`nowhere`'],
])('%s exits with %i and explains why', async (words, code, text) => {
  expect(await run(words, folder)).toMatchObject({ code, err: expect.stringContaining(text) });
});
