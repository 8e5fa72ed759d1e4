/**
 * The recovery phase, which ends every run of a service. When all faults are healed, every node starts again, acknowledged data
 * can be read, and new work completes. What does not is recorded as a note, which becomes the anomaly `no-recovery`.
 *
 * Its requests are part of the history, so the checkers also see what they return.
 */

import { exemptionNote } from '../../core/exemptions/exemptions.ts';
import { describeExit, signatureOf } from '../../core/exemptions/fatal-exits.ts';
import { caveatNote } from '../../core/faults/caveats.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import { damagedNodes, deathsOf, isRestarted, isReversible, lastChangeOf } from '../../core/measure/deaths.ts';
import { formatDuration, truncate } from '../../core/measure/format.ts';
import { isOk } from '../../core/measure/outcomes.ts';
import { firstFaultAt } from '../../core/measure/phases.ts';
import { commonestError } from '../../core/measure/serving.ts';
import {
  type RecoveryControls,
  type RecoveryOutcome,
  recoveryNote,
  type StepControls,
} from '../../core/model/steps.ts';
import type { Scenario } from '../../core/model/target.ts';
import {
  type History,
  type Nanos,
  type NodeEvent,
  type NodeId,
  type NoRecovery,
  noRecoveryNote,
  type Operation,
} from '../../core/model/types.ts';
import { repeatFailedReads } from '../../core/test/failed-reads.ts';
import { defined } from '../../core/util/defined.ts';
import type { RunConfig } from '../run-config.ts';
import { GivenUp } from '../steps/controls.ts';
import { growingPause, whileIdleTimeLasts } from '../steps/idle-time.ts';
import { noteHostStalls } from '../steps/play-steps.ts';
import { createPatience, type Deadline, type Patience } from './patience.ts';

export interface RecoveryPlan extends Pick<Scenario, 'steps' | 'acceptedCrashes' | 'checkers'> {
  /** How long each node and each request may take to work again. */
  readonly limit: Nanos;
}

interface Phase extends RecoveryPlan {
  readonly controls: StepControls;
  readonly patience: Patience;
  /** The nodes whose files were damaged in a way that they need not repair. */
  mayRefuse(): readonly NodeId[];
  /** See `Steps.mayStayDown`. */
  readonly mayStayDown: readonly NodeId[];
}

class StaysBroken extends Error {
  readonly failure: NoRecovery;
  constructor(failure: NoRecovery) {
    super('no recovery');
    this.failure = failure;
  }
}

function failRecovery(failure: NoRecovery): never {
  throw new StaysBroken(failure);
}

class LegalRefusal extends Error {}

class HostTooBusy extends Error {}

const firstPause: Nanos = 50_000_000;
const longestPause: Nanos = 1_000_000_000;
/** A service that may refuse to work is not worth the whole limit. */
const limitAfterDamage: Nanos = 3_000_000_000;
/** How many characters a verdict quotes of a wrong answer, and of a node's last output. */
const maxAnswerLength = 120;
const maxOutputLength = 300;

/** Undefined if the run has no recovery phase. */
export function recoveryPlanOf({ scenario, script }: RunConfig): RecoveryPlan | undefined {
  const { steps, acceptedCrashes, checkers, recoverWithin: limit = 0 } = scenario;
  // Only a service that `defineService` made says which of its nodes may exit, and how long it may take.
  if (acceptedCrashes === undefined || limit === 0) return undefined;
  if (steps === undefined && scenario.leastSuccess === 0) return undefined;
  if (script !== undefined && script.finalReads !== true) return undefined;
  return { limit, acceptedCrashes, checkers, ...defined({ steps }) };
}

/** Never rejects because of what the service does. */
export async function playRecovery(plan: RecoveryPlan, controls: StepControls): Promise<RecoveryOutcome> {
  const { recover = repeatFailedReads, mayRefuse = damagedNodes } = plan.steps ?? {};
  await controls.sleep(0);
  if (plan.steps !== undefined) void noteHostStalls(controls);
  const patience = createPatience(controls.cluster);
  const mayStayDown = plan.steps?.mayStayDown?.(controls.soFar()) ?? [];
  const phase = { ...plan, controls, patience, mayStayDown, mayRefuse: () => mayRefuse(controls.soFar()) };
  let outcome: RecoveryOutcome = { result: 'recovered' };
  try {
    await awaitNodes(phase);
    const recovery = recover({ ...controls, failRecovery, mustServe: (...request) => mustServe(phase, ...request) });
    await whileIdleTimeLasts(controls, recovery);
    for (const checker of plan.checkers) await checker.readAgain?.(controls);
    requireNoExit(phase);
  } catch (error) {
    if (error instanceof StaysBroken) controls.note(noRecoveryNote, error.failure);
    if (error instanceof LegalRefusal) noteRefusal(controls);
    outcome = outcomeOf(error);
  } finally {
    patience.stop();
  }
  controls.note(recoveryNote, outcome);
  return outcome;
}

/** A refusal is the right answer to damage. After a mere power cut, it has kept the checkers from the data. */
function noteRefusal({ note, soFar }: StepControls): void {
  note(exemptionNote, 'refusal-after-damage');
  if (damagedNodes(soFar()).length > 0) return;
  note(caveatNote, 'the service did not work again after a power cut had torn a write, so its data was not read');
}

function outcomeOf(error: unknown): RecoveryOutcome {
  if (error instanceof StaysBroken) return { result: 'broken' };
  if (error instanceof LegalRefusal) return { result: 'refused', because: error.message };
  if (error instanceof HostTooBusy) return { result: 'unknown', because: error.message, mayBeStall: true };
  if (error instanceof GivenUp) return { result: 'unknown', because: error.message };
  throw error;
}

/** Waits for each node that was once seen to be ready. */
async function awaitNodes(phase: Phase): Promise<void> {
  const { cluster, soFar, sleep } = phase.controls;
  const wasReady = new Set(soFar().observations.map(({ node }) => node));
  const deadline = phase.patience.deadlineIn(phase.limit);
  requireNoExit(phase);
  for (const node of cluster.nodes) {
    if (!wasReady.has(node) || !wasRestarted(soFar(), node)) continue;
    for (let attempt = 1; mustRun(phase, node) && (await cluster.inspect(node)) === undefined; attempt++) {
      requireNoExit(phase);
      if (deadline.hasPassed()) {
        const problem = `did not become ready within ${formatDuration(deadline.waited())}`;
        requireFairWait(phase, deadline, `${node} ${problem}`);
        failRecovery({ nodes: [node], waited: deadline.waited(), down: problem });
      }
      await sleep(pauseAfter(attempt));
    }
  }
}

const wasRestarted = (history: History, node: NodeId): boolean =>
  (lastChangeOf(history, node)?.at ?? 0) >= firstFaultAt(history);

async function mustServe(
  phase: Phase,
  ...[invocationOf, isServed = isOk, lacks]: Parameters<RecoveryControls['mustServe']>
): Promise<Operation> {
  const { clientNodes, send, sleep, skipsIdleTime } = phase.controls;
  const deadline = phase.patience.deadlineIn(phase.mayRefuse().length > 0 ? limitAfterDamage : phase.limit);
  const attempts: Operation[] = [];
  for (;;) {
    const isLast = deadline.hasPassed();
    const node = clientNodes[attempts.length % clientNodes.length] as NodeId;
    const operation = await send({ node, ...invocationOf(attempts.length) });
    if (isServed(operation)) return operation;
    attempts.push(operation);
    requireNoExit(phase);
    if (attempts.length < clientNodes.length) continue;
    if (isLast) endUnserved(phase, deadline, attempts, lacks);
    const pause = pauseAfter(attempts.length);
    await sleep(skipsIdleTime ? growingPause(pause, deadline.waited()) : pause);
  }
}

function endUnserved(
  phase: Phase,
  deadline: Deadline,
  attempts: readonly Operation[],
  lacks: string | undefined,
): never {
  const last = attempts.at(-1) as Operation;
  const { action, completion } = last;
  const error =
    completion.type === 'ok'
      ? (lacks ?? `it returned ${truncate(JSON.stringify(completion.output), maxAnswerLength)}`)
      : commonestError(attempts);
  const problem = `\`${action}\` kept failing (${error})`;
  if (phase.mayRefuse().length > 0) {
    throw new LegalRefusal(`${problem} after damage to the files of ${phase.mayRefuse().join(', ')}`);
  }
  requireFairWait(phase, deadline, problem);
  const key = attempts.every((attempt) => attempt.key === last.key) ? last.key : undefined;
  failRecovery({
    action,
    ...defined({ key }),
    nodes: [...new Set(attempts.map(({ node }) => node))],
    waited: deadline.waited(),
    attempts: attempts.length,
    error,
  });
}

/** Gives up if something other than a bug can explain the problem. */
function requireFairWait({ controls, mayStayDown }: Phase, deadline: Deadline, problem: string): void {
  if (deadline.wasHostTooBusy()) throw new HostTooBusy(`${problem}, which a busy host could explain`);
  const exited = controls.cluster.nodes.find(
    (node) => !mayStayDown.includes(node) && finalExitOf(controls.soFar(), node),
  );
  if (exited !== undefined) controls.giveUp(`${problem}, and ${exited} had exited: give it a restart policy`);
}

function requireNoExit(phase: Phase): void {
  const { cluster, soFar } = phase.controls;
  for (const node of cluster.nodes) {
    const exit = finalExitOf(soFar(), node);
    if (exit === undefined || !mustRun(phase, node)) continue;
    const output = truncate(describeExit(exit), maxOutputLength);
    const down = `exited at ${formatDuration(exit.at)}, and has no restart policy that starts it again (${output})`;
    failRecovery({ nodes: [node], waited: 0, down, signature: signatureOf(exit) });
  }
}

function finalExitOf(history: History, node: NodeId): NodeEvent | undefined {
  const last = lastChangeOf(history, node);
  return last?.kind === 'crashed' && !isRestarted(last) ? last : undefined;
}

function mustRun({ controls, mayRefuse, mayStayDown, acceptedCrashes = [] }: Phase, node: NodeId): boolean {
  if (mayRefuse().includes(node) || mayStayDown.includes(node)) return false;
  const history = controls.soFar();
  const exit = finalExitOf(history, node);
  if (exit === undefined) return true;
  if (acceptedCrashes.includes(node) || acceptedCrashes.includes(serviceOf(node))) return false;
  // This is reported as `node-crashed`.
  if (exit.at < firstFaultAt(history)) return false;
  const death = deathsOf(history).find(({ event }) => event === exit);
  // An injected error, such as a full disk, may end a process just after the heal has restarted the others.
  return death?.exemption !== 'removed-member' && !isReversible(death?.fault?.mayKill ?? []);
}

const pauseAfter = (attempts: number): Nanos => Math.min(longestPause, attempts * firstPause);
