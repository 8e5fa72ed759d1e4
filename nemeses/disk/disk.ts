/**
 * Disk faults. The `disk-*` nemeses affect running processes. `bit-flip` and `cut-short` corrupt files while the
 * process is down, and by default only on a minority of nodes that have peers, because no system survives the loss of
 * every copy. `torn-write` needs no such limit: it only loses unsynced data, which a correct system survives on all
 * nodes at once.
 */
import type { Corruption, DiskFault } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { accessedOptions, choiceOption, durationOption, numberOption, patternOption, shareOption } from '../options.ts';
import { limitToMinority, selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

const fileOption = (options: JsonObject): Pick<Corruption, 'file'> =>
  defined({ file: patternOption(options, 'file')?.source });

function byteOption(options: JsonObject): { readonly byte?: number; readonly skipsZeros?: true } {
  if (options.byte === 'used') return { skipsZeros: true };
  return options.byte === undefined ? {} : { byte: numberOption(options, 'byte', 0) };
}

export const diskNemeses = {
  /**
   * Writes that need space fail with ENOSPC.
   *
   * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
   * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
   * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
   * - `role`: Only pick nodes with this role. Default: any role.
   * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
   */
  'disk-full': diskFaultNemesis('disk-full', 'makes writes fail with ENOSPC (disk full)', () => ({
    kind: 'disk-full',
  })),
  /**
   * All changes fail with EROFS.
   *
   * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
   * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
   * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
   * - `role`: Only pick nodes with this role. Default: any role.
   * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
   */
  'disk-read-only': diskFaultNemesis('disk-read-only', 'makes writes fail with EROFS (read-only file system)', () => ({
    kind: 'disk-read-only',
  })),
  /**
   * Every sync takes longer.
   *
   * - `byMs`: Extra time per sync, in milliseconds. Default: 200.
   * - `metadata`: `yes` also delays each rename, link, removal and truncation. The simulator then skips the fault. Default: `no`.
   * - `hangs`: `yes` also keeps each sync from ending until the fault does. Default: `no`.
   * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
   * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
   * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
   * - `role`: Only pick nodes with this role. Default: any role.
   * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
   */
  'disk-slow': diskFaultNemesis('disk-slow', 'makes every disk sync take longer', (options) => ({
    kind: 'disk-slow',
    by: durationOption(options, 'byMs', 200),
    ...(choiceOption(options, 'metadata', ['no', 'yes'], 'no') === 'yes' && { metadata: true }),
    ...(choiceOption(options, 'hangs', ['no', 'yes'], 'no') === 'yes' && { hangs: true }),
  })),
  /**
   * Syncs fail with EIO.
   *
   * - `share`: Fraction of syncs that fail, from 0 to 1. Default: 0.5.
   * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
   * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
   * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
   * - `role`: Only pick nodes with this role. Default: any role.
   * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
   */
  'disk-error': diskFaultNemesis('disk-error', 'makes some disk syncs fail with EIO (I/O error)', (options) => ({
    kind: 'disk-error',
    share: shareOption(options, 'share', 0.5),
  })),
  /**
   * Syncs report success without making data durable. Combine it with `power` to lose that data.
   *
   * - `share`: Fraction of syncs that are ignored, from 0 to 1. Default: 1.
   * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
   * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
   * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
   * - `role`: Only pick nodes with this role. Default: any role.
   * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
   */
  'disk-ignores-sync': diskFaultNemesis(
    'disk-ignores-sync',
    'acknowledges disk syncs without performing them',
    (options) => ({
      kind: 'disk-ignores-sync',
      share: shareOption(options, 'share', 1),
    }),
  ),
  /**
   * Kills processes, flips bits in one file of each, and restarts them when the fault ends.
   *
   * - `bits`: Number of bits to flip. Default: 1.
   * - `byte`: Offset of the byte to corrupt, counted from 0. `used` picks non-zero bytes, which avoids preallocated space. Default: random bytes.
   * - `file`: Only corrupt a file whose name matches this regular expression. Default: any file.
   * - `unbounded`: `yes` allows corrupting more than a minority, or the only node of a role. Default: `no`.
   * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
   * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
   * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
   * - `role`: Only pick nodes with this role. Default: any role.
   * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
   */
  'bit-flip': corruptionNemesis(
    'bit-flip',
    'kills processes, flips bits in their files, then restarts them',
    (options) => ({
      kind: 'bit-flip',
      bits: numberOption(options, 'bits', 1, 1),
      ...byteOption(options),
      ...fileOption(options),
    }),
  ),
  /**
   * Kills processes, truncates one file of each, and restarts them when the fault ends.
   *
   * - `bytes`: Number of bytes to remove from the end of the file. Default: 100.
   * - `file`: Only truncate a file whose name matches this regular expression. Default: any file.
   * - `unbounded`: `yes` allows corrupting more than a minority, or the only node of a role. Default: `no`.
   * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
   * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
   * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
   * - `role`: Only pick nodes with this role. Default: any role.
   * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
   */
  'cut-short': corruptionNemesis(
    'cut-short',
    'kills processes, truncates one of their files, then restarts them',
    (options) => ({
      kind: 'truncate',
      bytes: numberOption(options, 'bytes', 100, 1),
      ...fileOption(options),
    }),
  ),
  /**
   * Cuts the power during a write, and restarts the nodes when the fault ends. Skipped if they write nothing for 2 s.
   *
   * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
   * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
   * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
   * - `role`: Only pick nodes with this role. Default: any role.
   * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
   */
  'torn-write': defineNemesis({
    name: 'torn-write',
    about: 'cuts the power during a write, so that only part of it reaches the disk',
    needs: ['torn-write'],
    options: selectionOptions,
    validate: validateTarget,
    async inject(context, options) {
      const { cluster } = context;
      const nodes = await selectNodes(context, options);
      if (nodes === undefined) return undefined;
      const all = nodes.map(async (node) => {
        const active = await cluster.tearWrite(node);
        if (active === undefined) return;
        context.record([node], `torn write on ${node}`);
        await context.inflict(Promise.resolve(active));
      });
      // Wait for all nodes before rethrowing, so that every injected fault is registered for healing.
      const failed = (await Promise.allSettled(all)).find(({ status }) => status === 'rejected');
      if (failed !== undefined) await Promise.all(all);
      context.skip(`${nodes.join(' ')} made no write to tear`);
      return undefined;
    },
  }),
} as const;

function diskFaultNemesis<const Name extends DiskFault['kind']>(
  name: Name,
  about: string,
  read: (options: JsonObject) => DiskFault,
) {
  return defineNemesis({
    name,
    about,
    needs: [name],
    options: [...selectionOptions, ...accessedOptions(read)],
    validate: validateTarget,
    async inject(context, options) {
      const fault = read(options);
      if ('metadata' in fault && context.cluster.world === 'sim') {
        context.skip('`metadata` needs containers: the simulator delays only syncs');
        return undefined;
      }
      const nodes = await selectNodes(context, options);
      if (nodes === undefined) return undefined;
      context.record(nodes, `${name} on ${nodes.join(' ')}`);
      await context.inflict(context.cluster.inject({ ...fault, nodes }));
      return undefined;
    },
  });
}

function corruptionNemesis<const Name extends string>(
  name: Name,
  about: string,
  read: (options: JsonObject) => Corruption,
) {
  return defineNemesis({
    name,
    about,
    needs: ['disk-rot'],
    options: [...selectionOptions, 'unbounded', ...accessedOptions(read)],
    validate: validateTarget,
    async inject(context, options) {
      const corruption = read(options);
      const nodes = await selectNodes(context, options);
      if (nodes === undefined) return undefined;
      const chosen = await limitToMinority(context, options, nodes);
      if (chosen === undefined) return undefined;
      context.record(chosen, `${name} on ${chosen.join(' ')}`);
      await context.inflict(context.cluster.inject({ kind: 'disk-rot', nodes: chosen, corruption }));
      return undefined;
    },
  });
}
