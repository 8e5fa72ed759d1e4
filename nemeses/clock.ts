/**
 * Wall clocks that lie. `jump`: once, and back at the end. `strobe`: there and back again, over and over. The monotonic
 * clock is never touched, and neither is the machine's: only what a node is told.
 *
 * Options besides those of `aim`: `mode` (`jump`, `strobe`), `offsetMs` (drawn up to this far, forwards or backwards;
 * 10 000), `direction` (`either`, `forwards`, `backwards`), `everyMs` (strobe, 100).
 */
import type { FaultContext } from '../harness/core/faults/cluster.ts';
import { defineNemesis } from '../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../harness/core/model/types.ts';
import type { Random } from '../harness/core/util/random.ts';
import { aim, aimOptions, endOf } from './aim.ts';
import { choiceOption, durationOption, numberOption } from './options.ts';

export const clock = defineNemesis({
  name: 'clock',
  about: 'makes wall clocks jump, once or over and over',
  needs: ['clock'],
  options: [...aimOptions, 'mode', 'offsetMs', 'direction', 'everyMs'],
  async inject(context, options) {
    const { cluster, random } = context;
    const mode = choiceOption(options, 'mode', ['jump', 'strobe'], 'jump');
    const most = durationOption(options, 'offsetMs', 10_000);
    const direction = choiceOption(options, 'direction', directions, 'either');
    const every = durationOption(options, 'everyMs', 100);
    const nodes = await aim(context, options);
    if (nodes === undefined) return undefined;
    const offsets = nodes.map((node): [NodeId, Nanos] => [node, drawn(random, most, direction)]);
    const what = offsets.map(([node, offset]) => `${node} ${offset < 0 ? '−' : '+'}${Math.abs(offset / 1e6)} ms`);
    context.record(nodes, mode === 'jump' ? what.join(', ') : `${what.join(', ')}, every ${every / 1e6} ms`);
    if (mode === 'jump') {
      for (const [node, offset] of offsets) await context.inflict(cluster.inject({ kind: 'clock', node, offset }));
      return undefined;
    }
    return endOf(strobe(context, offsets, every));
  },
});

/**
 * Wall clocks that run fast or slow, and are set right at the end.
 *
 * Options besides those of `aim`: `ppm` (drawn up to so many parts per million; 50 000, which is 50 ms a second),
 * `direction` (`either`, `forwards`, `backwards`).
 */
export const drift = defineNemesis({
  name: 'drift',
  about: 'makes wall clocks run fast or slow',
  needs: ['drift'],
  options: [...aimOptions, 'ppm', 'direction'],
  async inject(context, options) {
    const { cluster, random } = context;
    const most = numberOption(options, 'ppm', 50_000, 1);
    const direction = choiceOption(options, 'direction', directions, 'either');
    const nodes = await aim(context, options);
    if (nodes === undefined) return undefined;
    const rates = nodes.map((node): [NodeId, number] => [node, drawn(random, most, direction)]);
    context.record(
      nodes,
      rates.map(([node, ppm]) => `${node} ${ppm < 0 ? '−' : '+'}${Math.abs(ppm) / 1000} ms a second`).join(', '),
    );
    for (const [node, ppm] of rates) await context.inflict(cluster.inject({ kind: 'drift', node, ppm }));
    return undefined;
  },
});

const directions = ['either', 'forwards', 'backwards'] as const;

/** From half of the most to all of it; below 0 where it goes backwards. */
function drawn(random: Random, most: number, direction: (typeof directions)[number]): number {
  const size = Math.round(most * (0.5 + random.unit() / 2));
  const backwards = direction === 'backwards' || (direction === 'either' && random.chance(0.5));
  return backwards ? -size : size;
}

async function strobe(context: FaultContext, offsets: readonly [NodeId, Nanos][], every: Nanos): Promise<void> {
  while (!context.over()) {
    const bent = [];
    for (const [node, offset] of offsets)
      bent.push(await context.inflict(context.cluster.inject({ kind: 'clock', node, offset })));
    await context.cluster.sleep(every);
    for (const active of bent) await active.heal();
    if (!context.over()) await context.cluster.sleep(every);
  }
}
