/**
 * Real clients talk to real servers through a proxy on loopback, and the decoder must find the calls of the stored recording.
 * With `PITCHPOLE_RECORD=1`, the recordings are written again. Review the calls at their top.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { readRecording, writeRecording } from '#harness/core/calls/testing/recordings';
import { decodeAll, summaryOf, type Turn } from '#harness/core/calls/testing/transcripts';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { targetImage } from '#harness/worlds/docker/images/images';
import { pythonPackages, servers } from './servers.ts';

const packages = mkdtempSync(join(tmpdir(), 'pitchpole-clients-'));
beforeAll(() => execa('pip3', ['install', '--only-binary=:all:', '--target', packages, ...pythonPackages]));
afterAll(() => rmSync(packages, { recursive: true, force: true }));

const docker = (...args: string[]): string => execFileSync('docker', args, { encoding: 'utf8' }).trim();

describe.each(servers)('$name', ({ recipe, port, script, ready, clients }) => {
  let turns: Turn[] = [];
  let [container, published, connections] = ['', 0, 0];
  const proxy = createServer((client) => {
    const [server, connection] = [connect(published, '127.0.0.1'), connections++];
    client.on('data', (bytes) => turns.push(['request', bytes.toString('latin1'), connection]));
    server.on('data', (bytes) => turns.push(['reply', bytes.toString('latin1'), connection]));
    client.on('error', () => server.destroy()).pipe(server);
    server.on('error', () => client.destroy()).pipe(client);
  });
  const proxyPort = (): string => String((proxy.address() as AddressInfo).port);

  beforeAll(async () => {
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    const image = await targetImage(recipe, { engine: connectEngine() });
    const options = ['--rm', '--detach', '--publish', `127.0.0.1::${port}`, '--env', `PROXY_PORT=${proxyPort()}`];
    // The time limit removes the container if the test is killed.
    container = docker('run', ...options, image, 'timeout', '-s', 'KILL', '600', 'bash', '-c', `exec 2>&1\n${script}`);
    published = Number(docker('port', container, String(port)).split(':').at(-1));
    await vi.waitFor(() => expect(docker('logs', container)).toMatch(ready), { timeout: 180_000, interval: 500 });
  });
  afterAll(() => {
    proxy.close();
    if (container !== '') docker('rm', '--force', '--volumes', container);
  });

  test.each(clients)('%s', async (client) => {
    turns = [];
    const [name = '', extension] = client.split('.');
    const file = join(import.meta.dirname, 'clients', client);
    if (extension === 'java') {
      docker('cp', `${container}:/opt/kafka/libs`, packages);
      await execa('java', ['-cp', `${packages}/libs/*`, file, proxyPort()]);
    } else await execa(extension === 'py' ? 'python3' : 'node', [file, proxyPort()], { env: { PYTHONPATH: packages } });
    if (process.env.PITCHPOLE_RECORD === '1') writeRecording(name, turns);
    const calls = decodeAll(turns).map(summaryOf);
    expect(calls.join()).not.toContain('hunter2');
    expect(outlineOf(calls)).toEqual(outlineOf(readRecording(name).calls));
  });
});

/** Without what differs between runs: generated IDs, the order of concurrent calls, and how often a poll found nothing. */
const outlineOf = (calls: readonly string[]): string[] =>
  [...new Set(calls.map((call) => call.replace(/[\w+/=-]{16,}|\d{5,}/g, '…')))]
    .filter((call) => !/^Fetch .*(\(empty\)|no reply)$/s.test(call))
    .sort();
