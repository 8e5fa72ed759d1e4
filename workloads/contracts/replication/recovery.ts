/** After the faults, there is one primary, every member returns its data, and a new write reaches all of them. */
import type { RecoveryControls } from '#harness/core/model/steps';
import type { History, Json, Nanos, NodeId } from '#harness/core/model/types';
import { newAnomaliesIn } from '#harness/core/test/known';
import type { Given } from '../parts/definition.ts';
import { successesOf } from '../parts/history.ts';
import { callsOf, hasSucceeded } from '../parts/hooks.ts';
import { hasWorked } from '../parts/restarts.ts';
import { unusedKey } from '../parts/rows/key-names.ts';
import { mustDelete } from '../parts/rows/must-delete.ts';
import { keysWrittenSince, unusedValue } from '../parts/rows/rows.ts';
import { isCrash } from '../parts/rows/timeline.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { faultsOfPrimaries, firstClaimsOf } from './rules/primaries.ts';
import { compare, type ReplicaSet, replicaSetOf } from './scenarios/replica-set.ts';

export async function recover(controls: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { soFar, mustServe } = controls;
  const history = soFar();
  if (
    !hasWorked(history, 'write') ||
    !hasWorked(history, 'read') ||
    firstClaimsOf(history).length === 0 ||
    needsOperator(history, given)
  )
    return;
  // Members that have diverged may never agree again, and waiting for that would add nothing to the failure.
  if (model(given).some((rule) => newAnomaliesIn(history, rule).length > 0)) return;
  const plain = replicaSetOf(controls, given);
  const set: ReplicaSet = { ...plain, insist: mustServe, primary: () => requirePrimary(controls, plain.members) };
  const answering = new Set(
    successesOf(history, 'readCopy')
      .filter(({ completion }) => completion.output !== null)
      .map(({ node }) => node),
  );
  const copies = set.members.filter((node) => answering.has(node));
  await compare(set, copies, keysWrittenSince(history, 0));
  const primary = await set.primary();
  const key = unusedKey(controls);
  await mustServe(() => ({ action: 'write', key, input: unusedValue(controls), node: set.entryOf(primary) }));
  await compare(set, copies, [key]);
  await mustDelete(controls, { key, node: set.entryOf(primary) });
}

/** Fails the run if no member claims to be the primary, or if another one goes on claiming it. */
async function requirePrimary({ mustServe }: RecoveryControls, members: readonly NodeId[]): Promise<NodeId> {
  const answers = new Map<NodeId, Json | undefined>();
  const claiming = (): NodeId[] => members.filter((node) => answers.get(node) === true);
  await mustServe(
    (attempt) => ({ action: 'isPrimary', input: null, node: members[attempt % members.length] as NodeId }),
    ({ node, completion }) => {
      answers.set(node, completion.output);
      return answers.size === members.length && claiming().length === 1;
    },
    'not exactly one member claimed to be the primary',
  );
  return claiming()[0] as NodeId;
}

/** Nothing is promised while a hook is unfinished, or once a former primary runs again without having rejoined. */
function needsOperator(history: History, { promises }: Given<Promises>): boolean {
  const calls = ['promote', 'rejoin', 'switchover']
    .flatMap((hook) => callsOf(history, hook))
    .sort((a, b) => a.from - b.from);
  const lastCall = calls.at(-1);
  if (lastCall !== undefined && !hasSucceeded(lastCall)) return true;
  const hasCall = (action: string, since: Nanos, node?: NodeId): boolean =>
    calls.some(
      (call) =>
        call.options.action === action && call.from >= since && (node === undefined || call.nodes.includes(node)),
    );
  const isBack = (node: NodeId, since: Nanos): boolean => promises.rejoins === true || hasCall('rejoin', since, node);
  const claims = firstClaimsOf(history);
  const formers = claims.slice(0, -1);
  if (formers.some(({ node, calledAt }) => !isBack(node, calledAt) && !hasCall('switchover', calledAt, node)))
    return true;
  return faultsOfPrimaries(history).some((fault) => {
    const wasReplaced = hasCall('promote', fault.from) || claims.some(({ calledAt }) => calledAt > fault.from);
    if (wasReplaced) return !isBack(fault.primary, fault.from) && !hasCall('switchover', fault.from, fault.primary);
    return isCrash(fault) && !promises.toleratesRestart && promises.survives === undefined;
  });
}
