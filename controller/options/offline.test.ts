/** `offline`, from the command line to a mock engine. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import { type MockEngine, mockEngine } from '../../harness/worlds/docker/testing/mock-engine.ts';

let engine: MockEngine;
beforeEach(async () => {
  engine = await mockEngine({
    '/version': [200, { Version: '27.0.0', ApiVersion: '1.46' }],
    '/containers/json': [200, []],
    '/networks': [200, []],
    '/volumes': [200, { Volumes: [] }],
    // Without a base image, pitchpole would download packages to build one.
    '/images/pitchpole/base': [200, { Config: {} }],
    '/images/create': [500, { message: 'the mock has no registry' }],
  });
  vi.stubEnv('DOCKER_HOST', `unix://${engine.socketPath}`);
  vi.stubEnv('DOCKER_CONFIG', engine.folder);
  vi.stubEnv('PITCHPOLE_OFFLINE', undefined);
});
afterEach(() => {
  engine.close();
  vi.unstubAllEnvs();
});

/** A target whose image is pulled if possible, and otherwise built. The mock refuses both. */
const target = `{
  name: 'store', kind: 'system', worlds: ['docker'], roles: () => ({ n1: 'node' }), defaultNodes: 1, reference: {},
  clients: { register: () => ({}) },
  system: {
    image: { name: 'store', packages: [], published: 'registry.invalid/store' },
    container: () => ({ image: 'store', ports: [80] }),
  },
  patterns: [{ id: 'store/none', title: 'No faults', worlds: ['docker'], flaws: [], controls: [{
    name: 'none', about: 'No faults',
    scenario: { workload: 'register', concurrency: 1, rate: 1, duration: 1e9, settle: 0, observeEvery: 1e9, faults: [], checkers: [] },
  }] }],
}`;

const writeConfig = (keys = '') =>
  writeFileSync(
    join(engine.folder, 'pitchpole.config.ts'),
    `export default { builtIn: false, targets: [${target}], ${keys} };`,
  );
const type = (line: string, variables = {}) => runCli(engine.folder, line.split(' '), variables);

/** Runs a command that needs the image, and returns whether it tried to pull it. */
async function pulls(line: string, variables = {}): Promise<boolean> {
  const before = engine.requests.length;
  const { out, err } = await type(line, variables);
  const paths = engine.requests.slice(before).map(({ path }) => path.split('?')[0]);
  expect(paths, out + err).toContain('/build');
  expect(process.env.PITCHPOLE_OFFLINE).toBeUndefined();
  return paths.includes('/images/create');
}

it.each(['images build', 'doctor store', 'run -w docker', 'replay store/none --seed 1 -w docker'])(
  '`%s` pulls an image only without --offline',
  async (line) => {
    writeConfig();
    expect([await pulls(`${line} --offline`), await pulls(line)]).toEqual([false, true]);
  },
);

it('the config key prevents pulls, unless the environment overrides it', async () => {
  writeConfig('offline: true');
  expect([await pulls('images build'), await pulls('images build', { PITCHPOLE_OFFLINE: 'no' })]).toEqual([
    false,
    true,
  ]);
});

it.each(['run', 'test'])('`%s --offline` is in effect while the config file reads Compose files', async (command) => {
  vi.stubEnv('PITCHPOLE_OFFLINE', '0');
  writeConfig('["seen_" + process.env.PITCHPOLE_OFFLINE]: true');
  expect((await type(`${command} --offline`)).err).toContain('unknown key `seen_1`');
  expect(process.env.PITCHPOLE_OFFLINE).toBe('0');
});

it('--show-config attributes the config key to the config file', async () => {
  writeConfig('offline: true');
  expect((await type('run --show-config', process.env)).out).toMatch(/^offline +true +config$/m);
});
