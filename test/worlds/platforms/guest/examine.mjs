// Runs in a guest, and prints one line with the results of `pitchpole doctor` and of a memory limit below a container's usage.
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connectEngine, drain } from '../../../../harness/worlds/docker/engine/engine.ts';
import { resourcesOf } from '../../../../harness/worlds/docker/engine/resources.ts';
import { createLimits } from '../../../../harness/worlds/docker/faults/limit-faults.ts';
import { baseReference } from '../../../../harness/worlds/docker/images/images.ts';

const dist = '/home/project/node_modules/pitchpole/dist';
const engine = connectEngine();
const [repo, tag] = baseReference().split(':');
await drain(await engine.importImage('/base.tar', { repo, tag }));

const memory = await limitMemory();
const { status, stdout } = spawnSync('node', [`${dist}/cli/main.js`, 'doctor', '--json'], { stdio: [0, 'pipe', 2] });
const failed = JSON.parse(stdout).findings.filter(({ name, ok, never }) => !ok && !never && !/^simulated/.test(name));
console.log(`RESULT ${JSON.stringify({ status, failed, memory })}`);

async function limitMemory() {
  const limits = { Memory: 512 * 2 ** 20, NanoCpus: 1e9 };
  const Cmd = ['perl', '-le', '$data = "x"; $data x= 100e6; print; sleep'];
  const container = await engine.createContainer({ Image: baseReference(), Cmd, Tty: true, HostConfig: limits });
  const output = await container.attach({ stream: true, stdout: true });
  await Promise.all([once(output, 'data'), container.start()]);
  const injector = { nodeOf: () => ({ container, limits }), activeFault: (evidence) => evidence };
  const { faults } = createLimits(injector, await resourcesOf(engine));
  const evidence = await faults.memory({ kind: 'memory', nodes: ['n1'], bytes: 64 * 2 ** 20 });
  const { State } = await container.inspect();
  await container.remove({ force: true });
  return { ...evidence, isRunning: State.Running };
}
