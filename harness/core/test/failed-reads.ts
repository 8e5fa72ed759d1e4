/** Makes sure that a workload's final reads get an answer. One that failed has checked nothing, so lost data could hide behind it. */
import { isApplication } from '../measure/application.ts';
import { isAnswered, succeeded } from '../measure/outcomes.ts';
import type { RecoveryControls } from '../model/steps.ts';
import type { Operation } from '../model/types.ts';
import { defined } from '../util/defined.ts';
import { groupsOf } from '../util/groups.ts';

const requestOf = ({ action, key, input }: Operation): string => JSON.stringify([action, key, input]);

/** Repeats each final read that no node has answered. */
export async function repeatFailedReads({ soFar, mustServe }: RecoveryControls): Promise<void> {
  const history = soFar();
  if (isApplication(history)) return;
  // An action that never worked may be a mistake in the client.
  const working = new Set(history.operations.filter(succeeded).map(({ action }) => action));
  const reads = history.operations.filter(({ phase, action }) => phase === 'final' && working.has(action));
  for (const attempts of groupsOf(reads, requestOf)) {
    const [{ action, key, input }] = attempts;
    const mayHaveWritten = action !== 'read' && attempts.some(({ completion }) => completion.type === 'info');
    if (mayHaveWritten || attempts.some(isAnswered)) continue;
    await mustServe(() => ({ action, input, ...defined({ key }) }), isAnswered);
  }
}
