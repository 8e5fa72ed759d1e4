/** The two kinds of target, which the worlds, the suite and the commands treat differently. */
import type { NodeFactory } from './node.ts';
import type { System, Target } from './target.ts';

/** Programs that know nothing of pitchpole: a real system or a user's service. */
export type SystemTarget = Target & { readonly system: System };

/** Node code that is written against `Environment`: a mechanism or a library. */
export type NodeTarget = Target & { readonly node: NodeFactory };

export const isSystem = (target: Target): target is SystemTarget => target.system !== undefined;

export const hasNodeCode = (target: Target): target is NodeTarget => target.node !== undefined;
