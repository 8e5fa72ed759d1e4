import { expect, onTestFinished, test } from 'vitest';
import { createRecorder } from '#harness/core/history/history';
import type { SystemContainer, Target } from '#harness/core/model/target';
import type { HistoryHeader } from '#harness/core/model/types';
import { witnessesIn } from '#harness/core/test/witnesses';
import { connectEngine } from '../engine/engine.ts';
import { baseImage } from '../images/images.ts';
import { createDockerWorld } from '../world.ts';

/** It relies on the first three files. The others are its data folder, a log, temporary files, a PID file and its configuration. */
const script = `
  cat /volume/wal; echo entry >> /volume/wal
  cat /tmp/once || echo identity > /tmp/once
  cat /tmp/replaced; echo state > /tmp/draft; mv /tmp/draft /tmp/replaced
  cat /data/log; echo entry >> /data/log
  echo line >> /tmp/a-log
  echo same > /tmp/a-same; cat /tmp/a-same
  date +%N > /tmp/a-varying; cat /tmp/a-varying
  cat /tmp/a.pid; echo 1 > /tmp/a.pid
  cat /etc/a-config
  exec node -e "require('http').createServer((_, answer) => answer.end()).listen(80)"`;

test('the files outside its data folder that a node reads are named after a wipe, but not after a kill', async () => {
  const container: SystemContainer = {
    image: await baseImage({ engine: connectEngine() }),
    entrypoint: ['sh', '-c', script],
    ports: [80],
    mounts: [
      { volume: 'other', to: '/volume' },
      { content: 'setting', to: '/etc/a-config' },
    ],
  };
  const target = {
    name: 'own',
    kind: 'system',
    worlds: ['docker'],
    reference: {},
    clients: {},
    patterns: [],
    defaultNodes: 1,
    roles: () => ({ n1: 'node' }),
    system: { container: () => container },
  } satisfies Target;
  const recorder = createRecorder({ nodes: ['n1'], schedule: [] } as unknown as HistoryHeader);
  const world = await createDockerWorld({
    target,
    variant: {},
    roles: target.roles(),
    seed: 1,
    recorder,
    messages: false,
  });
  onTestFinished(world.close);
  const namedAfter = async (kind: 'kill' | 'wipe'): Promise<(string | undefined)[]> => {
    await (await world.cluster.inject({ kind, nodes: ['n1'] })).heal();
    await world.run(() => true);
    return witnessesIn(recorder.soFar())
      .map(({ lack }) => lack.split('`')[1])
      .sort();
  };
  expect(await namedAfter('kill')).toEqual([]);
  expect(await namedAfter('wipe')).toEqual(['/tmp/once', '/tmp/replaced', '/volume/wal']);
});
