/** Runs the Python and Java example clients against a small store on loopback. Go compiles slowly, so the release suite has it. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clientProgram } from '../../api/index.ts';
import { runRegister } from '../testing/loopback.ts';
import { root } from '../testing/program.ts';

const examples = join(root, 'examples/clients');

test('Python, one process per client: a correct store passes and a stale one fails', async ({ skip }) => {
  if (spawnSync('python3', ['--version']).status !== 0) skip('python3 is not installed');
  const client = clientProgram(['python3', join(examples, 'client.py')]);
  const { outcomes, ...good } = await runRegister(client);
  expect(good).toEqual({ swap: { type: 'fail', error: 'precondition' }, valid: 'valid', doubts: [], anomalies: [] });
  expect([...outcomes]).toEqual(expect.arrayContaining(['read ok', 'write ok', 'cas ok']));
  expect((await runRegister(client, { stale: true })).valid).toBe('invalid');
});

test('Java, one process for all clients', { tags: 'release' }, async ({ skip }) => {
  if (spawnSync('javac', ['-version']).status !== 0) skip('no JDK is installed');
  const client = clientProgram(['java', join(examples, 'Client.java')], { shared: true });
  const { outcomes, ...good } = await runRegister(client);
  expect(good).toEqual({ swap: { type: 'fail', error: 'precondition' }, valid: 'valid', doubts: [], anomalies: [] });
  expect([...outcomes]).toEqual(expect.arrayContaining(['read ok', 'write ok', 'cas ok']));
});

test.skipIf(process.platform !== 'linux')(
  'killing pitchpole with SIGKILL leaves no client program behind',
  async () => {
    const answer =
      "(line) => { const { id } = JSON.parse(line); if (id) console.log(JSON.stringify({ id, type: 'ok', output: process.pid })); }";
    const program = `require('node:readline').createInterface({ input: process.stdin }).on('line', ${answer}); setInterval(() => {}, 1000);`;
    const tester = `
    import { clientProgram } from ${JSON.stringify(join(root, 'dist/api/index.js'))};
    const connection = { node: 'n1', nodes: ['n1'], address: () => 'a:1', after() {} };
    const client = clientProgram([process.execPath, '-e', ${JSON.stringify(program)}])(connection, {});
    client.invoke({ action: 'read', input: null }, ({ output }) => console.log(output));
    setInterval(() => {}, 1000);`;
    const child = spawn(process.execPath, ['--input-type=module', '-e', tester], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [pid] = (await once(child.stdout, 'data')) as [Buffer];
    const left = `/proc/${Number(String(pid))}`;
    expect(existsSync(left)).toBe(true);
    child.kill('SIGKILL');
    await expect.poll(() => existsSync(left), { timeout: 60_000 }).toBe(false);
  },
);
