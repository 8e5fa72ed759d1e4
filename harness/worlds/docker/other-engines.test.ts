/** Engines and hosts that differ from a rootful Docker on Linux, against a mock engine. */
import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { afterEach, expect, test, vi } from 'vitest';
import type { Target } from '../../core/model/target.ts';
import type { Abilities } from './agent/protocol.ts';
import { type AgentLink, startAgent } from './agent-link.ts';
import { agentRemedy, diagnoseFault, examineCrashStates } from './doctor.ts';
import { drain, requireEngine } from './engine/engine.ts';
import { limitsOf, resourcesOf } from './engine/resources.ts';
import { capabilitiesOf } from './faults/capabilities.ts';
import type { ClusterParts } from './faults/injector.ts';
import { requireExternalImage } from './images/pull.ts';
import { publishedPorts } from './nodes/ports.ts';
import { disksOf } from './nodes/start-up.ts';
import { createRunClock, measureEngineOffset } from './run-clock.ts';
import { type MockEngine, mockEngine } from './testing/mock-engine.ts';

let mock: MockEngine | undefined;
afterEach(() => {
  mock?.close();
  mock = undefined;
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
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
  const { can, cannot } = capabilitiesOf({
    target: {} as Target,
    abilities: {},
    resources,
    clientPorts: {},
  } as ClusterParts);
  expect([can.has('cpu'), cannot.get('cpu')]).toEqual([false, expect.stringContaining('rootless')]);
});

test('an engine without a memory controller skips the `memory` fault', async () => {
  const resources = await resourcesOf(await engineWith({ '/info': [200, { MemoryLimit: false }] }));
  const { can, cannot } = capabilitiesOf({
    target: {} as Target,
    abilities: {},
    resources,
    clientPorts: {},
  } as ClusterParts);
  expect([can.has('cpu'), can.has('memory'), cannot.has('memory')]).toEqual([true, false, true]);
});

test('Podman is called by its name', async () => {
  const engine = await engineWith({ '/version': [200, { Version: '5.4.2', Components: [{ Name: 'Podman Engine' }] }] });
  expect(await requireEngine(engine)).toMatchObject({ name: 'Podman', version: '5.4.2' });
});

test('the request to attach to the agent has no body, and an agent that cannot start is removed', async () => {
  const engine = await engineWith({
    '/info': [200, {}],
    '/containers/create': [201, { Id: 'a' }],
    '/containers/a/archive': [200, {}],
    '/containers/a/attach': [500, { message: 'refused' }],
  });
  await expect(startAgent({ engine, run: 'r', image: 'base', disks: false })).rejects.toThrow('refused');
  expect(mock?.requests.slice(-2)).toMatchObject([
    { path: expect.stringContaining('/attach'), headers: { 'content-length': '0' } },
    { path: '/containers/a?force=true&v=true' },
  ]);
});

test('ports that the engine reports late are awaited while the container runs', async () => {
  const portsOf = (Running: boolean) => {
    const reports = [null, [], [{ HostPort: '' }], [{ HostPort: '0' }], [{ HostPort: '4000' }]];
    const inspect = async () => ({ State: { Running }, NetworkSettings: { Ports: { '80/tcp': reports.shift() } } });
    return publishedPorts({ inspect } as unknown as Docker.Container, [80]);
  };
  expect([await portsOf(true), await portsOf(false)]).toEqual([new Map([[80, 4000]]), new Map()]);
});

test.each([0, 3600e9, -3600e9])("a container's time becomes run time if its clock is %i ns ahead", async (ahead) => {
  let now = 7200e9;
  vi.spyOn(process.hrtime, 'bigint').mockImplementation(() => BigInt(now));
  const replyDelays = [50e6, 1e6];
  const ask = async () => {
    const readAt = now + 1e6;
    now = readAt + (replyDelays.shift() ?? 9e6);
    return { id: 1, now: readAt + ahead };
  };
  const clock = createRunClock();
  clock.begin(await measureEngineOffset({ ask }));
  expect(clock.fromEngine(BigInt(now + ahead + 5e9))).toBe(5e9);
});

test('doctor does not fail for a fault that the architecture cannot have', () => {
  expect(diagnoseFault('clock', { reason: 'clock faults need x86-64, but this host is arm64' }).optional).toBe(true);
  expect(diagnoseFault('clock', { reason: 'EACCES' }).optional).toBeUndefined();
});

test("doctor's remedy fits the reason", () => {
  expect(diagnoseFault('power', { reason: 'losetup: Permission denied' }).remedy).toContain('runs as root');
  expect(agentRemedy('unable to apply caps: operation not permitted')).toContain('SYS_ADMIN');
  expect(agentRemedy('the fault agent exited: no response for 60 s')).toContain('more CPU');
  expect(agentRemedy('path escapes from parent')).not.toContain('SYS_ADMIN');
});

test('a build reports its steps, and the output only of a step that fails', async () => {
  const output = ['Step 1/2 : RUN a', 'fine', 'Step 2/2 : RUN b', 'no such package'].map((stream) => ({ stream }));
  const messages = [{ status: 'Extracting' }, ...output, { error: 'code 100' }];
  const lines: string[] = [];
  const stream = Readable.from(messages.map((message) => `${JSON.stringify(message)}\n`));
  await expect(drain(stream, (line) => lines.push(line))).rejects.toThrow('code 100');
  expect(lines).toEqual(['Step 1/2 : RUN a', 'Step 2/2 : RUN b', 'no such package']);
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

test('doctor says what `crash-states` lacks, and what follows from that', async () => {
  const withoutXfs = { ask: () => Promise.reject(new Error('the kernel has no XFS')) };
  const hosts = [{ 'disk-slow': { reason: 'no ptrace' } }, { power: { reason: 'no loop device' } }, {}];
  expect(await Promise.all(hosts.map((abilities) => examineCrashStates(withoutXfs, abilities)))).toMatchObject([
    { ok: false, means: 'no ptrace', remedy: expect.stringContaining('skipped') },
    { ok: false, means: 'no loop device', remedy: expect.stringContaining('suspicions') },
    { ok: false, means: 'the kernel has no XFS', remedy: expect.stringContaining('`xfs`') },
  ]);
});
