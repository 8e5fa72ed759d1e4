/** Helper containers that a system needs besides its nodes, such as a database: start order, readiness and errors. */

import { setTimeout as pause } from 'node:timers/promises';
import type { SystemContainer, Target } from '../../core/model/target.ts';
import type { NodeId, VariantSettings } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { ContainerNode } from './container-node.ts';
import { type ReadinessOptions, untilReady } from './readiness.ts';

export type Helpers = Readonly<Record<string, SystemContainer>>;

/** @throws HarnessError if the start order is invalid */
export function helpersOf({ name, system }: Target, nodes: readonly NodeId[], variant: VariantSettings): Helpers {
  const helpers = system?.helpers?.(nodes, variant) ?? {};
  const after = new Map<string, readonly string[]>([
    ...nodes.map((id) => [id, system?.container(id, nodes, variant).after ?? []] as const),
    ...Object.entries(helpers).map(([id, setting]) => [id, setting.after ?? []] as const),
  ]);
  const refuse = (problem: string, hint: string): never => {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The containers of \`${name}\` cannot start: ${problem}.`,
      hint,
    });
  };
  const duplicate = nodes.find((node) => Object.hasOwn(helpers, node));
  if (duplicate !== undefined) refuse(`\`${duplicate}\` is a node and a helper`, 'Give the helper a different name.');
  const visit = (id: string, path: readonly string[]): void => {
    if (path.includes(id)) refuse(`${[...path, id].join(' waits for ')}`, 'Remove one of them from `after`.');
    for (const other of after.get(id) ?? []) {
      const names = [...after.keys()].join(', ');
      if (!after.has(other)) refuse(`\`${id}\` waits for \`${other}\`, which does not exist`, `Choose from: ${names}.`);
      visit(other, [...path, id]);
    }
  };
  for (const id of after.keys()) visit(id, []);
  return helpers;
}

/** How long a job may keep failing and being restarted. */
const retryJobForMs = 120_000;

/** Resolves when the container is ready, or when a job has succeeded. */
export async function untilHelperReady(node: ContainerNode, options: ReadinessOptions): Promise<void> {
  if (node.setting.once !== true) {
    return untilReady(node, { ...options, mainPort: node.setting.ports[0] }).catch(async (error: unknown) => {
      if (!mayFinish(node.setting) || node.alive() || (await node.exitCode()) !== 0) throw error;
    });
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

/** Whether a helper may exit with code 0. Compose files often have setup jobs that no other service waits for. */
export const mayFinish = ({ once, dockerDefaults }: SystemContainer): boolean =>
  once === true || dockerDefaults === true;

/** A run cannot be checked once a helper has exited. */
export const helperExitError = (target: string, id: string, how: string, lastOutput: string): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `The helper \`${id}\` of \`${target}\` exited ${how}${lastOutput === '' ? '' : `; its last output: ${lastOutput}`}.`,
    hint: 'Check its log, which is stored next to the run’s history.',
  });
