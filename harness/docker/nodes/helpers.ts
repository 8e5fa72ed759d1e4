/**
 * Containers that a system needs beside its nodes, such as a database: what they are, in which order all start, and what is said
 * of one that does not live.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { SystemContainer, Target } from '../../core/model/target.ts';
import type { NodeId, VariantSettings } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { ContainerNode } from './container-node.ts';
import { untilReady, type Waiting } from './readiness.ts';

export type Helpers = Readonly<Record<string, SystemContainer>>;

/** @throws HarnessError where the order of starting cannot be kept */
export function helpersOf({ name, system }: Target, nodes: readonly NodeId[], variant: VariantSettings): Helpers {
  const helpers = system?.helpers?.(nodes, variant) ?? {};
  const after = new Map<string, readonly string[]>([
    ...nodes.map((id) => [id, system?.container(id, nodes, variant).after ?? []] as const),
    ...Object.entries(helpers).map(([id, setting]) => [id, setting.after ?? []] as const),
  ]);
  const refuse = (what: string, hint: string): never => {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The containers of \`${name}\` cannot start: ${what}.`,
      hint,
    });
  };
  const twice = nodes.find((node) => Object.hasOwn(helpers, node));
  if (twice !== undefined) refuse(`\`${twice}\` is a node and a helper`, 'Give the helper another name.');
  const visit = (id: string, way: readonly string[]): void => {
    if (way.includes(id)) refuse(`${[...way, id].join(' waits for ')}`, 'Take one of them out of `after`.');
    for (const other of after.get(id) ?? []) {
      const names = [...after.keys()].join(', ');
      if (!after.has(other)) refuse(`\`${id}\` waits for \`${other}\`, which is not there`, `There are ${names}.`);
      visit(other, [...way, id]);
    }
  };
  for (const id of after.keys()) visit(id, []);
  return helpers;
}

/** How long a job may keep failing and being restarted. */
const retryJobForMs = 120_000;

/** Resolves when the container is ready, or when a job has succeeded. */
export async function untilHelperReady(node: ContainerNode, waiting: Waiting): Promise<void> {
  if (node.setting.once !== true) {
    return untilReady(node, { ...waiting, mainPort: node.setting.ports[0] }).catch(async (error: unknown) => {
      if (!mayFinish(node.setting) || node.alive() || (await node.exitCode()) !== 0) throw error;
    });
  }
  let failingSince: number | undefined;
  for (;;) {
    if (waiting.signal?.aborted === true) {
      const message = `The run was interrupted before ${node.id} had finished.`;
      throw new HarnessError({ code: 'interrupted', message, hint: 'Run it again.' });
    }
    const isAlive = node.alive();
    const code = await node.exitCode();
    if (code === 0) return;
    if (code !== undefined) failingSince ??= performance.now();
    if (!isAlive || performance.now() - (failingSince ?? Number.POSITIVE_INFINITY) > retryJobForMs) {
      throw helperEnded(waiting.target.name, node.id, `with code ${code}`, node.lastOutput());
    }
    await pause(20);
  }
}

/** Whether a helper may exit with code 0. Compose files often have setup jobs that no other service waits for. */
export const mayFinish = ({ once, dockerDefaults }: SystemContainer): boolean =>
  once === true || dockerDefaults === true;

/** Nothing can be said of a system whose helper is gone. */
export const helperEnded = (target: string, id: string, how: string, lastOutput: string): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `The helper \`${id}\` of \`${target}\` ended ${how}${lastOutput === '' ? '' : `; its last output: ${lastOutput}`}.`,
    hint: 'Look at its log, beside the history of the run.',
  });
