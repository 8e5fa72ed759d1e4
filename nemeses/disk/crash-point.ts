/**
 * Crashes nodes at a chosen disk operation, for example between a write and its sync, and restarts them when the fault
 * ends. The selected nodes share one operation counter and crash together. The fault is skipped if they never reach the
 * operation. For containers and simulated programs, only the data folder counts, and a write is cut only between two pages of 4 KiB.
 *
 * Their operations also have *crash sites*, such as `write of wal/#.log after sync`: the call, the path with `#` for numbers and random
 * parts, and the previous call on that file. A synchronous call of a simulated Node.js program cannot be held, so its crash is immediate.
 * With `sites` or `holdMs`, the fault is skipped for simulated mechanisms.
 *
 * - `operation`: Crash at the Nth matching operation after the fault starts. Default: 1.
 * - `moment`: Crash `before`, `midway` through or `after` the operation. Default: `after`.
 * - `kind`: Only count `append`, `write`, `truncate`, `rename`, `remove`, `sync` or `sync-directory`. Default: `any`.
 * - `file`: Only count files whose name matches this regular expression. Default: any file.
 * - `sites`: Only count operations at the crash sites in this list. Default: any site.
 * - `holdMs`: How long the thread waits there before the crash, in milliseconds. The other threads go on. Default: 0.
 * - `holdUntil`: `acknowledgement` ends that wait as soon as any request succeeds. Default: `timeout`.
 * - `activity`: Text for the report on what the node is doing, such as `during its start`. Default: none.
 * - `by`: `power` loses unsynced data, `kill` keeps it. Default: `power`.
 * - `tears`: With `no`, a power cut loses all unsynced data, and so leaves no half-written record. For simulated programs. Default: `yes`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */

import { type CrashPoint, crashMoments, diskOperations, type FaultContext } from '../../harness/core/faults/cluster.ts';
import type { ReachedSite } from '../../harness/core/faults/crash-sites.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { History, JsonObject, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { choiceOption, durationOption, numberOption, patternOption, refuse, stringOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

export const crashPoint = defineNemesis({
  name: 'crash-point',
  about: 'crashes nodes at a chosen disk operation, then restarts them',
  needs: ['crash-point'],
  options: [
    ...selectionOptions,
    'operation',
    'moment',
    'kind',
    'file',
    'sites',
    'holdMs',
    'holdUntil',
    'activity',
    'by',
    'tears',
  ],
  validate: validateTarget,
  async inject(context, options) {
    const { cluster } = context;
    // A hold can end before its crash point has been recorded.
    const remarks: string[] = [];
    const point = readPoint({ ...context, record: (_, remark) => remarks.push(remark) }, options);
    const activity = stringOption(options, 'activity', undefined);
    if (cluster.watchSites === undefined && (point.sites !== undefined || point.hold !== undefined)) {
      context.skip('`sites` and `holdMs` need containers or simulated programs');
      return undefined;
    }
    if (point.tears === false && !cluster.simulatesPrograms) {
      context.skip('`tears` needs simulated programs');
      return undefined;
    }
    const obstacle = context.cluster.cannot.get(point.by);
    if (obstacle !== undefined) {
      context.skip(`cannot ${point.by} here: ${obstacle}`);
      return undefined;
    }
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    const { reached, sprung, isSprung, disarm } = await cluster.trap(nodes, point);
    const triggered = (reached ?? sprung).then(() => true);
    let crashed = false;
    while (!crashed && !context.over())
      crashed = await Promise.race([triggered, cluster.sleep(pollInterval).then(() => false)]);
    if (!crashed && !isSprung?.()) {
      context.skip(`${nodes.join(' ')} reached only ${disarm()} of ${point.operation} matching disk operations`);
      return undefined;
    }
    // A held node may not answer, so the fault begins before the crash.
    const place = reached && (await reached);
    if (place !== undefined) context.recordTrap?.(place.site);
    const what = describe(nodes, point, place);
    context.record(nodes, activity === undefined ? what : `${what}, ${activity}`);
    await context.inflict(sprung);
    for (const remark of remarks) context.record([], remark);
    return undefined;
  },
});

/** How often to check whether the fault has ended. */
const pollInterval: Nanos = 50_000_000;

const holdPollInterval: Nanos = 1_000_000;
/** A request that succeeds during a hold is among this many latest ones. */
const latestRequests = 200;

function readPoint(context: FaultContext, options: JsonObject): CrashPoint {
  const kind = choiceOption(options, 'kind', ['any', ...diskOperations], 'any');
  const file = patternOption(options, 'file');
  const by = choiceOption(options, 'by', ['power', 'kill'], 'power');
  const tears = choiceOption(options, 'tears', ['yes', 'no'], 'yes');
  if (tears === 'no' && by === 'kill') refuse('tears', tears, 'It applies only to `by: power`.');
  return {
    operation: numberOption(options, 'operation', 1, 1),
    moment: choiceOption(options, 'moment', crashMoments, 'after'),
    by,
    ...(tears === 'no' && { tears: false }),
    ...(kind === 'any' ? {} : { kinds: [kind] }),
    ...defined({ file, sites: readSites(options), hold: readHold(context, options) }),
  };
}

function readSites({ sites }: JsonObject): readonly string[] | undefined {
  if (sites === undefined) return undefined;
  if (Array.isArray(sites) && sites.length > 0 && sites.every((site) => typeof site === 'string')) return sites;
  return refuse('sites', sites, 'Give a list of crash sites, such as ["write of wal/#.log after sync"].');
}

function readHold({ cluster, record, soFar }: FaultContext, options: JsonObject): CrashPoint['hold'] {
  const limit = durationOption(options, 'holdMs', 0);
  const until = choiceOption(options, 'holdUntil', ['timeout', 'acknowledgement'], 'timeout');
  if (limit === 0 && until === 'acknowledgement') refuse('holdUntil', until, 'Also give `holdMs`, the longest wait.');
  if (limit === 0) return undefined;
  return async () => {
    const since = cluster.now();
    let isAcknowledged = false;
    do {
      await cluster.sleep(Math.min(limit, holdPollInterval));
      isAcknowledged = until === 'acknowledgement' && soFar !== undefined && hasSuccessSince(soFar(), since);
    } while (!isAcknowledged && cluster.now() < since + limit);
    const held = `that call was held for ${formatDuration(cluster.now() - since)}`;
    record([], isAcknowledged ? `${held}, until a request succeeded` : held);
  };
}

const hasSuccessSince = ({ operations }: History, since: Nanos): boolean =>
  operations
    .slice(-latestRequests)
    .some(({ completion, returnedAt }) => completion.type === 'ok' && returnedAt !== undefined && returnedAt >= since);

function describe(nodes: readonly NodeId[], point: CrashPoint, place: ReachedSite | undefined): string {
  const { operation, moment, kinds, file, by } = point;
  const when = moment === 'midway' ? 'in the middle of' : moment;
  if (place?.site === undefined) {
    const ofFile = file === undefined ? '' : ` of ${file.source}`;
    return `${nodes.join(' ')} crashed ${when} ${kinds?.join(' or ') ?? 'operation'} ${operation}${ofFile}`;
  }
  const crash = `${by === 'kill' ? 'killed' : 'cut the power of'} ${nodes.join(' ')}`;
  return `${crash} ${when} ${nodes.length === 1 ? 'its' : `${place.node}'s`} \`${place.site}\``;
}
