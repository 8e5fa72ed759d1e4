/** `pitchpole new` writes a config file that loads, with one pattern for each fault. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { workloadTemplates } from './scaffold/templates.ts';
import { runCli } from './testing/run-cli.ts';

// The first test compiles the whole CLI.
let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-new-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

async function patterns(): Promise<{ name: string; nodes: number; ids: string[] }[]> {
  const { targets } = JSON.parse((await runCli(folder, ['list', '--json'])).out) as {
    targets: { name: string; nodes: number; patterns: { id: string }[] }[];
  };
  return targets.map(({ name, nodes, patterns: all }) => ({ name, nodes, ids: all.map(({ id }) => id) }));
}

test.each([...workloadTemplates.keys()])('with a client for the workload `%s`', async (workload) => {
  const { code, out } = await runCli(folder, ['new', 'store', '--workload', workload, '--nodes', '3']);
  expect([code, out]).toEqual([0, expect.stringContaining('npx pitchpole run')]);
  expect(await patterns()).toEqual([
    { name: 'store', nodes: 3, ids: ['store/none', 'store/kill', 'store/pause', 'store/partition', 'store/links'] },
  ]);
});

test('for services of a compose file', async () => {
  writeFileSync(join(folder, 'compose.yaml'), 'services: { a: { image: a, ports: [80] }, db: { image: db } }');
  expect((await runCli(folder, ['new', 'shop', '--compose', 'compose.yaml', '--nodes', 'b'])).err).toContain(
    'service `b`',
  );
  await runCli(folder, ['new', 'shop', '--compose', 'compose.yaml', '--nodes', 'a']);
  expect(await patterns()).toEqual([
    { name: 'shop', nodes: 1, ids: ['shop/none', 'shop/kill', 'shop/pause', 'shop/partition', 'shop/links'] },
  ]);
});

test('all long-running services become nodes, and clients use those that have a port', async () => {
  writeFileSync(
    join(folder, 'compose.yaml'),
    `services:
  api: { image: api, ports: [80], depends_on: { schema: { condition: service_completed_successfully } } }
  db: { image: db }
  schema: { image: schema }
`,
  );
  await runCli(folder, ['new', 'shop', '--compose', 'compose.yaml']);
  expect(await patterns()).toMatchObject([{ name: 'shop', nodes: 2 }]);
  const text = readFileSync(join(folder, 'pitchpole.config.ts'), 'utf8');
  expect(text).toMatch(/ports: \{ api: \[80\] \}.*nodes: \['api', 'db'\],.*clientNodes: \['api'\],.*invariants:/s);
});

test.each([
  [['--nodes', 'n1,n2', '--port', '7411'], '{ ports: { n1: [7411], n2: [7411] } }'],
  [['--nodes', 'n1,n2'], '{ ports: { n1: [8080], n2: [8080] } }'],
  [['--port', '81'], "clientNodes: ['front']"],
])('%j gives the client nodes a port', async (flags, expected) => {
  const services = 'services: { n1: { image: s }, n2: { image: s }, front: { image: p, ports: [80, 81] } }';
  writeFileSync(join(folder, 'compose.yaml'), services);
  await runCli(folder, ['new', 'shop', '--compose', 'compose.yaml', ...flags]);
  expect(readFileSync(join(folder, 'pitchpole.config.ts'), 'utf8')).toContain(expected);
  expect(await patterns()).toMatchObject([{ name: 'shop' }]);
});

test('--workload also applies to a Compose file, and one without a template points to the alternatives', async () => {
  writeFileSync(join(folder, 'compose.yaml'), 'services: { a: { image: a, ports: [80] } }');
  const create = (workload: string) =>
    runCli(folder, ['new', 's', '--compose', 'compose.yaml', '--workload', workload]);
  expect(await create('kafka')).toMatchObject({ code: 64, err: expect.stringContaining('reference/workloads.md') });
  await create('register');
  expect(readFileSync(join(folder, 'pitchpole.config.ts'), 'utf8')).toContain('register: httpClient(');
});

test('a library gets a module, unless a file has its name', async () => {
  writeFileSync(join(folder, 'taken.pitchpole.ts'), 'mine');
  expect((await runCli(folder, ['new', 'taken', '--implements', 'retry'])).code).toBe(64);
  expect(readFileSync(join(folder, 'taken.pitchpole.ts'), 'utf8')).toBe('mine');
  await runCli(folder, ['new', 'pay', '--implements', 'retry']);
  expect(readFileSync(join(folder, 'pitchpole.config.ts'), 'utf8')).toMatch(/module: .*guesses/s);
  expect(await patterns()).toMatchObject([{ name: 'pay', nodes: 1 }]);
});

test('never overwrites a config file', async () => {
  writeFileSync(join(folder, 'pitchpole.config.ts'), 'export default {};');
  expect(await runCli(folder, ['new', 'store'])).toMatchObject({ code: 64, err: expect.stringContaining('already') });
  expect((await runCli(folder, ['new', 'My Store'])).code).toBe(64);
});
