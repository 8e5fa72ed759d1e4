/**
 * Crashes nodes at a chosen disk operation, for example between a write and its sync, and restarts them when the fault
 * ends. The selected nodes share one operation counter and crash together. The fault is skipped if they never reach the
 * operation. On containers, only the data folder counts, and a write is cut only between two pages of 4 KiB. It is skipped for
 * simulated programs.
 *
 * - `operation`: Crash at the Nth matching operation after the fault starts. Default: 1.
 * - `moment`: Crash `before`, `midway` through or `after` the operation. Default: `after`.
 * - `kind`: Only count `append`, `write`, `truncate`, `rename`, `remove`, `sync` or `sync-directory`. Default: `any`.
 * - `file`: Only count files whose name matches this regular expression. Default: any file.
 * - `by`: `power` loses unsynced data, `kill` keeps it. Default: `power`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */

import { type CrashPoint, crashMoments, diskOperations } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject, Nanos } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { choiceOption, numberOption, patternOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

export const crashPoint = defineNemesis({
  name: 'crash-point',
  about: 'crashes nodes at a chosen disk operation, then restarts them',
  needs: ['crash-point'],
  options: [...selectionOptions, 'operation', 'moment', 'kind', 'file', 'by'],
  validate: validateTarget,
  async inject(context, options) {
    const { cluster } = context;
    const point = readPoint(options);
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    const { sprung, isSprung, disarm } = await cluster.trap(nodes, point);
    const triggered = sprung.then(() => true);
    let crashed = false;
    while (!crashed && !context.over())
      crashed = await Promise.race([triggered, cluster.sleep(pollInterval).then(() => false)]);
    if (!crashed && !isSprung?.()) {
      context.skip(`${nodes.join(' ')} reached only ${disarm()} of ${point.operation} matching disk operations`);
      return undefined;
    }
    context.record(nodes, `${nodes.join(' ')} crashed ${describe(point)}`);
    await context.inflict(sprung);
    return undefined;
  },
});

/** How often to check whether the fault has ended. */
const pollInterval: Nanos = 50_000_000;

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

const describe = ({ operation, moment, kinds, file }: CrashPoint): string =>
  `${moment === 'midway' ? 'in the middle of' : moment} ${kinds?.join(' or ') ?? 'operation'} ${operation}${file === undefined ? '' : ` of ${file.source}`}`;
