/**
 * Cuts the power, and restarts the nodes when the fault ends. Unlike `kill`, this loses or tears unsynced data.
 *
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `tears`: With `no`, all unsynced data is lost, and so no half-written record is left. For simulated programs. Default: `yes`.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { choiceOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

const mayTear = (options: JsonObject): boolean => choiceOption(options, 'tears', ['yes', 'no'], 'yes') === 'yes';

export const power = defineNemesis({
  name: 'power',
  about: 'cuts the power, losing unsynced data, then restarts the nodes',
  needs: ['power'],
  options: [...selectionOptions, 'tears'],
  validate(options, ...rest) {
    mayTear(options);
    validateTarget(options, ...rest);
  },
  async inject(context, options) {
    const { cluster, record, inflict, skip } = context;
    const tears = mayTear(options);
    if (!tears && !cluster.simulatesPrograms) {
      skip('`tears` needs simulated programs');
      return undefined;
    }
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    record(nodes, `power cut of ${nodes.join(' ')}`);
    await inflict(cluster.inject({ kind: 'power', nodes, ...(!tears && { tears }) }));
    return undefined;
  },
});
