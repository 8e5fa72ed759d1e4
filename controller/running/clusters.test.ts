import { spawnSync } from 'node:child_process';
import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { mockEngine } from '../../harness/worlds/docker/testing/mock-engine.ts';
import type { Project } from '../lookup.ts';
import { type Clusters, openClusters } from './clusters.ts';

function open(target: object): Promise<Clusters> {
  const project = { configFile: '/app/pitchpole.config.ts', config: { targets: [target] }, registry: {} };
  return openClusters(project as unknown as Project, false, () => {});
}

test('only node code needs a temporary folder, and a later run removes that of a killed one', async () => {
  const engine = await mockEngine({ '/': [200, { Version: '28.0.0', ApiVersion: '1.48' }] });
  onTestFinished(engine.close);
  vi.stubEnv('DOCKER_HOST', `unix://${engine.socketPath}`);
  vi.stubEnv('TMPDIR', engine.folder);
  const folders = (): string[] => readdirSync(engine.folder).filter((name) => name.startsWith('pitchpole-'));

  await open({ name: 'service' });
  expect(folders()).toEqual([]);

  const mechanism = { name: 'mechanism', node() {} };
  await open(mechanism);
  const own = folders()[0] as string;
  const killed = own.replace(`+${process.pid}+`, `+${spawnSync('true').pid}+`);
  renameSync(join(engine.folder, own), join(engine.folder, killed));
  writeFileSync(join(engine.folder, killed, '.pitchpole-build'), killed);
  const later = await open(mechanism);
  await later.close();
  expect(folders()).toEqual([]);
});
