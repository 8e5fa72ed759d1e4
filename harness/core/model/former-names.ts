/** Types under the names that they had before, so that programs which use those go on compiling. */
import type { ActiveFault, FaultContext, Heal } from '../faults/cluster.ts';
import type { Corruption, DiskFault } from '../faults/faults.ts';
import type { Connection, FaultPlan } from './target.ts';
import type { Script, ScriptOperation, VariantSettings } from './types.ts';

export type DiskSpoil = DiskFault;
export type Door = Connection;
export type Injury = ActiveFault;
export type Mend = Heal;
export type Rot = Corruption;
export type Story = Script;
export type StoryOperation = ScriptOperation;
export type Strike = FaultContext;
export type Variant = VariantSettings;
export type Weather = FaultPlan;
