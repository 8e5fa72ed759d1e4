import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { NodeFactory } from '../../core/model/node.ts';
import type { Json } from '../../core/model/types.ts';
import { createToyWorld } from '../toy.fixture.ts';
import { loadLibrary } from './library.ts';

/** Tries again after a while, as libraries do: with a promise, a timer, a date and chance. */
const patience = `
const { setTimeout: sleep } = require('node:timers/promises');
let calls = 0;
exports.insist = async (attempt, waitMs) => {
  const began = Date.now();
  for (let tries = 1; ; tries++) {
    try {
      await attempt(tries);
      return { tries, calls: ++calls, tookMs: Date.now() - began, year: new Date().getFullYear(), luck: Math.random(), id: crypto.randomUUID() };
    } catch {
      await sleep(waitMs);
    }
  }
};
exports.clocks = () => new Promise((resolve) => {
  const seen = [];
  const beat = setInterval(() => seen.push(performance.now()), 250);
  const never = setTimeout(() => seen.push('never'), 600);
  setTimeout(() => { clearInterval(beat); clearTimeout(never); resolve(seen.map((ms) => Math.round(ms - seen[0]))); }, 590);
});
`;

let folder = '';
let from = '';

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'library-'));
  from = pathToFileURL(join(folder, 'node.js')).href;
  writeFileSync(join(folder, 'patience.js'), patience);
  writeFileSync(join(folder, 'dialler.js'), "require('node:net').connect(1);");
});
afterAll(() => rmSync(folder, { recursive: true }));

interface Patience {
  insist(attempt: (tries: number) => Promise<void>, waitMs: number): Promise<Json>;
  clocks(): Promise<Json>;
}

const patient: NodeFactory = (environment) => {
  const { insist, clocks } = loadLibrary<Patience>('./patience.js', environment, from);
  const attempt = async (tries: number): Promise<void> => {
    if (tries < 4) throw new Error('not yet');
  };
  return {
    start() {},
    onMessage() {},
    onRequest(body, reply) {
      void (body === 'clocks' ? clocks() : insist(attempt, 5000)).then(reply);
    },
    inspect: () => null,
  };
};

/** Of which the nodes have started. */
async function patientWorld(seed = 1) {
  const made = createToyWorld({ seed, node: patient });
  await made.pass(10e6);
  return made;
}

async function insistOnce(seed: number) {
  const { world, ask } = await patientWorld(seed);
  const reply = (await ask('n1', 'insist', 60e9)) as { readonly body: { readonly [name: string]: Json } };
  const told = { body: reply.body, at: world.now(), hash: world.hash() };
  await world.close();
  return told;
}

it('a library waits in simulated time, and one seed gives the same bytes', async () => {
  const first = await insistOnce(1);
  expect(first.body).toMatchObject({ tries: 4, calls: 1, year: 2025 });
  expect(Math.abs((first.body.tookMs as number) - 15_000)).toBeLessThanOrEqual(1);
  // Two ways through the network, and nothing for the promises.
  expect(first.at).toBeLessThan(15.02e9);
  expect(await insistOnce(1)).toEqual(first);
  expect((await insistOnce(2)).body.luck).not.toBe(first.body.luck);
});

it('intervals ring, and what is cleared does not', async () => {
  const { world, ask } = await patientWorld();
  expect(await ask('n1', 'clocks', 10e9)).toMatchObject({ body: [0, 250] });
  await world.close();
});

it('a process that starts again has a library that remembers nothing', async () => {
  const { world, ask } = await patientWorld();
  const calls = async () => ((await ask('n1', 'insist', 60e9)) as { body: { calls: number } }).body.calls;
  expect([await calls(), await calls()]).toEqual([1, 2]);
  const killing = world.cluster.kill(['n1']);
  let killed = false;
  void killing
    .then(({ heal }) => heal())
    .then(() => {
      killed = true;
    });
  await world.run(() => killed);
  expect(await calls()).toBe(1);
  await world.close();
});

it('a library that opens a socket is refused, by name', async () => {
  const dialler: NodeFactory = (environment) => loadLibrary('./dialler.js', environment, from);
  const { world, pass } = createToyWorld({ count: 1, node: dialler });
  await pass(1e9);
  expect(world.crashes.map(({ error }) => String(error))).toEqual([
    expect.stringContaining('`./dialler.js` asks for `node:net`, which no seed can reproduce'),
  ]);
  await world.close();
});
