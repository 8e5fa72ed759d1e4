/** Reads the same data at every replica. A replica that differs from the others may not be asked again for a long time. */

import { counted } from '../../harness/core/measure/format.ts';
import { isOk } from '../../harness/core/measure/outcomes.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { Invocation, Nanos, NodeId, Operation } from '../../harness/core/model/types.ts';
import { countWhile } from '../lib/sorted.ts';
import { catchUpPatience, type Replicas } from './generation.ts';

export interface Auditor {
  /** The first call must come before any fault. */
  audit(): Promise<void>;
  coverage(): string;
  /** One clause for each node whose latest data could not be read, although it used to serve reads. */
  gaps(): string[];
}

const retryPause = milliseconds(200);
/** Without faults, a node that serves reads at all does so within this time. */
const firstPatience = seconds(2);

export function createAuditor(controls: StepControls, replicas: Replicas, reactsWithin: Nanos): Auditor {
  const { now, sleep, within } = controls;
  const { readers } = replicas;
  /** Followers may refuse all reads, and are then not waited for. */
  let allServeReads: boolean | undefined;
  let missing: readonly NodeId[] = [];
  let wasComplete = true;
  let since = 0;
  let audits = 0;
  let completeAudits = 0;

  async function answering(patience: Nanos): Promise<NodeId[]> {
    async function answers(node: NodeId): Promise<boolean> {
      const read = await replicas.readNewest(node);
      if (!isOk(read)) await sleep(retryPause);
      return isOk(read);
    }
    const results = await Promise.all(readers.map((node) => within(patience, () => answers(node))));
    return readers.filter((_, position) => results[position]);
  }
  return {
    async audit() {
      const patience = allServeReads ? catchUpPatience(reactsWithin) : 0;
      const nodes = await answering(audits === 0 ? firstPatience : patience);
      allServeReads ||= nodes.length === readers.length;
      const startedAt = now();
      const stopped = await replicas.audit(nodes, since);
      missing = readers.filter((node) => !nodes.includes(node) || stopped.includes(node));
      audits++;
      if (missing.length === 0) completeAudits++;
      const isComplete = allServeReads ? missing.length === 0 : missing.length < readers.length;
      // The next audit makes up for this one, unless a node seems to be gone for good.
      if (isComplete || !wasComplete) since = startedAt;
      wasComplete = isComplete;
    },
    coverage() {
      if (!allServeReads) return `${counted(audits, 'audit')} (some nodes refuse reads, and were not compared)`;
      const reach = completeAudits === audits ? ' of' : `, of which ${completeAudits} reached`;
      return `${counted(audits, 'audit')}${reach} ${readers.join(', ')}`;
    },
    gaps: () => (allServeReads ? missing.map((node) => `${node} did not answer the last audit`) : []),
  };
}

const batchSize = 16;
/** An audit also reads the keys of this many older operations. */
const olderOperations = 60;
/** Only answers that differ back and forth show that no write came in between. */
const readsOfDifference = 3;

/** The operations since then, whatever their outcome, and a sample of the older ones. */
function operationsToAudit({ soFar, random }: StepControls, since: Nanos): Operation[] {
  const { operations } = soFar();
  const first = countWhile(operations, ({ calledAt }) => calledAt < since);
  const sample = Array.from({ length: Math.min(first, olderOperations) }, () => operations[random.int(0, first - 1)]);
  return [...operations.slice(first), ...(sample as Operation[])];
}

/** One read of each key that may have changed. @param readFor the action that reads, for each action that writes */
export function readsToAudit(controls: StepControls, since: Nanos, readFor: Record<string, string>): Invocation[] {
  const reads = new Map<string, Invocation>();
  for (const { action, key } of operationsToAudit(controls, since)) {
    const read = readFor[action];
    if (read !== undefined && key !== undefined) reads.set(`${read} ${key}`, { action: read, key, input: null });
  }
  return [...reads.values()];
}

/** Sends each read to each node, and again if the answers differ. Resolves to the nodes that stopped answering. */
export async function compareReplicas(
  { send }: StepControls,
  nodes: readonly NodeId[],
  reads: readonly Invocation[],
): Promise<NodeId[]> {
  const stopped = new Set<NodeId>();
  async function compare(read: Invocation): Promise<void> {
    const unanswered = new Set(nodes);
    for (let attempt = 0; attempt < readsOfDifference; attempt++) {
      const asked = nodes.filter((node) => !stopped.has(node));
      const answers = (await Promise.all(asked.map((node) => send({ ...read, node })))).filter(isOk);
      for (const { node } of answers) unanswered.delete(node);
      if (answers.length === asked.length && new Set(answers.map(contentOf)).size <= 1) return;
    }
    for (const node of unanswered) stopped.add(node);
  }
  for (let first = 0; first < reads.length; first += batchSize) {
    await Promise.all(reads.slice(first, first + batchSize).map(compare));
  }
  return [...stopped];
}

const contentOf = ({ completion }: Operation): string => JSON.stringify([completion.output, completion.notes?.version]);
