/** The built CLI with containers: it runs a user's mechanism, and cleans up however it exits. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { connectEngine, ownerLabel, runLabel } from '../../harness/worlds/docker/engine/engine.ts';
import { splitOwner } from '../../harness/worlds/docker/engine/owner.ts';
import { writeOwnMechanism } from '../testing/own-mechanism.ts';
import { run, start } from '../testing/program.ts';

const engine = connectEngine();
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-docker-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The names of all Docker resources that the process created. */
async function resourcesOf(pid: number | undefined): Promise<string[]> {
  const filters = { label: [runLabel] };
  const [containers, networks, volumes] = await Promise.all([
    engine.listContainers({ all: true, filters }),
    engine.listNetworks({ filters }),
    engine.listVolumes({ filters }),
  ]);
  const resources = [
    ...containers.map(({ Names, Labels }) => ({ name: Names[0] ?? '', labels: Labels })),
    ...networks.map(({ Name, Labels }) => ({ name: Name, labels: Labels ?? {} })),
    ...(volumes.Volumes ?? []).map(({ Name, Labels }) => ({ name: Name, labels: Labels ?? {} })),
  ];
  return resources.filter(({ labels }) => splitOwner(labels[ownerLabel] ?? '')[1] === pid).map(({ name }) => name);
}

const histories = (out: string): string[] =>
  existsSync(out)
    ? readdirSync(out, { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.jsonl'))
        .map((name) => join(out, name))
    : [];

/** Starts a long etcd run and waits until a fault is active. Returns the process and its history file. */
async function inMidFault(out: string) {
  const args = ['run', 'etcd/split-brain', '-w', 'docker', '--workload', 'register', '--seed', '5', '--out', out];
  const started = start(args, folder);
  const historyInFault = (): string | undefined =>
    histories(out).find((file) => {
      const lines = readFileSync(file, 'utf8').split('\n');
      const count = (kind: string): number => lines.filter((line) => line.startsWith(`{"t":"${kind}"`)).length;
      return count('fault') > count('heal');
    });
  await expect.poll(historyInFault, { timeout: 90_000, interval: 50 }).toBeDefined();
  expect((await resourcesOf(started.child.pid)).length).toBeGreaterThan(4);
  return { ...started, file: historyInFault() ?? histories(out)[0] ?? '' };
}

test("a user's mechanism runs in containers like a built-in one", async () => {
  const project = join(folder, 'own');
  mkdirSync(project);
  writeOwnMechanism(project);
  const { code, out, err } = await run(['run', 'cell', '-w', 'docker', '--seed', '1', '--variant', 'fixed'], project);
  expect(out + err).toMatch(/cell\/unsynced-write +PASS \(no violation\)/);
  expect(code).toBe(0);
});

describe('in mid-fault', () => {
  test('an interrupt heals, writes the report, removes everything and ends with 130', async () => {
    const { child, ended } = await inMidFault(join(folder, 'interrupted'));
    child.kill('SIGINT');
    const { code, out } = await ended;
    expect(await resourcesOf(child.pid)).toEqual([]);
    expect(out.trimEnd().split('\n').at(-1)).toMatch(/^report {2}.+index\.html$/);
    expect(code).toBe(130);
  });

  test('after kill -9 everything is gone within 30 s, and the history so far can be checked', async () => {
    const { child, ended, file } = await inMidFault(join(folder, 'killed'));
    child.kill('SIGKILL');
    await ended;
    await expect.poll(() => resourcesOf(child.pid), { timeout: 30_000, interval: 250 }).toEqual([]);
    // A history that ends during a fault cannot be checked for recovery, but it can be checked for linearizability.
    const { code, out } = await run(['check', '--model', 'cas-register', file], folder);
    expect(out).toMatch(/^valid {2,}.+ operations on \d+ keys: linearizable as cas-register$/m);
    expect(code).toBe(0);
  });
});
