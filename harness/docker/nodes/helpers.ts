/** Waits until a helper container, such as a database or a migration, is ready. */
import { setTimeout as pause } from 'node:timers/promises';
import { HarnessError } from '../../core/util/errors.ts';
import { helperExitError, mayFinish } from '../../system/helpers.ts';
import type { ContainerNode } from './container-node.ts';
import { type ReadinessOptions, untilReady } from './readiness.ts';

/** How long a job may keep failing and being restarted. */
const retryJobForMs = 120_000;

/** Resolves when the container is ready, or when a job has succeeded. */
export async function untilHelperReady(node: ContainerNode, options: ReadinessOptions): Promise<void> {
  if (node.setting.once !== true) {
    await untilReady(node, { ...options, mainPort: node.setting.ports[0] }).catch(async (error: unknown) => {
      if (!mayFinish(node.setting) || node.alive() || (await node.exitCode()) !== 0) throw error;
    });
    return;
  }
  let failingSince: number | undefined;
  for (;;) {
    if (options.signal?.aborted === true) {
      const message = `The run was interrupted before ${node.id} had finished.`;
      throw new HarnessError({ code: 'interrupted', message, hint: 'Run it again.' });
    }
    const isAlive = node.alive();
    const code = await node.exitCode();
    if (code === 0) return;
    if (code !== undefined) failingSince ??= performance.now();
    if (!isAlive || performance.now() - (failingSince ?? Number.POSITIVE_INFINITY) > retryJobForMs) {
      throw helperExitError(options.target.name, node.id, `with code ${code}`, node.lastOutput());
    }
    await pause(20);
  }
}
