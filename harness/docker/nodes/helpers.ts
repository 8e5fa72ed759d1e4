/**
 * Containers that a system needs beside its nodes, such as a database: what they are, in which order all start, and what is said
 * of one that does not live.
 */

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

/** Resolves when it serves; of one that works `once`, when it has ended well. */
export async function untilHelped(
  node: ContainerNode,
  { once, ports }: SystemContainer,
  waiting: Waiting,
): Promise<void> {
  if (once !== true) return untilReady(node, { ...waiting, mainPort: ports[0] });
  const { StatusCode } = (await node.container.wait()) as { StatusCode: number };
  if (StatusCode !== 0) throw helperEnded(waiting.target.name, node.id, `with code ${StatusCode}`, node.lastOutput());
}

/** Nothing can be said of a system whose helper is gone. */
export const helperEnded = (target: string, id: string, how: string, lastOutput: string): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `The helper \`${id}\` of \`${target}\` ended ${how}${lastOutput === '' ? '' : `; its last output: ${lastOutput}`}.`,
    hint: 'Look at its log, beside the history of the run.',
  });
