/** `pitchpole mutate` on a mechanism of somebody's own: a node in one file, its clients and pattern in the config file. */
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

/** What one mutant leaves in `busy` would refuse every request of the next one. */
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
      // Stryker disable next-line BooleanLiteral: nobody looks at it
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
  ...{ workload: 'register', concurrency: 3, rate: 50, duration: 2e9, settle: 1e8, observeEvery: 1e9 },
  ...{ faults: [], checkers: [] },
};
const pattern = {
  ...{ id: 'mine/holds', title: 'It holds', card: { section: 'Mine', symptoms: 'Old values.' }, worlds: ['sim'] },
  ...{ flaws: [], controls: [{ name: 'calm', about: 'nothing happens', scenario }] },
};
const mine = {
  ...{ name: 'mine', kind: 'mechanism', worlds: ['sim'], roles: () => ({ n1: 'only' }), defaultNodes: 1 },
  ...{ reference: {}, node: createNode, clients: { register }, patterns: [pattern] },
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

it('tells which small bugs its test finds, and which it does not', async () => {
  const { code, out } = await run(['mutate', 'mine', '--json', '--seeds', '2', '-j', '1'], folder);
  const { files, mutants } = JSON.parse(out) as MutationResult;
  expect({ code, files }).toEqual({ code: 0, files: ['node.ts'] });
  const changes = (...statuses: readonly string[]) =>
    mutants.filter(({ status }) => statuses.includes(status)).map(({ after }) => after.join(' ').trim());
  expect(changes('convicted')).toContain('if (false) held.set(key, input);');
  // Dividing is what ends this loop.
  expect(changes('timed-out')).toContain('for (let rest = input; rest >= 1; rest *= 10) digits++;');
  // Nothing depends on how many digits there are.
  expect(changes('survived')).toEqual(
    expect.arrayContaining(['for (let rest = input; rest > 1; rest /= 10) digits++;']),
  );
  // And nobody comes while another is served.
  expect(changes('survived', 'unknown').filter((change) => !change.includes('digits'))).toEqual(['if (false) return;']);
  expect(changes('equal')).toEqual(['seen = false;']);
});

it('the page "How much does my test find?" comes from its first score to a better one', async () => {
  const elsewhere = mkdtempSync(join(tmpdir(), 'pitchpole-store-'));
  const scores: number[] = [];
  for (const step of stepsOf('mutants.md')) {
    if (step.kind === 'create') writeFileSync(join(elsewhere, step.path), step.text);
    else if (step.kind === 'change') execFileSync('git', ['apply'], { cwd: elsewhere, input: step.text });
    else if (step.text.startsWith('npx pitchpole')) {
      const { out, err } = await run(step.text.split(' ').slice(2), elsewhere);
      scores.push(Number(/^store: (\d+) %/m.exec(out)?.[1] ?? Number.NaN));
      expect(err).not.toContain('pitchpole:');
    }
  }
  rmSync(elsewhere, { recursive: true });
  expect(scores).toEqual([90, 100]);
}, 900_000);

it('can demand a score, of changed lines too', async () => {
  const none = await run(['mutate', 'mine', '--changed', '--min-score', '100'], folder);
  expect(none).toMatchObject({ code: 0, out: expect.stringContaining('no line') });
  writeFileSync(join(folder, 'node.ts'), node.replace('digits++;', 'digits += 1;'));
  const some = await run(['mutate', 'mine', '--changed', 'main', '--min-score', '100', '--seeds', '2'], folder);
  expect(some).toMatchObject({ code: 1, out: expect.stringContaining('node.ts:15') });
  expect(some.out).not.toContain('node.ts:14');
});

it.each([
  [['mutate', 'mien'], 3, 'Did you mean `mine`?'],
  [['mutate', 'etcd'], 3, 'does not run in the simulator'],
  [['mutate', 'mine', '--min-score', '101'], 64, 'in percent'],
  [['mutate', 'mine', '--files', 'elsewhere'], 64, 'There is no file'],
  [['mutate', 'mine', '--changed', 'nowhere'], 64, 'no branch and no commit `nowhere`'],
])('%s: %i, and what to do', async (words, code, text) => {
  expect(await run(words, folder)).toMatchObject({ code, err: expect.stringContaining(text) });
});
