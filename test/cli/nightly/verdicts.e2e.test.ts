/** Every selected service ends with a verdict, whatever happens to another one or to the job. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { tinyConfig } from '#cli/testing/tiny-config';
import { linkPackage } from '../../docs/guides/project.ts';
import { run } from '../../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-verdicts-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
linkPackage(folder);

const files = {
  'relay.mjs': `
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
const { MODE } = process.env;
if (MODE === 'dead') throw new Error('##[error]from the target');
createServer(async (request, response) => {
  if (request.method !== 'POST') return response.end();
  if (MODE.startsWith('http')) return response.writeHead(Number(MODE.slice(4))).end();
  const body = await text(request);
  let status = 500;
  for (let left = MODE === 'eager' ? 3 : 2; left > 0 && status >= 500; left--)
    ({ status } = await fetch('http://pay.example/', { method: 'POST', body }));
  response.writeHead(status).end();
}).listen(8080);`,
  'pitchpole.config.ts': `
import { composeFile, defineService, retry } from 'pitchpole';
const targets = process.env.SERVICES.split(' ').map((name) => defineService({
  name, ...composeFile(name + '.yaml'), stubs: { 'pay.example': { as: 'sink' } },
  implements: retry({
    dependency: 'pay.example', attempts: 2, deadline: name === 'slow' ? '600s' : '2s',
    client: { call: ({ key, post }) => post('/pay', { key }) },
  }),
}));
const knownFailures = process.env.SERVICES.includes('dead') ? [{ pattern: 'dead/retry-storm', until: '2999-01-01' }] : [];
export default { targets, knownFailures, builtIn: false, world: 'sim', workers: 1, seeds: 1, scenario: 'long-outage', reporter: ['list', 'junit', 'github', 'html'] };`,
  'flows.config.ts': `
import { composeFile, defineService, flow } from 'pitchpole';
const actions = { buy: flow().step('pay', ({ post }) => post('/pay', {})).read('paid', ({ get }) => get('/pay')) };
const targets = process.env.SERVICES.split(' ').map((name) => defineService({ name, ...composeFile(name + '.yaml'), actions }));
export default { targets, builtIn: false, world: 'sim' };`,
  'tiny.config.ts': tinyConfig(),
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

/** The simulator refuses a service with a memory limit. */
function runServices(services: string, words: string, limited = 'limited') {
  for (const name of services.split(' ')) {
    const api = {
      image: 'node:lts-slim',
      command: ['node', '/relay.mjs'],
      volumes: ['./relay.mjs:/relay.mjs:ro'],
      ports: ['127.0.0.1::8080'],
      environment: { MODE: name },
      ...(name.startsWith(limited) && { mem_limit: '256m' }),
    };
    writeFileSync(join(folder, `${name}.yaml`), JSON.stringify({ services: { api } }));
  }
  return run(words.split(' '), folder, { SERVICES: services, GITHUB_ACTIONS: 'true' });
}

const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
const outcomesIn = (results: string): string[] =>
  JSON.parse(read(`${results}/result.json`)).findings.map(({ outcome }: { outcome: string }) => outcome);

test('a service that was not tested is named with the reason, and the job is not green', async () => {
  const { code, out, err } = await runServices('good limited slow', 'run --budget 60s --results skipped');
  expect([code, outcomesIn('skipped')]).toEqual([2, ['PASS', 'SKIPPED', 'SKIPPED']]);
  for (const report of [out, err, read('skipped/summary.md'), read('skipped/index.html')])
    expect(report).toMatch(/limited was not tested.*mem.*limit.*slow was not tested.*--budget/s);
  expect(read('skipped/junit.xml')).toMatch(/"limited".*mem_limit.*"slow".*--budget/s);
  const script =
    "import('pitchpole/test').then(({ holds }) => holds('slow', { settings: { budget: '1s' } })).catch(console.log)";
  const env = { ...process.env, SERVICES: 'slow' };
  expect(execFileSync(process.execPath, ['-e', script], { cwd: folder, env, encoding: 'utf8' })).toContain('--budget');
});

test('a broken service is an error beside the results of the others, even as a known failure', async () => {
  const { code, out, err } = await runServices('http404 dead good', 'run --results broken');
  expect([code, outcomesIn('broken')]).toEqual([70, ['ERROR', 'ERROR', 'PASS']]);
  expect(err).toMatch(/^::error title=dead/m);
  expect(out).toContain('from the target');
  expect(out).not.toContain('##[');
});

test.each([
  ['http404', 64],
  ['http500', 2],
  ['limited limited2', 64],
])('%s alone exits with %d', { tags: 'release' }, async (service, code) => {
  expect((await runServices(service, 'run')).code).toBe(code);
});

test('a named service that a filter leaves out is not tested', { tags: 'release' }, async () => {
  const { code, out } = await runServices('good eager', 'run good eager --grep good');
  expect([code, out]).toEqual([2, expect.stringMatching(/eager was not tested.*--grep good/)]);
});

test('any shard keeps the log of a failed start, and the merged report points to its own copy', {
  tags: 'release',
}, async () => {
  await runServices('dead', 'run --seeds 2 --shard 2/2 --results second');
  const { out } = await runServices('dead', 'merge second --results logs');
  expect(read(/Its log is \S+\/(logs\/\S+\.log)/.exec(out)?.[1] ?? '')).toContain('from the target');
});

test('a looser promise is no fix', { tags: 'release' }, async () => {
  writeFileSync(join(folder, 'loose.config.ts'), files['pitchpole.config.ts'].replace('attempts: 2', 'attempts: 3'));
  await runServices('eager', 'run --nights nights');
  const { code, out } = await runServices('eager', 'run --nights nights --config loose.config.ts');
  expect([code, out]).toEqual([0, expect.stringContaining('not retested')]);
});

test('a mistyped flag is refused, also for several services', { tags: 'release' }, async () => {
  const { code, err } = await runServices('good eager', 'run --config flows.config.ts --action biy');
  expect([code, err]).toEqual([64, expect.stringContaining('there is no action `biy`')]);
});

test('a failure is explained once, and merge keeps its shrunk run and what a shard did not test', {
  tags: 'release',
}, async () => {
  const { out } = await runServices('good eager', 'run --seeds 2 --shard 1/2 --results shards/1', 'good');
  expect(out.match(/Retry storm: /g)).toHaveLength(1);
  await runServices('good eager', 'run --seeds 2 --shard 2/2 --results shards/2');
  await runServices('good eager', 'merge shards --results merged');
  expect(JSON.parse(read('merged/result.json'))).toMatchObject({
    missing: ['shard 1/2 did not test good'],
    findings: [
      { outcome: 'INCONCLUSIVE' },
      { tests: [{ failedSeeds: [1, 2], shrunk: { run: { valid: 'invalid' } } }] },
    ],
  });
});

test.each([
  ['SIGTERM', 'npx', 'sh'],
  ['SIGKILL', 'npx', 'sh'],
  ['SIGINT', 'the group', 'bash'],
])('%s to %s leaves a report', async (signal, receiver, shell) => {
  const words = `--script-shell=${shell} pitchpole run mine/good --config tiny.config.ts --seeds 1000000 -j 1 --results ${signal}`;
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
  const child = spawn('npx', words.split(' '), {
    cwd: folder,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const pid = child.pid as number;
  onTestFinished(() => {
    if (child.stdout.readable) process.kill(-pid, 'SIGKILL');
  });
  await once(child.stdout, 'data');
  process.kill(receiver === 'npx' ? pid : -pid, signal);
  await once(child, 'close');
  expect(read(`${signal}/index.html`)).toContain('Interrupted: these are');
});

test('a downloaded report of an error is replaced without its hidden manifest, but a changed log is not', {
  tags: 'release',
}, async () => {
  await runServices('dead', 'run --shard 1/1 --results dead-shard');
  await runServices('dead', 'merge dead-shard --results downloaded');
  const report = join(folder, 'downloaded');
  const again = async () => {
    rmSync(join(report, '.manifest.json'));
    return (await runServices('dead', 'run --last-failed --results downloaded')).code;
  };
  expect(await again()).toBe(70);
  for (const name of readdirSync(report).filter((one) => one.endsWith('.log')))
    writeFileSync(join(report, name), 'my notes');
  expect(await again()).toBe(64);
});
