/** Engines and hosts that differ from a rootful Docker on Linux, against a mock engine. */
import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { afterEach, expect, test, vi } from 'vitest';
import type { Target } from '../core/model/target.ts';
import type { Abilities } from './agent/protocol.ts';
import type { AgentLink } from './agent-link.ts';
import { drain } from './engine/engine.ts';
import { limitsOf, resourcesOf } from './engine/resources.ts';
import { capabilitiesOf } from './faults/capabilities.ts';
import type { ClusterParts } from './faults/injector.ts';
import { ownerFlags } from './images/archive.ts';
import { requireExternalImage } from './images/pull.ts';
import { disksOf } from './nodes/start-up.ts';
import { type MockEngine, mockEngine } from './testing/mock-engine.ts';

let mock: MockEngine | undefined;
afterEach(() => {
  mock?.close();
  mock = undefined;
  vi.unstubAllEnvs();
});

async function engineWith(answers: Parameters<typeof mockEngine>[0]): Promise<Docker> {
  mock = await mockEngine(answers);
  return new Docker({ socketPath: mock.socketPath });
}
const pulls = () => mock?.requests.filter(({ path }) => path.startsWith('/images/create')).map(({ path }) => path);

test('an engine without a CPU controller gets no CPU limit, and the `cpu` fault is skipped', async () => {
  const resources = await resourcesOf(
    await engineWith({ '/info': [200, { MemTotal: 2 ** 33, NCPU: 4, CpuCfsQuota: false }] }),
  );
  expect(limitsOf({ image: 'a', ports: [] }, resources).NanoCpus).toBe(0);
  expect(limitsOf({ image: 'a', ports: [] }, { ...resources, canLimitCpu: true }).NanoCpus).toBe(1e9);
  const { can, cannot } = capabilitiesOf({ target: {} as Target, abilities: {}, resources } as ClusterParts);
  expect([can.has('cpu'), cannot.get('cpu')]).toEqual([false, expect.stringContaining('rootless')]);
});

test('an engine without loop devices gives nodes plain volumes', () => {
  const disks = (power: object) => disksOf({ agent: {} as AgentLink, abilities: { power } as Abilities }, ['n1']);
  expect(disks({ reason: 'losetup: cannot find an unused loop device' })).toBeUndefined();
  expect(disks({ means: 'ext4' })).toMatchObject({ nodes: ['n1'] });
});

test.each([{ errorDetail: { message: 'no space' } }, { error: 'no space' }])('%j fails a build', async (message) => {
  const stream = Readable.from([Buffer.from(`${JSON.stringify(message)}\n{"stream":"cleaning up"}\n`)]);
  await expect(drain(stream)).rejects.toThrow('no space');
});

test("only GNU tar is given GNU tar's flags", () => {
  expect(ownerFlags('tar (GNU tar) 1.34')).toContain('--owner=0');
  expect(ownerFlags('bsdtar 3.5.3 - libarchive 3.5.3')).toEqual(expect.arrayContaining(['--uid', '--gid']));
  expect(ownerFlags('bsdtar 3.5.3 - libarchive 3.5.3')).not.toContain('--owner=0');
  expect(ownerFlags('tar (busybox) 1.36.1')).toEqual([]);
});

test('offline, a missing image is an error and nothing is pulled', async () => {
  const engine = await engineWith({
    '/images/create': [200, {}],
    '/images/local/json': [200, { Architecture: 'amd64' }],
  });
  await expect(requireExternalImage('redis', { engine, offline: true })).rejects.toMatchObject({ code: 'missing' });
  vi.stubEnv('PITCHPOLE_OFFLINE', '1');
  await expect(requireExternalImage('redis', { engine })).rejects.toThrow('offline');
  expect(await requireExternalImage('local', { engine }, { pull: 'always' })).toBe('local');
  expect(pulls()).toEqual([]);
});

test('the pull policy and the platform decide whether an image is pulled', async () => {
  vi.stubEnv('PITCHPOLE_OFFLINE', '0');
  const engine = await engineWith({
    '/images/create': [200, {}],
    '/images/local/json': [200, { Architecture: 'amd64' }],
  });
  await requireExternalImage('local', { engine }, { platform: 'linux/x86_64' });
  await expect(requireExternalImage('redis', { engine }, { pull: 'never' })).rejects.toThrow('pull policy');
  expect(pulls()).toEqual([]);
  await requireExternalImage('local', { engine }, { pull: 'always' });
  await requireExternalImage('local', { engine }, { platform: 'linux/arm64' });
  expect(pulls()).toEqual([expect.any(String), expect.stringContaining('arm64')]);
});
