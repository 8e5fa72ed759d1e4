/** `--search` finds the stale read of the Raft example and shrinks it. Its steps then check the fix. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { linkPackage, useProject } from '../docs/guides/project.ts';
import { program } from '../testing/program.ts';

const secret = 'correct-horse-battery-staple';

/** The example for any number of nodes, with a line of log. */
const server = readFileSync(new URL('../../examples/raft/app/raft.mjs', import.meta.url), 'utf8')
  .replace("['n1', 'n2', 'n3']", "process.env.PEERS.split(',')")
  .replace(
    'applyUpTo(follower.match)',
    'if (followers.filter(({ match }) => match >= follower.match).length + 1 >= majority) $&',
  )
  .replace('majority = 2;', "majority = peers.length / 2 + 1; console.log('<b>started with', process.env.API_TOKEN);");

const config = `import { consensus, defineService } from 'pitchpole';
const serviceOf = (name, nodes) => defineService({
  name,
  nodes,
  container: (node, all) => ({
    image: 'node:lts-slim',
    command: ['node', '/app/raft.mjs'],
    mounts: [{ from: new URL('./raft.mjs', import.meta.url), to: '/app/raft.mjs' }],
    environment: { PEERS: all.join(), FIXED: process.env.FIXED ?? '0', API_TOKEN: '${secret}' },
    ports: [8080],
    dataFolder: '/data',
  }),
  programs: {},
  inspect: '/status',
  leads: (state) => state.role === 'leader' && { term: state.term },
  ...(process.env.BEHIND && { progress: (state) => (state.role === 'leader' ? 10 : 5), scenario: { recoverWithin: '10s' } }),
  implements: consensus({
    electionTimeout: '1s',
    survives: 'power-loss',
    client: { write: ({ key, input, put }) => put('/kv/' + key, input), read: ({ key, get }) => get('/kv/' + key) },
  }),
});
export default { builtIn: false, world: 'sim', workers: 1, targets: [serviceOf('kv', 3), serviceOf('listed', ['a', 'b', 'c'])] };`;

const project = useProject((folder) => {
  linkPackage(folder);
  writeFileSync(join(folder, 'raft.mjs'), server);
  writeFileSync(join(folder, 'pitchpole.config.mjs'), config);
});

function pitchpole(line: string, variables = {}): { readonly status: number | null; readonly text: string } {
  const options = { cwd: project(), env: { ...process.env, NO_COLOR: '1', ...variables }, encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...line.split(' ')], options);
  return { status, text: stdout + stderr };
}

const read = (file: string): string => readFileSync(join(project(), file), 'utf8');
const testIn = (folder: string) => (JSON.parse(read(`${folder}/result.json`)) as SuiteResult).findings[0]?.tests[0];

/** Replays a history, and returns the new one. */
const replayed = (file: string, variables = {}): string =>
  readFileSync(/history {2}(.*)/.exec(pitchpole(`replay ${file}`, variables).text)?.[1] ?? '', 'utf8');

let found: ReturnType<typeof pitchpole>;
let shrunkFile: string;
beforeAll(() => {
  found = pitchpole('run kv/generated --search 2m --seed 1 --results found --reporter list,html,junit,github');
  shrunkFile = /npx pitchpole replay (\S+)/.exec(found.text)?.[1] ?? '';
}, 300_000);

test('a follower whose progress stays behind fails the run', () => {
  const { status, text } = pitchpole('replay kv/generated --seed 1 --duration 1s', { BEHIND: '1', FIXED: '1' });
  expect(text).toMatch(/Diverged replicas: .* stayed at 5, although the leader n\d was at 10/);
  expect(status).toBe(1);
});

test('the failure is shrunk to a few steps', () => {
  const { steps, run } = testIn('found')?.shrunk ?? {};
  expect([found.status, run?.anomalies, shrunkFile]).toEqual([1, ['stale-read'], `found/${run?.file}`]);
  expect(steps).toBeLessThanOrEqual(5);
  expect(run?.operations).toBeLessThanOrEqual(50);
});

test('every report has its steps, the states of the nodes, and their masked logs', () => {
  const page = read('found/kv-generated.html');
  expect(page).toMatch(/Stale read.*data-id="step1".*The nodes at.*role.*Log of n1.*started with/s);
  expect(found.text).toMatch(/leader, term \d+ +until at least/);
  const files = ['junit.xml', 'summary.md'].map((name) => read(`found/${name}`));
  for (const text of [found.text, ...files]) {
    expect(text).toMatch(
      / 1\. [^✕]*✕.*violation shows.*stale.*\s+The nodes at that time:\s+n1.*role.*\s+.*started with/,
    );
  }
  for (const text of [found.text, page, ...files]) expect(text).not.toContain(secret);
  for (const text of [page, ...files]) expect(text).not.toContain('<b>started');
});

test('the shrunk run replays byte for byte, although no seed draws its steps', () => {
  expect(replayed(shrunkFile)).toBe(read(shrunkFile));
});

test.each([
  ['0', 1, /[1-3] of 3 trials failed/],
  ['1', 0, /PASS \(partial\).*0 of 3 trials failed.*check a fix with the history/s],
])('its steps are played with other timings, also from a renamed copy, with FIXED=%s', (FIXED, status, count) => {
  writeFileSync(join(project(), 'regression.jsonl'), read(shrunkFile));
  expect(pitchpole('replay regression.jsonl --seeds 3', { FIXED })).toEqual({
    status,
    text: expect.stringMatching(count),
  });
});

test('the command that is offered for checking a fix passes the fix without that reservation', () => {
  const [, original] = /pitchpole replay (\S+).*\n +To check a fix/.exec(found.text) ?? [];
  expect(pitchpole(`replay ${original} --seeds 2`, { FIXED: '1' })).toEqual({
    status: 0,
    text: expect.not.stringContaining('shrunk'),
  });
});

test('with --nodes 5, the contract reads all five, in a worker and in a replay', () => {
  pitchpole('run kv/generated --search 1ms --seed 1 --nodes 5 --results five', { FIXED: '1' });
  const { search, shown } = testIn('five') ?? {};
  expect(search?.coverage.goals).toContainEqual(expect.objectContaining({ id: 'read n5' }));
  expect(replayed(`five/${shown?.file}`, { FIXED: '1' })).toBe(read(`five/${shown?.file}`));
});

test('only the flag changes the nodes of a contract', () => {
  expect(pitchpole('run kv/generated', { PITCHPOLE_NODES: '5' }).text).toContain('Use --nodes');
});

test.each([
  ['run listed/generated --nodes 5', /--nodes does not apply.*`nodes: 3`/s],
  ['run kv/split-brain --search 1s', /--search does not apply/],
  ['run kv/generated --search 1s --seeds 2', /--seeds does not apply/],
  ['replay kv/generated --seed 1 --seeds 2', /no stored steps/],
])('`%s` is refused', (line, message) => {
  expect(pitchpole(line)).toEqual({ status: 64, text: expect.stringMatching(message) });
});
