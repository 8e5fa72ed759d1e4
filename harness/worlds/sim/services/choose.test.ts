import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { ServiceProgram } from '#harness/core/model/stack/service-program';
import type { Target } from '#harness/core/model/target';
import { HarnessError } from '#harness/core/util/errors';
import { findPostgres, findRedis } from '../lockstep/requirements.ts';
import { lacksServers } from '../lockstep/testing/available.ts';
import { choosePrograms } from './choose.ts';
import { planOf } from './plan.ts';

interface Case {
  readonly program?: ServiceProgram;
  readonly survivesPowerLoss?: boolean;
}

/** What runs if the image can be had, and what if it cannot. */
async function choicesFor(settings: Partial<SystemContainer>, { program = {}, survivesPowerLoss }: Case = {}) {
  const container = () => ({ image: 'app', ports: [], ...settings });
  const target = { name: 'shop', system: { container, programs: () => ({ n: program }), survivesPowerLoss } };
  const plans = planOf(target as unknown as Target, {}, ['n']);
  const absent = new HarnessError({ code: 'missing', message: 'There is no such image.', hint: '' });
  const choiceWith = (whyNoImage?: HarnessError) =>
    choosePrograms(target as unknown as Target, plans, ['n'], async () => whyNoImage).then(
      ({ plans, standIns }) => `${plans.n?.kind}${standIns.n === undefined ? '' : ' as a stand-in'}`,
      (error: unknown) => (error instanceof HarnessError ? 'refused' : Promise.reject(error)),
    );
  return [await choiceWith(), await choiceWith(absent)];
}

describe('Node.js', () => {
  const major = Number.parseInt(process.versions.node, 10);
  const mounts = [{ from: new URL('../node/conformance/scripts', import.meta.url).pathname, to: '/app' }];
  const command = ['node', '/app/dns.cjs'];

  test.each([
    [`node:${major}-slim`, ['node', 'node']],
    [`node:${major + 2}.1.0-alpine`, ['linux', 'refused']],
    [`gcr.io/distroless/nodejs${major + 2}-debian12`, ['linux', 'refused']],
    ['node:hydrogen-slim', ['node as a stand-in', 'node as a stand-in']],
    ['node:lts-slim', ['node as a stand-in', 'node as a stand-in']],
  ])('for %s, the simulator runs %j', async (image, expected) => {
    expect(await choicesFor({ image, mounts, command })).toEqual(expected);
    const build = { context: '/', inline: `FROM ${image}` };
    expect(await choicesFor({ build, mounts, command }), 'as a base image').toEqual(expected);
  });

  test('compiled code that is older than its sources does not run', async () => {
    const context = mkdtempSync(join(tmpdir(), 'pitchpole-stale-'));
    onTestFinished(() => rmSync(context, { recursive: true }));
    for (const name of ['package.json', 'src/main.ts', 'src/db/pay.ts', 'dist/main.js', 'dist/db/pay.js']) {
      mkdirSync(dirname(join(context, name)), { recursive: true });
      writeFileSync(join(context, name), '{}');
      utimesSync(join(context, name), 1000, 1000);
    }
    const inline = `FROM node:${major}\nWORKDIR /srv\nCOPY package.json .\nCOPY src src\nRUN npx tsc\nCMD ["node", "dist/main"]`;
    expect(await choicesFor({ build: { context, inline } })).toEqual(['node', 'node']);
    utimesSync(join(context, 'src/db/pay.ts'), 2000, 2000);
    expect(await choicesFor({ build: { context, inline } })).toEqual(['linux', 'refused']);
  });

  test('another version needs more than an `entry`', async () => {
    const container = { image: `node:${major + 2}`, mounts, command };
    const entry = `${mounts[0]?.from}/dns.cjs`;
    expect(await choicesFor(container, { program: { entry } })).toEqual(['refused', 'refused']);
    expect(await choicesFor(container, { program: { entry, ignore: ['image'] } })).toContain('node as a stand-in');
  });
});

describe.skipIf(lacksServers("the choice of this machine's servers"))('a database server', () => {
  test('of another major version runs from its image, or not at all', async () => {
    expect(await choicesFor({ image: `postgres:${findPostgres().major}-alpine` })).toEqual(['postgres', 'postgres']);
    expect(await choicesFor({ image: 'postgres' })).toEqual(Array(2).fill('postgres as a stand-in'));
    for (const image of ['postgres:99', 'postgres:9.6', 'redis:5', 'valkey/valkey:99'])
      expect(await choicesFor({ image }), image).toEqual(['linux', 'refused']);
    expect(await choicesFor({ image: 'postgres:99' }, { program: { server: 'postgres' } })).toContain('refused');
  });

  test('runs from its image if it can, for power cuts and for the modules of Redis', async () => {
    const postgres = { image: `postgres:${findPostgres().major}` };
    expect(await choicesFor(postgres, { survivesPowerLoss: true })).toEqual(['linux', 'postgres']);
    expect(await choicesFor(postgres, { survivesPowerLoss: true, program: { args: [] } })).toEqual([
      'postgres',
      'postgres',
    ]);
    const isRedis = findRedis('Redis').product === 'Redis';
    expect(await choicesFor({ image: 'redis:alpine' })).toEqual(['linux', isRedis ? 'redis as a stand-in' : 'refused']);
  });
});
