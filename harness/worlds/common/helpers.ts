/** Helper containers that a system needs besides its nodes, such as a database: start order and errors. */

import { otherContainersOf } from '../../core/client-program/model.ts';
import type { SystemContainer, Target } from '../../core/model/target.ts';
import type { NodeId, VariantSettings } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';

export type Helpers = Readonly<Record<string, SystemContainer>>;

/** @throws HarnessError if the start order is invalid */
export function helpersOf({ name, system }: Target, nodes: readonly NodeId[], variant: VariantSettings): Helpers {
  const helpers = otherContainersOf(system, nodes, variant);
  const after = new Map<string, readonly string[]>([
    ...nodes.map((id) => [id, system?.container(id, nodes, variant).after ?? []] as const),
    ...Object.entries(helpers).map(([id, setting]) => [id, setting.after ?? []] as const),
  ]);
  const duplicate = nodes.find((node) => Object.hasOwn(helpers, node));
  if (duplicate !== undefined)
    refuse(name, `\`${duplicate}\` is a node and a helper`, 'Give the helper a different name.');
  checkStartOrder(name, after);
  return helpers;
}

/**
 * @param after the containers that each container waits for
 * @throws HarnessError if one of them does not exist, or if they wait for each other
 */
export function checkStartOrder(target: string, after: ReadonlyMap<string, readonly string[]>): void {
  const visit = (id: string, path: readonly string[]): void => {
    if (path.includes(id)) refuse(target, `${[...path, id].join(' waits for ')}`, 'Remove one of them from `after`.');
    for (const other of after.get(id) ?? []) {
      const names = [...after.keys()].join(', ');
      if (!after.has(other))
        refuse(target, `\`${id}\` waits for \`${other}\`, which does not exist`, `Choose from: ${names}.`);
      visit(other, [...path, id]);
    }
  };
  for (const id of after.keys()) visit(id, []);
}

function refuse(target: string, problem: string, hint: string): never {
  throw new HarnessError({
    code: 'bad-usage',
    message: `The containers of \`${target}\` cannot start: ${problem}.`,
    hint,
  });
}

/** Whether a helper may exit with code 0. Compose files often have setup jobs that no other service waits for. */
export const mayFinish = ({ once, dockerDefaults }: Pick<SystemContainer, 'once' | 'dockerDefaults'>): boolean =>
  once === true || dockerDefaults === true;

/** Whether the run can go on after a helper has exited for good. */
export const mayExitWith = (
  code: number,
  setting: Pick<SystemContainer, 'once' | 'dockerDefaults' | 'mayFail'>,
): boolean => setting.mayFail === true || (code === 0 && mayFinish(setting));

/** A run cannot be checked once a helper has exited. */
export const helperExitError = (target: string, id: string, how: string, lastOutput: string): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `The helper \`${id}\` of \`${target}\` exited ${how}${lastOutput === '' ? '' : `; its last output: ${lastOutput}`}.`,
    hint: 'Check its log, which is stored next to the run’s history.',
  });

/** The containers of a target, and its helpers. @param count the number of nodes. Default: the target's own. */
export function containersOf(target: Target, count = target.defaultNodes): Record<NodeId, SystemContainer> {
  const { system, reference, roles } = target;
  if (system === undefined) return {};
  const nodes = Object.keys(roles(count));
  const own = nodes.map((node) => [node, system.container(node, nodes, reference)]);
  return { ...Object.fromEntries(own), ...system.helpers?.(nodes, reference) };
}
