import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import { settleWithNames } from './node-names.ts';

const world = 'process';

it('takes names from the flag, the environment or the config file, in that order', () => {
  const sources = [{ PITCHPOLE_NODES: 'b' }, { nodes: ['x', 'y', 'z'] }] as const;
  expect(settleWithNames({ world, nodes: 'n2, n1' }, ...sources)).toMatchObject({
    nodeNames: ['n2', 'n1'],
    settings: { nodes: 2 },
  });
  expect(settleWithNames({ world }, ...sources)).toMatchObject({ nodeNames: ['b'], origins: { nodes: 'environment' } });
  expect(settleWithNames({ world }, {}, sources[1]).nodeNames).toEqual(['x', 'y', 'z']);
  expect(settleWithNames({ world, nodeCount: '4' }, ...sources).nodeNames).toBeUndefined();
});

it.each([
  ['a,c2', 'reserved for a client'],
  ['a,seq-kv', 'reserved for a service'],
  ['constructor', 'reserved'],
  ['a,b,A', 'twice'],
  ['a,,b', 'empty name'],
  ['a,../b', 'not valid'],
  ['1,2', 'not valid'],
  ['3x', '`3x`'],
  [Array.from({ length: 100 }, (_, index) => `n${index}`).join(), 'lists 100 nodes'],
])('refuses list %#', (nodes, reason) => {
  expect(() => settleWithNames({ world, nodes }, {}, {})).toThrow(reason);
});

it('refuses names for a target, which names its own nodes', () => {
  expect(() => settleWithNames({ nodes: 'a,b' }, {}, {})).toThrow('`a,b`');
});

it('gives the names to the program, its logs and the rerun command', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-names-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  // Every ID is the same, so that the run fails and prints its rerun command.
  const program = `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    if (body.type === 'init') console.error(body.node_id + ' of ' + body.node_ids);
    console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, id: 1 } }));
  });`;
  writeFileSync(join(folder, 'node.cjs'), program);
  const flags = '-w unique-ids --nodes west,east.1 --concurrency 2n --time-limit 1 --out runs'.split(' ');
  const { code, out } = await runCli(folder, ['test', '--bin', `${process.execPath} node.cjs`, ...flags]);
  expect(out).toContain('--nodes west,east.1 ');
  expect(out).toContain('--concurrency 4');
  expect(code).toBe(1);
  const [run = ''] = readdirSync(join(folder, 'runs'));
  const log = readFileSync(join(folder, 'runs', run, 'program-unique-ids.east.1.log'), 'utf8');
  expect(log).toContain('east.1 of west,east.1');
});
