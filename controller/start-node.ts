/** Runs inside a node's container, and starts the target that the container's settings name. */

import { readSettings, runNode } from '../harness/worlds/docker/entry.ts';
import type { Target } from '../targets/catalogue/flaws.ts';

export function startNode(targets: Readonly<Record<string, Target>>): void {
  const settings = readSettings();
  const factory = targets[settings.target]?.node;
  if (factory === undefined) throw new Error(`this bundle has no mechanism \`${settings.target}\``);
  runNode(factory, settings);
}
