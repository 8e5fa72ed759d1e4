/** Runs inside a node's container, and starts the target that the container's settings name. */
import type { Target } from '../harness/core/model/target.ts';
import { readSettings, runNode } from '../harness/worlds/docker/entry.ts';

export function startNode(targets: Readonly<Record<string, Target>>): void {
  const settings = readSettings();
  const factory = targets[settings.target]?.node;
  if (factory === undefined) throw new Error(`this bundle has no mechanism \`${settings.target}\``);
  runNode(factory, settings);
}
