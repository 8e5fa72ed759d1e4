/** The Raft example through the built command line, in the simulator. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { storeTemplates } from '../../cli/scaffold/stores.ts';
import { runCli } from '../../cli/testing/run-cli.ts';
import { contracts } from '../../workloads/contracts/index.ts';
import { linkPackage, useProject } from '../docs/guides/project.ts';
import { program, root } from '../testing/program.ts';

const project = useProject((folder) => {
  linkPackage(folder);
  cpSync(join(root, 'examples/raft'), join(folder, 'raft'), { recursive: true });
});

function node(folder: string, ...args: string[]) {
  const options = { cwd: join(project(), folder), env: { ...process.env, NO_COLOR: '1' }, encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  return { status, text: stdout + stderr };
}
const pitchpole = (line: string) => node('raft', program, ...line.split(' '));

test('every reporter lists every pattern, and a failure shrinks and replays', () => {
  const reporters = '--reporter list --reporter html --reporter junit';
  const { status, text } = pitchpole(`run kv -w sim --seed 1 --seeds 1 --budget 3s --results out ${reporters}`);
  expect(status, text).toBe(1);
  const out = join(project(), 'raft/out');
  const [html = '', junit = '', json = ''] = ['index.html', 'junit.xml', 'result.json'].map((name) =>
    readFileSync(join(out, name), 'utf8'),
  );
  for (const output of [text, html, junit, json]) {
    for (const part of ['Stale read', 'the hook `snapshot`', 'the hook `transfer`', 'busy host', 'raise --budget'])
      expect(output.replace(/<\/?code>/g, '`')).toContain(part);
  }
  for (const output of [text, html, junit]) expect(output).toContain('SKIPPED (not checkable)');
  for (const output of [text, junit]) expect(output).toMatch(/#\d+ write .*✕.* #\d+ read /s);
  expect(junit).toContain('the cause is not known. Usual prevention');
  const details = /^✕ kv\/split-brain .*?report /ms.exec(text)?.[0];
  expect(details?.split('\n').length).toBeLessThanOrEqual(15);
  // The page has a shrunk run too, whose operations have other numbers.
  const [page] = readFileSync(join(out, 'kv-split-brain.html'), 'utf8').split('class="particulars"');
  expect(page).toContain(/✕.* (#\d+ read \w+)/.exec(details ?? '')?.[1]);
  expect(page).toContain('kv broke its consensus contract');
  for (const file of readdirSync(out).filter((name) => /leader-paused\.(shrunk|fixed\.0x\w+)\.jsonl$/.test(name))) {
    expect(pitchpole(`check out/${file}`).text).not.toMatch(/(results|unpromised) was skipped/);
    expect(pitchpole(`replay out/${file}`)).toEqual({ status: 1, text: expect.stringContaining('stale-read') });
  }
  expect(text).toMatch(/shrunk +to \d of/);
});

test.each([
  ['run kv --list', 0, /leader-in-minority +4 s/],
  ['run kv/log-compaction -w sim', 2, /needs the hook `snapshot`/],
  ['run kv --list --scenario leader-dies', 0, /each scenario \(1\)/],
  ['run kv/split-brain --scenario generated', 64, /belongs to `kv\/generated`/],
  ['run kv --scenario leader-dyes', 64, /leader-dies/],
  ['run kv --scenario leader-dies --scenario all-killed', 64, /Give this flag once/],
  ['run kv --list --duration 20m', 0, /leader-in-minority +4 s.*generated +1200 s/s],
  ['run kv/split-brain --duration 5m', 64, /--duration does not apply/],
  ['replay kv/split-brain --scenario leader-paused --seed 1 -w sim', 1, /stale-read/],
  ['run kv --rate 5', 64, /--rate does not apply/],
])('%s exits with %i', (line, status, text) => {
  expect(pitchpole(line)).toEqual({ status, text: expect.stringMatching(text) });
});

test("--image with a mechanism's name points to `new`", () => {
  expect(node('', program, 'run', 'lock', '--image', 'mine').text).toContain('--implements lock');
});

test('each skeleton type-checks against the package', async () => {
  const mechanisms = [...contracts.keys(), ...storeTemplates.keys()];
  for (const mechanism of mechanisms) {
    mkdirSync(join(project(), mechanism));
    await runCli(join(project(), mechanism), ['new', 'mine', '--implements', mechanism, '--image', 'mine']);
  }
  const files = mechanisms.map((mechanism) => `${mechanism}/pitchpole.config.ts`);
  const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext'];
  expect(node('', join(root, 'node_modules/typescript/bin/tsc'), ...flags, ...files)).toEqual({ status: 0, text: '' });
});

test('a vote that is not saved is a split brain, although no node logs its election, and the last step ends the second leader', () => {
  const folder = join(project(), 'forgetful');
  cpSync(join(root, 'examples/raft'), folder, { recursive: true });
  const server = readFileSync(join(folder, 'app/raft.mjs'), 'utf8')
    .replace("process.env.FIXED === '1'", 'true')
    .replace('save({ vote: from })', 'state.vote = from');
  writeFileSync(join(folder, 'app/raft.mjs'), server);
  const steps = [
    { role: 'all', move: 'slow', byMs: 45 },
    { trigger: 'acknowledgement', role: 'leader', move: 'leave', by: 'kill' },
    { trigger: 'leader', role: 'cause', move: 'restart-without', by: 'kill' },
    { trigger: 'leader', role: 'leader', move: 'restart', by: 'kill' },
  ];
  writeFileSync(join(folder, 'vote.steps.yaml'), JSON.stringify({ test: 'kv/generated', rounds: [{ steps }] }));
  const { status, text } = node('forgetful', program, ...'run vote.steps.yaml -w sim --seed 1 --seeds 20'.split(' '));
  expect(status, text).toBe(1);
  expect(text).toMatch(/(\d+) of 20 trials failed: \1 with split-brain/);
});
