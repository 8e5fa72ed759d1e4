/**
 * Disks that fail. Those named `disk-…` stand while the process runs; `bit-flip` and `cut-short` damage what lies there while it
 * is down. Whoever damages more nodes than a majority can spare, or the only one of its role, damages every copy of
 * something: both keep to a minority that has peers, unless they are told otherwise. A torn write needs no such care: it
 * takes only what was never synced, and a correct system survives it everywhere at once.
 *
 * Options besides those of `aim`: `byMs` (disk-slow, 200), `share` (disk-error, 0.5; disk-ignores-sync, 1), `bits` (bit-flip, 1), `byte`
 * (bit-flip: in which one, counted from 0; any), `bytes` (cut-short, 100), `unbounded` (`yes`: more than a minority may be damaged), `file` (bit-flip and cut-short: any; a regular expression).
 */
import type { Corruption, DiskFault } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { aim, aimOptions, expendable } from '../aim.ts';
import { durationOption, namesRead, numberOption, patternOption, shareOption } from '../options.ts';

const fileOption = (options: JsonObject): Pick<Corruption, 'file'> =>
  defined({ file: patternOption(options, 'file')?.source });

export const diskNemeses = {
  'disk-full': spoiling('disk-full', 'lets writes fail as on a full disk', () => ({ kind: 'disk-full' })),
  'disk-read-only': spoiling('disk-read-only', 'lets writes fail as on a read-only file system', () => ({
    kind: 'disk-read-only',
  })),
  'disk-slow': spoiling('disk-slow', 'makes every sync take longer', (options) => ({
    kind: 'disk-slow',
    by: durationOption(options, 'byMs', 200),
  })),
  'disk-error': spoiling('disk-error', 'lets some syncs fail with an input/output error', (options) => ({
    kind: 'disk-error',
    share: shareOption(options, 'share', 0.5),
  })),
  'disk-ignores-sync': spoiling('disk-ignores-sync', 'acknowledges syncs that are not done', (options) => ({
    kind: 'disk-ignores-sync',
    share: shareOption(options, 'share', 1),
  })),
  'bit-flip': rotting('bit-flip', 'kills processes and flips bits of their files', (options) => ({
    kind: 'bit-flip',
    bits: numberOption(options, 'bits', 1, 1),
    ...(options.byte === undefined ? {} : { byte: numberOption(options, 'byte', 0) }),
    ...fileOption(options),
  })),
  'cut-short': rotting('cut-short', 'kills processes and cuts a file of theirs short', (options) => ({
    kind: 'truncate',
    bytes: numberOption(options, 'bytes', 100, 1),
    ...fileOption(options),
  })),
  'torn-write': defineNemesis({
    name: 'torn-write',
    about: 'cuts the power of nodes while they write, so that a part of their last write is there',
    needs: ['torn-write'],
    options: aimOptions,
    async inject(context, options) {
      const { cluster } = context;
      const nodes = await aim(context, options);
      if (nodes === undefined) return undefined;
      const all = nodes.map(async (node) => {
        const active = await cluster.tearWrite(node);
        if (active === undefined) return;
        context.record([node], `torn write on ${node}`);
        await context.inflict(Promise.resolve(active));
      });
      // Where one of them fails the others are hit all the same, and have to be healed.
      const failed = (await Promise.allSettled(all)).find(({ status }) => status === 'rejected');
      if (failed !== undefined) await Promise.all(all);
      context.skip(`${nodes.join(' ')} wrote nothing that could be torn`);
      return undefined;
    },
  }),
} as const;

function spoiling<const Name extends DiskFault['kind']>(
  name: Name,
  about: string,
  read: (options: JsonObject) => DiskFault,
) {
  return defineNemesis({
    name,
    about,
    needs: [name],
    options: [...aimOptions, ...namesRead(read)],
    async inject(context, options) {
      const fault = read(options);
      const nodes = await aim(context, options);
      if (nodes === undefined) return undefined;
      context.record(nodes, `${name} on ${nodes.join(' ')}`);
      await context.inflict(context.cluster.inject({ ...fault, nodes }));
      return undefined;
    },
  });
}

function rotting<const Name extends string>(name: Name, about: string, read: (options: JsonObject) => Corruption) {
  return defineNemesis({
    name,
    about,
    needs: ['disk-rot'],
    options: [...aimOptions, 'unbounded', ...namesRead(read)],
    async inject(context, options) {
      const corruption = read(options);
      const nodes = await aim(context, options);
      if (nodes === undefined) return undefined;
      const chosen = await expendable(context, options, nodes);
      if (chosen === undefined) return undefined;
      context.record(chosen, `${name} on ${chosen.join(' ')}`);
      await context.inflict(context.cluster.inject({ kind: 'disk-rot', nodes: chosen, corruption }));
      return undefined;
    },
  });
}
