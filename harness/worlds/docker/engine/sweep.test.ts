import { hostname } from 'node:os';
import { describe, expect, test } from 'vitest';
import { leftovers } from '../doctor.ts';
import type { Engine } from './engine.ts';
import { owner, ownerStatus, splitOwner } from './owner.ts';
import { stateOf, sweep } from './sweep.ts';

describe('an owner', () => {
  test('is alive while its process is', () => {
    expect(ownerStatus(owner())).toBe('alive');
  });

  test('is dead when another process has reused its pid', () => {
    const [host, pid, start] = splitOwner(owner());
    expect(ownerStatus(`${host}:${pid}:${start + 1}`)).toBe('dead');
  });

  test('is dead when no process has its pid', () => {
    // Above the kernel's maximum pid.
    expect(ownerStatus(`${hostname()}:${2 ** 22 + 1}:7`)).toBe('dead');
  });

  test('is unknown for another host or a malformed label', () => {
    expect(ownerStatus('elsewhere:1:1')).toBe('unknown');
    expect(ownerStatus('')).toBe('unknown');
  });
});

describe('a leftover run', () => {
  const part = (agent: boolean, running: boolean, created = 1000) =>
    ({ kind: 'container', name: 'x', agent, running, created }) as const;
  const dead = `${hostname()}:${2 ** 22 + 1}:7`;

  test('is never touched while its controller lives', () => {
    expect(stateOf(owner(), [part(false, true)])).toBe('alive');
  });

  test('is left to its agent while the agent is running', () => {
    expect(stateOf(dead, [part(true, true), part(false, true)])).toBe('healing');
  });

  test('is swept when controller and agent are gone', () => {
    expect(stateOf(dead, [part(true, false), part(false, true)])).toBe('dead');
  });

  test('of another machine is given a minute to bring up its agent', () => {
    expect(stateOf('elsewhere:1:1', [part(false, true, 1000)], 1030)).toBe('alive');
    expect(stateOf('elsewhere:1:1', [part(false, true, 1000)], 1090)).toBe('dead');
  });
});

test('a network that the engine cannot remove does not fail the sweep, and doctor gives a remedy', async () => {
  const labels = { 'pitchpole.run': 'ab12', 'pitchpole.owner': `${hostname()}:${2 ** 22 + 1}:7` };
  const network = { Id: 'f00', Name: 'pitchpole-ab12', Labels: labels };
  const dial = (
    { method, path }: { method: string; path: string },
    answer: (error: unknown, body?: unknown) => void,
  ): void => {
    if (method === 'DELETE') answer(Object.assign(new Error('it has active endpoints'), { statusCode: 403 }));
    else answer(null, path.startsWith('/networks') ? [network] : path.startsWith('/volumes') ? { Volumes: null } : []);
  };
  const engine = {
    listContainers: async () => [],
    listNetworks: async () => [network],
    listVolumes: async () => ({ Volumes: null }),
    modem: { dial },
  } as unknown as Engine;
  const swept = await sweep(engine, 0);
  expect(swept).toMatchObject([{ run: 'ab12', state: 'dead', stuck: expect.stringContaining('active endpoints') }]);
  const [finding] = leftovers(swept, true);
  expect(finding).toMatchObject({ ok: false, remedy: expect.stringContaining('Restart the engine') });
});
