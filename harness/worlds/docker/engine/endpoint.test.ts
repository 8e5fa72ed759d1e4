import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type MockEngine, mockEngine } from '../testing/mock-engine.ts';
import { engineOptions, isBridgedContainer, isThisMachine } from './endpoint.ts';
import { type Engine, engineSocket, requireEngine } from './engine.ts';

const inside = '0123456789ab';
let mock: MockEngine;
beforeEach(async () => {
  mock = await mockEngine({
    '/version': [200, { Version: '29.0.0', ApiVersion: '1.52' }],
    '/info': [200, { OperatingSystem: 'Debian GNU/Linux 12', KernelVersion: '6.1.0' }],
    [`/containers/${inside}/json`]: [200, { Id: `${inside}${'c'.repeat(52)}`, HostConfig: { NetworkMode: 'bridge' } }],
    '/containers/ba9876543210/json': [
      200,
      { Id: `ba9876543210${'c'.repeat(52)}`, HostConfig: { NetworkMode: 'host' } },
    ],
  });
});
afterEach(() => mock.close());

/** Stores a context as `docker context create` does. */
function createContext(name: string, endpoint: object, fields = ['Endpoints', 'Host'] as const): string {
  const id = createHash('sha256').update(name).digest('hex');
  const folder = join(mock.folder, 'contexts', 'meta', id);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'meta.json'), JSON.stringify({ Name: name, [fields[0]]: { docker: endpoint } }));
  return id;
}
const useContext = (currentContext: string): void =>
  writeFileSync(join(mock.folder, 'config.json'), JSON.stringify({ currentContext }));

describe('the engine is found', () => {
  test('by the context that was chosen, as the `docker` command does', async () => {
    createContext('rootless', { Host: `unix://${mock.socketPath}`, SkipTLSVerify: false });
    useContext('rootless');
    const options = engineOptions({ DOCKER_CONFIG: mock.folder });
    expect(options).toEqual({ socketPath: mock.socketPath });
    expect(await new Docker(options).version()).toMatchObject({ Version: '29.0.0' });
    expect(engineOptions({ HOME: mock.folder })).toEqual({});
  });

  test('by DOCKER_HOST before DOCKER_CONTEXT, and by that before the chosen context', () => {
    createContext('colima', { Host: 'unix:///colima.sock' });
    createContext('other', { host: 'unix:///other.sock' });
    useContext('colima');
    const DOCKER_CONFIG = mock.folder;
    expect(engineOptions({ DOCKER_CONFIG, DOCKER_CONTEXT: 'other' })).toEqual({ socketPath: '/other.sock' });
    expect(engineOptions({ DOCKER_CONFIG, DOCKER_CONTEXT: 'default' })).toEqual({});
    expect(engineOptions({ DOCKER_CONFIG, DOCKER_CONTEXT: 'other', DOCKER_HOST: 'unix:///x' })).toEqual({});
    expect(engineOptions({ DOCKER_CONFIG, DOCKER_HOST: '', DOCKER_CONTEXT: '' })).toEqual({
      socketPath: '/colima.sock',
    });
  });

  test('with the context’s TLS keys', () => {
    const id = createContext('secure', { Host: 'tcp://127.0.0.1:2376' });
    const folder = join(mock.folder, 'contexts', 'tls', id, 'docker');
    mkdirSync(folder, { recursive: true });
    for (const part of ['ca', 'cert', 'key']) writeFileSync(join(folder, `${part}.pem`), part);
    expect(engineOptions({ DOCKER_CONFIG: mock.folder, DOCKER_CONTEXT: 'secure' })).toEqual({
      host: '127.0.0.1',
      port: '2376',
      protocol: 'https',
      ca: Buffer.from('ca'),
      cert: Buffer.from('cert'),
      key: Buffer.from('key'),
    });
  });

  test('or the error says what is wrong', () => {
    expect(() => engineOptions({ DOCKER_CONFIG: mock.folder, DOCKER_CONTEXT: 'gone' })).toThrow(
      'The Docker context `gone` does not exist or has no endpoint.',
    );
    writeFileSync(join(mock.folder, 'config.json'), '{ "currentContext": ');
    expect(() => engineOptions({ DOCKER_CONFIG: mock.folder })).toThrow(/config\.json is not valid JSON\.$/);
  });
});

describe('the check for a local engine', () => {
  test.each(['192.0.2.1', '[2001:db8::1]'])('rejects a remote host before contacting it: %s', async (host) => {
    const version = () => expect.unreachable();
    const engine = { modem: { host }, version } as unknown as Engine;
    await expect(requireEngine(engine)).rejects.toThrow(`The Docker engine is on another machine (${host})`);
  });

  test('accepts any name of this machine', async () => {
    for (const host of ['localhost', '127.0.0.1', '127.1.2.3', '::1', '[::1]'])
      expect(await isThisMachine(host)).toBe(true);
    const { version } = await requireEngine(new Docker({ socketPath: mock.socketPath }));
    expect(version).toBe('29.0.0');
  });

  test('detects a container of the engine, unless it uses the host network', async () => {
    const engine = new Docker({ socketPath: mock.socketPath });
    const names = [inside, 'ba9876543210', 'aaaaaaaaaaaa', 'my-laptop'];
    expect(await Promise.all(names.map((name) => isBridgedContainer(engine, name)))).toEqual([
      true,
      false,
      false,
      false,
    ]);
  });
});

test('containers mount the socket path of the engine’s host, which is the default path in a VM', async () => {
  const engine = new Docker({ socketPath: mock.socketPath });
  expect(await engineSocket(engine, '6.1.0')).toBe(mock.socketPath);
  expect(await engineSocket(engine, '24.6.0')).toBe('/var/run/docker.sock');
  expect(await engineSocket(new Docker({ socketPath: '/var/run/docker.sock' }))).toBe('/var/run/docker.sock');
  const desktop = await mockEngine({ '/info': [200, { OperatingSystem: 'Docker Desktop', KernelVersion: '6.1.0' }] });
  try {
    expect(await engineSocket(new Docker({ socketPath: desktop.socketPath }), '6.1.0')).toBe('/var/run/docker.sock');
  } finally {
    desktop.close();
  }
});
