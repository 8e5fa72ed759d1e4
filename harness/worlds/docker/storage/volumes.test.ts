import { expect, test } from 'vitest';
import { containerOptions, type Placement } from '../nodes/container-options.ts';
import { createVolumes, type VolumeOptions } from './volumes.ts';

test('a `subpath` reaches an engine that has it, and is refused on one that would ignore it', async () => {
  const setting = { image: 'a', ports: [], mounts: [{ volume: 'logs', to: '/log', subpath: 'api', writable: false }] };
  const on = (ApiVersion: string) => {
    const engine = { version: async () => ({ ApiVersion }), createVolume: async () => {} };
    return createVolumes({ engine, run: 'r', settings: new Map([['a', setting]]) } as unknown as VolumeOptions);
  };
  await expect(on('1.44')).rejects.toThrow('`subpath`');
  const placement = { binds: (await on('1.45')).get('a'), limits: {} } as Placement;
  expect(containerOptions(setting, 'a', placement).HostConfig).toMatchObject({
    Binds: [],
    Mounts: [{ Source: 'pitchpole-r-shared-logs', Target: '/log', ReadOnly: true, VolumeOptions: { Subpath: 'api' } }],
  });
});
