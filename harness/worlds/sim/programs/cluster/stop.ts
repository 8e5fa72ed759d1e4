/** Shows the nodes of a stopped run to a `Stop`. */
import type { Nanos } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { createRecordMask } from '#harness/core/secrets/records';
import { createSecrets } from '#harness/core/secrets/secrets';
import { foldStacks } from '#harness/core/trace/fold-stacks';
import type { StoppedRun, ThreadStack } from '#harness/core/trace/inside';
import type { NodeStacks } from '#harness/core/trace/stacks';
import { errorMessage } from '#harness/core/util/errors';
import type { ProgramHost } from '../host.ts';

export function stoppedRunOf(
  { recorder, secrets = createSecrets() }: WorldOptions,
  hosts: readonly ProgramHost[],
  at: Nanos,
): StoppedRun {
  const soFar = recorder.soFar();
  /** Linux cuts a thread's name off, and the start of a secret is recognized only before an ellipsis. */
  const withMaskedName = (thread: ThreadStack): ThreadStack => ({
    ...thread,
    name: secrets.mask(`${thread.name}…`).replace(/…$/, ''),
  });
  function stacksOf(host: ProgramHost): Pick<NodeStacks, 'groups' | 'missing'> {
    const mask = createRecordMask(secrets);
    mask.learn(soFar.operations);
    // Folding changes names, after which a secret in one would not be recognized.
    const { stacks } = mask.apply({ stacks: threadsOf(host).map(withMaskedName) });
    if (stacks.some(({ frames }) => frames.length > 0)) return { groups: foldStacks(stacks) };
    return { groups: [], missing: stacks[0]?.missing ?? 'It had no thread yet.' };
  }
  const nodes = hosts.map((host) => ({
    id: host.id,
    stacks: () => ({ node: host.id, at, ...stacksOf(host) }),
    files: () => host.program.inside?.files() ?? [],
    processes: () =>
      ((host.up() && host.program.inside?.processes()) || []).map((one) => ({ ...one, name: secrets.mask(one.name) })),
  }));
  return { soFar, nodes };
}

function threadsOf(host: ProgramHost): readonly ThreadStack[] {
  const { inside } = host.program;
  const none = (missing: string): ThreadStack[] => [{ name: host.id, frames: [], missing }];
  if (!host.up()) return none('It was down.');
  if (inside === undefined) return none('It is a Node.js program, in which `replay --break-at` stops.');
  try {
    return inside.threads();
  } catch (error) {
    return none(`Its stacks could not be read: ${errorMessage(error).replace(/\.?$/, '.')}`);
  }
}
