/**
 * Nodes that die at a chosen operation of their disks, in the middle of what they are doing: between a write and its sync,
 * or just before a file is renamed. They come back at the end of the fault.
 *
 * The fault waits. It hits when the nodes come to that point, and is skipped where they never do.
 *
 * Options besides those of `aim`, whose nodes are counted together and die together: `operation` (1: the first from now on),
 * `moment` (`after`; `before`, `midway`), `kind` (any; `append`, `write`, `truncate`, `rename`, `remove`, `sync`,
 * `sync-directory`), `file` (any; a regular expression), `by` (`power`; `kill`).
 */

import { type CrashPoint, crashMoments, diskOperations } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject, Nanos } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { aim, aimOptions } from '../aim.ts';
import { choiceOption, numberOption, patternOption } from '../options.ts';

export const crashPoint = defineNemesis({
  name: 'crash-point',
  about: 'lets nodes die at a chosen operation of their disks, and starts them again at the end',
  needs: ['crash-point'],
  options: [...aimOptions, 'operation', 'moment', 'kind', 'file', 'by'],
  async inject(context, options) {
    const { cluster } = context;
    const point = readPoint(options);
    const nodes = await aim(context, options);
    if (nodes === undefined) return undefined;
    const { sprung, disarm } = await cluster.trap(nodes, point);
    const landed = sprung.then(() => true);
    let hit = false;
    while (!hit && !context.over()) hit = await Promise.race([landed, cluster.sleep(pollEvery).then(() => false)]);
    if (!hit) {
      context.skip(`${nodes.join(' ')} came to ${disarm()} of ${point.operation} such operations of their disks`);
      return undefined;
    }
    context.record(nodes, `${nodes.join(' ')} died ${textOf(point)}`);
    await context.inflict(sprung);
    return undefined;
  },
});

/** How long a fault that is over may go on waiting. */
const pollEvery: Nanos = 50_000_000;

function readPoint(options: JsonObject): CrashPoint {
  const kind = choiceOption(options, 'kind', ['any', ...diskOperations], 'any');
  const file = patternOption(options, 'file');
  return {
    operation: numberOption(options, 'operation', 1, 1),
    moment: choiceOption(options, 'moment', crashMoments, 'after'),
    by: choiceOption(options, 'by', ['power', 'kill'], 'power'),
    ...(kind === 'any' ? {} : { kinds: [kind] }),
    ...defined({ file }),
  };
}

const textOf = ({ operation, moment, kinds, file }: CrashPoint): string =>
  `${moment === 'midway' ? 'in the middle of' : moment} ${kinds?.join(' or ') ?? 'operation'} ${operation}${file === undefined ? '' : ` of ${file.source}`}`;
