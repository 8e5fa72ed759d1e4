/** A failure of the search is saved as a steps file, which fails until the bug is fixed. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-steps-'));
afterAll(() => rmSync(folder, { recursive: true }));

function configure(flaws: object[]): void {
  const container = {
    image: 'node:lts-slim',
    command: ['node', '/app/store.mjs'],
    mounts: [{ from: import.meta.dirname, to: '/app' }],
    environment: { FLAWS: JSON.stringify(flaws) },
    ports: [80],
    dataFolder: '/data',
  };
  writeFileSync(
    join(folder, 'pitchpole.config.ts'),
    `import { defineConfig, defineService, httpClient } from 'pitchpole';
    const register = httpClient({
      write: ({ key, input, post }) => post('/write/' + key, input),
      read: ({ key, get }) => get('/read/' + key),
    });
    const container = () => (${JSON.stringify(container)});
    const db = defineService({ name: 'db', nodes: 1, container, programs: {}, survives: 'kill', clients: { register }, scenario: { rate: 20 } });
    export default defineConfig({ targets: [db], builtIn: false, offline: true, workers: 0, search: '1h' });`,
  );
}

function play(steps: string, ...flags: string[]) {
  writeFileSync(join(folder, 'own.yaml'), `\uFEFFtest: db/generated\r\nrounds:\r\n- rate: 20\r\n  steps:\r\n${steps}`);
  return run(['run', 'own.yaml', '--seeds', '2', ...flags], folder);
}

test('a failure is saved, fails again from its file, and passes after the fix', async () => {
  configure([{ node: 'n1', on: 'restart', does: 'loses all', repeats: true }]);
  const found = await run(['run', 'db/generated', '--seed', '1', '--shrink-for', '0', '--results', 'out'], folder);
  expect([found.code, found.out]).toEqual([1, expect.not.stringContaining('shrunk')]);
  const [, history = ''] = /pitchpole replay (\S+)/.exec(found.out) ?? [];
  expect(await run(['convert', history, '--to', 'steps', '-o', 'saved.yaml'], folder)).toMatchObject({ code: 0 });
  expect(await run(['convert', history, '--to', 'steps', '-o', 'saved.yaml'], folder)).toMatchObject({ code: 64 });
  expect(await run(['run', 'saved.yaml', '--set', 'bgu=1'], folder)).toMatchObject({ code: 64 });
  expect(readFileSync(join(folder, 'saved.yaml'), 'utf8')).toContain('test: db/generated');
  expect(await run(['run', 'saved.yaml', '--seeds', '1', '--results', 'again'], folder)).toMatchObject({ code: 1 });
  expect(JSON.parse(readFileSync(join(folder, 'again/result.json'), 'utf8'))).toMatchObject({ followUp: true });

  configure([]);
  // The folder has the page of a search, which must be recognized as that of an earlier run.
  const fixed = await run(['run', 'saved.yaml', '--seeds', '2', '--keep-going', '--results', 'again'], folder);
  expect([fixed.code, fixed.out]).toEqual([0, expect.stringContaining('0 of 2 trials failed')]);
  expect(fixed.out.split('\n').filter((line) => line.length > 100 && !line.startsWith('report'))).toEqual([]);
});

test('a pass is partial if a trigger never fired, and a step that the service cannot take is refused', async () => {
  configure([]);
  const kill = '  - { delayMs: 300, move: fault, kind: kill }\n';
  const partial = await play(`${kill}  - { trigger: file, calls: [link], move: return }`, '--fail-on', 'partial');
  expect([partial.code, partial.out]).toEqual([2, expect.stringContaining('trigger on line 6 fired in no trial')]);
  expect(await play(`${kill}  - { move: fault, kind: power }`)).toMatchObject({
    code: 64,
    err: expect.stringContaining('own.yaml:6: the service does not have a fault `power`'),
  });
  expect(await play('  - { delayMs: 300, move: return }')).toMatchObject({ code: 2 });
});

test('the page and --verbose say where the time went', async () => {
  configure([]);
  const kill = '  - { delayMs: 300, move: fault, kind: kill }\n';
  const { out } = await play(kill, '--verbose', '--results', 'timed');
  expect(out).toMatch(/CPU time: starts [\d.]+%, n1 [\d.]+%, clients [\d.]+%, pitchpole [\d.]+%\./);
  expect(readFileSync(join(folder, 'timed/db-generated.html'), 'utf8')).toContain('Where the time went');
  expect((await play(kill)).out).not.toContain('CPU time');
});
