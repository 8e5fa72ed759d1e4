/**
 * Every fault, proven by what a node feels: before it, while it stands, and after it is healed. The same checks for both
 * worlds; a world runs those that it says it can.
 *
 * Bounds are loose on purpose. A container on a busy machine is late by itself, so a check asks for the
 * difference that only the fault can make, not for a figure.
 */
import type { Capability } from '../../harness/core/faults/cluster.ts';
import { ofDisks } from './disks.ts';
import { ofMachines } from './machines.ts';
import { ofNetwork } from './network.ts';
import { ofProcesses } from './processes.ts';
import type { Check } from './senses.ts';

export const checks: Readonly<Partial<Record<Capability, Check>>> = {
  ...ofProcesses,
  ...ofNetwork,
  ...ofDisks,
  ...ofMachines,
};
