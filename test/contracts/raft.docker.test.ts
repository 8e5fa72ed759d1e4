/** The Raft example on containers: `implements` finds its bug, and passes its fix. The release suite runs the other scenarios. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { connectEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { baseImage } from '../../harness/worlds/docker/images/images.ts';
import { replaceIn, useProject } from '../docs/guides/project.ts';
import { root, run } from '../testing/program.ts';

/** Mounts the program into an image that the other tests need too, so that nothing is pulled or built. */
const override = (image: string): string => {
  const node = `{ image: '${image}', command: [node, /app/raft.mjs], volumes: ['./app:/app:ro'] }`;
  return `services: { n1: ${node}, n2: ${node}, n3: ${node} }`;
};

const project = useProject(async (folder) => {
  cpSync(join(root, 'examples/raft'), folder, { recursive: true });
  replaceIn(join(folder, 'compose.yaml'), 'build: ./app', '');
  writeFileSync(join(folder, 'compose.override.yaml'), override(await baseImage({ engine: connectEngine() })));
});

const isolateLeader = 'replay kv/split-brain --flaw leader-in-minority -w docker --seed 1 --json'.split(' ');

test.each([
  ['a leader that reads from its memory fails with a stale read', '0', 1, 'invalid', ['stale-read']],
  ['a leader that reads through its log passes', '1', 0, 'valid', []],
])('%s', async (_, FIXED, exitCode, valid, anomalies) => {
  const { code, out, err } = await run(isolateLeader, project(), { FIXED });
  expect(code, out + err).toBe(exitCode);
  expect(JSON.parse(out)).toMatchObject({ valid, anomalies });
});
