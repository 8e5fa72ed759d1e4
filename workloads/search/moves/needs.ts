/** What several moves need that not every service or world has. */

import type { Capability } from '#harness/core/faults/cluster';
import type { StepControls } from '#harness/core/model/steps';
import type { Tolerance } from '#harness/core/search/tolerances';
import type { Abilities } from '../abilities.ts';
import type { Generation } from '../generation.ts';

export interface Need {
  /** Completes "needs …". */
  readonly text: string;
  /** Only a service with replicas can meet it. */
  readonly isOfReplicas?: true;
  /** Only a service that lists this can meet it. */
  readonly tolerance?: Tolerance;
  isMet(subject: Subject): boolean;
}

/** The service under test, in its world. */
export interface Subject extends Omit<Abilities, 'moves' | 'unmetNeeds' | 'wanted'> {
  readonly controls: StepControls;
  readonly generation: Generation;
}

export const ofReplicas = (text: string, isMet: Need['isMet']): Need => ({ text, isOfReplicas: true, isMet });

export const replicas = ofReplicas('replicas', ({ isReplicated }) => isReplicated);

export const ledReplicas = ofReplicas(
  'replicas with a leader or a primary',
  ({ isReplicated, electsLeader, generation }) =>
    isReplicated && (electsLeader || generation.replicas?.primary !== undefined),
);

export const crashingReplicas = ofReplicas('replicas and `survives`', ({ crashes }) => crashes.length > 0);

export const worldWith = (capability: Capability, text: string): Need => ({
  text,
  isMet: ({ controls }) => controls.cluster.can.has(capability),
});

export const killableNodes: Need = { text: 'nodes that survive a kill', isMet: ({ stoppedNodes }) => stoppedNodes > 0 };

export const tolerated = (name: Tolerance): Need => ({
  text: `'${name}' in \`tolerates\``,
  tolerance: name,
  isMet: ({ tolerates }) => tolerates.includes(name),
});
