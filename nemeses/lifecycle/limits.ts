/** Resource limits. */
import type { Limit } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { accessedOptions, numberOption, shareOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

/**
 * Throttles the CPU. In the simulator, each event of a program then costs 0.1 ms of its share. Simulated mechanisms have no such fault.
 *
 * - `share`: CPU time, as a fraction of one core from 0 to 1. Default: 0.1.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const cpu = limitNemesis('cpu', 'limits the CPU time of nodes', (options) => ({
  kind: 'cpu',
  share: shareOption(options, 'share', 0.1),
}));

/**
 * Lowers the memory limit. If a node already uses more, the limit is set up to 20% above its usage, so the kernel kills it only if it grows.
 *
 * - `megabytes`: The limit, in MiB. Default: 64.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const memory = limitNemesis('memory', 'limits the memory of nodes', (options) => ({
  kind: 'memory',
  bytes: numberOption(options, 'megabytes', 64, 1) * 1024 * 1024,
}));

/**
 * Lowers the limit on open file descriptors, which also limits connections.
 *
 * - `count`: Maximum number of open file descriptors. Default: 16.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const files = limitNemesis('files', 'limits the open files and sockets of nodes', (options) => ({
  kind: 'files',
  count: numberOption(options, 'count', 16, 1),
}));

function limitNemesis<const Name extends Limit['kind']>(
  name: Name,
  about: string,
  read: (options: JsonObject) => Limit,
) {
  return defineNemesis({
    name,
    about,
    needs: [name],
    options: [...selectionOptions, ...accessedOptions(read)],
    validate: validateTarget,
    async inject(context, options) {
      const limit = read(options);
      // Here, `count` is the number of file descriptors, not of nodes.
      const { count: _, ...selection } = options;
      const nodes = await selectNodes(context, selection);
      if (nodes === undefined) return undefined;
      context.record(nodes, `${nodes.join(' ')} limited: ${JSON.stringify(limit)}`);
      await context.inflict(context.cluster.inject({ ...limit, nodes }));
      return undefined;
    },
  });
}
