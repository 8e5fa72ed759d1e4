/** `replay --log-calls`: prints the system calls of one simulated node, as strace would. */

import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import type { CallLog } from '../../harness/core/model/world.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Screen } from '../../reports/reporter.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';

/** There can be millions of lines, and a write for each would take longer than the run. */
const linesPerWrite = 200;

/** @throws HarnessError if the run has no simulated programs */
export function openCallLog(
  node: string,
  target: Target,
  world: WorldKind,
  stderr: Screen,
): CallLog & { close(): void } {
  if (world !== 'sim' || !isSystem(target)) {
    throw new HarnessError({
      code: 'bad-usage',
      message: '--log-calls applies only to Linux programs in the simulator.',
      hint: isSystem(target) ? 'Add `-w sim`.' : 'Remove it.',
    });
  }
  const lines: string[] = [];
  const flush = (): void => void stderr.write(lines.splice(0).join(''));
  return {
    node,
    write(line) {
      if (lines.push(`${line}\n`) === linesPerWrite) flush();
    },
    close: flush,
  };
}
