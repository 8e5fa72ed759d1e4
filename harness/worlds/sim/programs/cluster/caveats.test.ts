import { expect, test } from 'vitest';
import { caveatsIn, doubtsIn } from '#harness/core/faults/caveats';
import type { FaultSpec } from '#harness/core/faults/faults';
import { witnessesIn } from '#harness/core/test/witnesses';
import { lacksOf } from '#test/testing/witnesses';
import { nodeProgram } from '../../node/program.ts';
import { writeProject } from '../../node/testing/project.ts';
import { scripted } from '../testing/bed.ts';
import { deployed, ms, startToy } from '../testing/toy-system.ts';

const damage: FaultSpec = { kind: 'disk-rot', nodes: ['api'], corruption: { kind: 'truncate', bytes: 1 } };
const power: FaultSpec = { kind: 'power', nodes: ['api'] };

test.each([
  ['appendFileSync', damage, [expect.stringContaining('`/tmp/log-*`')]],
  ['writeFileSync', damage, []],
  // All its files are on the simulated disk.
  ['appendFileSync', power, []],
])('a Node.js program that reads a file outside its data folder after %s (%#)', async (write, fault, lacks) => {
  const source = `const fs = require('fs');
    fs.mkdirSync('/data', { recursive: true });
    for (const path of ['/data/log', '/tmp/log-1']) fs.${write}(path, 'entry'), fs.readFileSync(path);
    setInterval(() => {}, 1000);`;
  const api = deployed(nodeProgram(writeProject({ 'main.cjs': source })), { dataFolder: '/data' });
  const { cluster, play, history } = await startToy({ programs: { api } });
  await play(async () => {
    await cluster.sleep(100 * ms);
    await (await cluster.inject(fault)).heal();
    await cluster.sleep(100 * ms);
  });
  expect(lacksOf({ witnesses: witnessesIn(history()) })).toEqual(lacks);
});

test.each([
  [{}, 1, 0],
  [{ memory: 2 ** 26 }, 0, 1],
])('outgrowing the memory of a container with %j gives %i caveats and %i doubts', async (settings, caveats, doubts) => {
  const greedy = scripted((machine) => machine.limits.measured(2 ** 30, 0));
  const { cluster, play, history } = await startToy({ programs: { api: deployed(greedy, settings) } });
  await play(() => cluster.sleep(ms));
  expect([caveatsIn(history()).length, doubtsIn(history()).length]).toEqual([caveats, doubts]);
});
