/**
 * Makes the name lookups of nodes fail or take long. A node's own host name is in its `/etc/hosts`, and still resolves. Clients are
 * not affected. A node that exits meanwhile is started again when the fault ends. On containers, a node that starts during
 * the fault gets it about 0.1 s later.
 *
 * - `byMs`: Delay each answer by this many milliseconds. Default: each lookup fails at once with a temporary error.
 * - `ownName`: With `hidden`, a node that starts meanwhile must look up its own name too. Default: `kept`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 *
 * @example
 * { nemesis: 'dns', lasts: '10s', options: { target: 'all', byMs: 3000 } }
 */
import type { DnsFault } from '../../harness/core/faults/faults.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { choiceOption, durationOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

export const dns = defineNemesis({
  name: 'dns',
  about: 'makes the name lookups of nodes fail or take long',
  needs: ['dns'],
  options: [...selectionOptions, 'byMs', 'ownName'],
  validate: validateTarget,
  async inject(context, options) {
    const fault = faultOf(options);
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    const effect = fault.delay === undefined ? 'fail' : `take ${formatDuration(fault.delay)}`;
    context.record(nodes, `the name lookups of ${nodes.join(' ')} ${effect}`);
    await context.inflict(context.cluster.inject({ ...fault, nodes }));
    return undefined;
  },
});

const faultOf = (options: JsonObject): DnsFault => ({
  kind: 'dns',
  ...(options.byMs !== undefined && { delay: durationOption(options, 'byMs', 0) }),
  ...(choiceOption(options, 'ownName', ['kept', 'hidden'], 'kept') === 'hidden' && { hidesOwnName: true }),
});
