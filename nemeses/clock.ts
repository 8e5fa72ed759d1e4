/** Wall clock faults. They only change the time that a node sees, never its monotonic clock or the host's clock. */
import type { FaultContext } from '../harness/core/faults/cluster.ts';
import { formatDuration } from '../harness/core/measure/format.ts';
import { defineNemesis } from '../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../harness/core/model/types.ts';
import type { Random } from '../harness/core/util/random.ts';
import { choiceOption, durationOption, numberOption } from './options.ts';
import { awaitOnHeal, selectionOptions, selectNodes, validateTarget } from './select-nodes.ts';

/**
 * Shifts wall clocks, and shifts them back when the fault ends.
 *
 * - `mode`: `jump` shifts the clock once, `strobe` shifts it back and forth repeatedly. Default: `jump`.
 * - `offsetMs`: Maximum shift, in milliseconds. Each node shifts by 50% to 100% of it. Default: 10,000.
 * - `direction`: `forwards`, `backwards` or `either`. Default: `either`.
 * - `everyMs`: Time between shifts in `strobe` mode, in milliseconds. Default: 100.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const clock = defineNemesis({
  name: 'clock',
  about: 'shifts wall clocks forwards or backwards, once or repeatedly',
  needs: ['clock'],
  options: [...selectionOptions, 'mode', 'offsetMs', 'direction', 'everyMs'],
  validate: validateTarget,
  async inject(context, options) {
    const { cluster, random } = context;
    const mode = choiceOption(options, 'mode', ['jump', 'strobe'], 'jump');
    const max = durationOption(options, 'offsetMs', 10_000);
    const direction = choiceOption(options, 'direction', directions, 'either');
    const every = durationOption(options, 'everyMs', 100);
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    const offsets = nodes.map((node): [NodeId, Nanos] => [node, drawOffset(random, max, direction)]);
    const what = offsets.map(([node, offset]) => `${node} ${signed(offset)}`).join(', ');
    context.record(nodes, mode === 'jump' ? what : `${what}, every ${formatDuration(every)}`);
    if (mode === 'jump') {
      for (const [node, offset] of offsets) await context.inflict(cluster.inject({ kind: 'clock', node, offset }));
      return undefined;
    }
    return awaitOnHeal(strobe(context, offsets, every));
  },
});

/**
 * Makes wall clocks run fast or slow, and corrects them when the fault ends.
 *
 * - `ppm`: Maximum drift, in parts per million. Each node drifts by 50% to 100% of it. Default: 50,000.
 * - `direction`: `forwards`, `backwards` or `either`. Default: `either`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const drift = defineNemesis({
  name: 'drift',
  about: 'makes wall clocks run fast or slow',
  needs: ['drift'],
  options: [...selectionOptions, 'ppm', 'direction'],
  validate: validateTarget,
  async inject(context, options) {
    const { cluster, random } = context;
    const max = numberOption(options, 'ppm', 50_000, 1);
    const direction = choiceOption(options, 'direction', directions, 'either');
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    const rates = nodes.map((node): [NodeId, number] => [node, drawOffset(random, max, direction)]);
    context.record(nodes, rates.map(([node, ppm]) => `${node} ${signed(ppm * 1000)} per second`).join(', '));
    for (const [node, ppm] of rates) await context.inflict(cluster.inject({ kind: 'drift', node, ppm }));
    return undefined;
  },
});

const directions = ['either', 'forwards', 'backwards'] as const;

const signed = (duration: Nanos): string => `${duration < 0 ? '−' : '+'}${formatDuration(Math.abs(duration))}`;

/** Draws a value between 50% and 100% of `max`, negative for `backwards`. */
function drawOffset(random: Random, max: number, direction: (typeof directions)[number]): number {
  const size = Math.round(max * (0.5 + random.unit() / 2));
  const backwards = direction === 'backwards' || (direction === 'either' && random.chance(0.5));
  return backwards ? -size : size;
}

async function strobe(context: FaultContext, offsets: readonly [NodeId, Nanos][], every: Nanos): Promise<void> {
  while (!context.over()) {
    const jumps = [];
    for (const [node, offset] of offsets)
      jumps.push(await context.inflict(context.cluster.inject({ kind: 'clock', node, offset })));
    await context.cluster.sleep(every);
    for (const active of jumps) await active.heal();
    if (!context.over()) await context.cluster.sleep(every);
  }
}
