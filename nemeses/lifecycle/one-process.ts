/** Faults of one process of a node, such as a database under its manager. */
import type { Nemesis } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import { choiceOption, stringOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

/**
 * Pauses one process of a node with SIGSTOP, while its others go on. It picks among those that have a socket open, and is skipped if none
 * matches. The simulator has it for Linux programs.
 *
 * - `process`: The name of the process, as `ps` shows it. Default: any.
 * - `worker`: `yes` picks a process whose parent runs the same program, such as a backend of PostgreSQL, and `no` any other. Default: `no`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 *
 * @example
 * { nemesis: 'pause-process', lasts: '40s', options: { target: 'primary', process: 'postgres' } }
 */
export const pauseProcess = oneProcessNemesis(
  'pause-process',
  'paused',
  'pauses one process of a node (SIGSTOP), then resumes it',
);

/**
 * Kills one process of a node with SIGKILL. It picks as `pause-process` does. If the node exits because of that, it is started again when
 * the fault ends. Otherwise the node itself must replace the process.
 *
 * - `process`: The name of the process, as `ps` shows it. Default: any.
 * - `worker`: `yes` picks a process whose parent runs the same program, such as a backend of PostgreSQL, and `no` any other. Default: `no`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const killProcess = oneProcessNemesis('kill-process', 'killed', 'kills one process of a node (SIGKILL)');

function oneProcessNemesis(kind: 'pause-process' | 'kill-process', verb: string, about: string): Nemesis {
  return defineNemesis({
    name: kind,
    about,
    needs: [kind],
    options: [...selectionOptions, 'process', 'worker'],
    validate: validateTarget,
    async inject(context, options) {
      const { cluster, random } = context;
      const wanted = stringOption(options, 'process', undefined);
      const isWorker = choiceOption(options, 'worker', ['no', 'yes'], 'no') === 'yes';
      const noun = isWorker ? 'worker' : 'process';
      for (const node of (await selectNodes(context, options)) ?? []) {
        const all = (await cluster.processesOf?.(node)) ?? [];
        const matching = all.filter((one) => one.isWorker === isWorker && one.name === (wanted ?? one.name));
        if (matching.length === 0) {
          const seen = [...new Set(all.map(({ name }) => name))].join(', ') || 'none';
          context.skip(`${node} has no such ${noun} with a socket (its processes: ${seen})`);
          continue;
        }
        const { id, name } = random.pick(matching);
        context.record([node], `${verb} the ${noun} \`${name}\` of ${node}`);
        await context.inflict(cluster.inject({ kind, node, process: id }));
      }
      return undefined;
    },
  });
}
