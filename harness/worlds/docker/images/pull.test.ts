import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { expect, onTestFinished, test } from 'vitest';
import { composeFile } from '../../compose/compose-file.ts';
import { socketCaller } from '../agent/engine-call.ts';
import { requireEngine } from '../engine/engine.ts';
import { mockEngine } from '../testing/mock-engine.ts';
import { imageExists, requireExternalImage } from './pull.ts';

/** An engine that pulled its only image two days ago, and has reached the registry's rate limit. */
async function limitedEngine(version: object = {}) {
  const LastTagTime = new Date(Date.now() - 48 * 3_600_000).toISOString();
  const mock = await mockEngine({
    '/version': [200, version],
    '/images/create': [429, { message: 'toomanyrequests' }],
    '/images/': [200, { Architecture: 'amd64', Metadata: { LastTagTime } }],
  });
  onTestFinished(mock.close);
  return { mock, engine: new Docker({ socketPath: mock.socketPath }) };
}

test.each([
  ['always', true],
  ['daily', true],
  ['every_1d12h', true],
  ['every_2d1h', false],
  ['weekly', false],
  ['missing', false],
])('with `pull_policy: %s`, an old image that cannot be pulled is refused: %s', async (policy, isRefused) => {
  const { mock, engine } = await limitedEngine();
  const file = join(mkdtempSync(join(mock.folder, 'project-')), 'compose.yaml');
  writeFileSync(file, `services: { db: { image: db.invalid/db, pull_policy: ${policy} } }`);
  const container = composeFile(file).container('db', [], {});
  const required = requireExternalImage(container.image, { engine, offline: false }, container);
  if (isRefused) await expect(required).rejects.toThrow(/as its pull policy demands.*429/);
  else expect(await required).toBe(container.image);
  expect(await requireExternalImage(container.image, { engine, offline: true }, container)).toBe(container.image);
});

test('the engine is asked for the platform of an image', async () => {
  const { mock, engine } = await limitedEngine();
  expect(await imageExists(engine, 'db', 'linux/x86_64')).toBe(true);
  const { searchParams } = new URL(`http://engine${mock.requests[0]?.path}`);
  expect(JSON.parse(searchParams.get('platform') ?? '')).toEqual({ os: 'linux', architecture: 'amd64' });
});

test.each([
  [{ ApiVersion: '1.41', MinAPIVersion: '1.12' }, '1.41'],
  [{ ApiVersion: '1.100', MinAPIVersion: '1.44' }, '1.56'],
  [{ ApiVersion: '1.100', MinAPIVersion: '1.90' }, '1.90'],
])('an engine with %j is called with the API %s, also by the fault agent', async (version, expected) => {
  const { mock, engine } = await limitedEngine(version);
  await requireEngine(engine);
  await imageExists(engine, 'db');
  await socketCaller(mock.socketPath)('GET', '/images/db/json');
  const calls = mock.requests.filter(({ path }) => path !== '/version');
  expect(calls.map(({ apiVersion }) => apiVersion)).toEqual([expected, expected]);
});
