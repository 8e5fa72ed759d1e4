/** Faults in the packets that the selected nodes send to other nodes, or in those on one link. Client traffic is not affected. */
import type { Disturbance } from '../../harness/core/faults/cluster.ts';
import { formatCount, formatDuration, percent } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { accessedOptions, durationOption, numberOption, shareOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';
import { linkOptions, selectLink, validateLink } from './between.ts';

/**
 * Drops packets at random.
 *
 * - `share`: Fraction of packets to drop, from 0 to 1. Default: 0.2.
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `direction`: With `between`: `requests` (packets from the first name to the second), `replies` or `both`. Default: `both`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const loss = disturbanceNemesis({
  name: 'loss',
  about: 'drops some packets between nodes',
  read: (options) => ({ kind: 'loss', share: shareOption(options, 'share', 0.2) }),
});

/**
 * Duplicates packets at random.
 *
 * - `share`: Fraction of packets to deliver twice, from 0 to 1. Default: 0.2.
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `direction`: With `between`: `requests` (packets from the first name to the second), `replies` or `both`. Default: `both`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const duplicate = disturbanceNemesis({
  name: 'duplicate',
  about: 'delivers some packets between nodes twice',
  read: (options) => ({ kind: 'duplication', share: shareOption(options, 'share', 0.2) }),
});

/**
 * Delays packets at random, so that later ones overtake them.
 *
 * - `share`: Fraction of packets to delay, from 0 to 1. Default: 0.3.
 * - `byMs`: The delay, in milliseconds. Default: 50.
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `direction`: With `between`: `requests` (packets from the first name to the second), `replies` or `both`. Default: `both`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const reorder = disturbanceNemesis({
  name: 'reorder',
  about: 'delivers some packets between nodes out of order',
  read: (options) => ({
    kind: 'reordering',
    share: shareOption(options, 'share', 0.3),
    by: durationOption(options, 'byMs', 50),
  }),
});

/**
 * Limits each selected node's outgoing bandwidth.
 *
 * - `bytesPerSecond`: The limit, in bytes per second. Default: 20,000.
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `direction`: With `between`: `requests` (packets from the first name to the second), `replies` or `both`. Default: `both`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const bandwidth = disturbanceNemesis({
  name: 'bandwidth',
  about: 'limits the bandwidth between nodes',
  read: (options) => ({ kind: 'bandwidth', bytesPerSecond: numberOption(options, 'bytesPerSecond', 20_000, 1) }),
});

/**
 * Changes a value inside random messages.
 *
 * - `share`: Fraction of messages to corrupt, from 0 to 1. Default: 0.05.
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `direction`: With `between`: `requests` (packets from the first name to the second), `replies` or `both`. Default: `both`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const corrupt = disturbanceNemesis({
  name: 'corrupt',
  about: 'silently corrupts some messages between nodes',
  read: (options) => ({ kind: 'corruption', share: shareOption(options, 'share', 0.05) }),
});

/**
 * Delays every packet.
 *
 * - `meanMs`: Mean added latency, in milliseconds. Default: 100.
 * - `jitterMs`: Maximum deviation from the mean, in milliseconds. Default: 50.
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `direction`: With `between`: `requests` (packets from the first name to the second), `replies` or `both`. Default: `both`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const slow = disturbanceNemesis({
  name: 'slow',
  about: 'adds latency between nodes',
  read: (options) => ({
    kind: 'slow',
    mean: durationOption(options, 'meanMs', 100),
    jitter: durationOption(options, 'jitterMs', 50),
  }),
});

function disturbanceNemesis<const Name extends string>(kind: {
  readonly name: Name;
  readonly about: string;
  read(options: JsonObject): Disturbance;
}) {
  const { name, about } = kind;
  return defineNemesis({
    name,
    about,
    needs: [kind.read({}).kind],
    options: [...linkOptions, ...selectionOptions, ...accessedOptions(kind.read)],
    validate(options, topology) {
      kind.read(options);
      validateLink(options, topology);
      validateTarget(options, topology);
    },
    async inject(context, options) {
      const disturbance = kind.read(options);
      if (options.between !== undefined) {
        const link = await selectLink(context, name, options);
        link?.record(describe(disturbance));
        for (const flow of link?.flows ?? []) await link?.inflict({ ...disturbance, ...flow });
        return undefined;
      }
      const nodes = await selectNodes(context, options);
      if (nodes === undefined) return undefined;
      context.record(nodes, `${nodes.join(' ')}: ${describe(disturbance)}`);
      await context.inflict(context.cluster.inject({ ...disturbance, nodes }));
      return undefined;
    },
  });
}

function describe(disturbance: Disturbance): string {
  switch (disturbance.kind) {
    case 'slow':
      return `delayed by ${formatDuration(disturbance.mean)} ± ${formatDuration(disturbance.jitter)}`;
    case 'loss':
      return `${percent(disturbance.share)} lost`;
    case 'duplication':
      return `${percent(disturbance.share)} duplicated`;
    case 'reordering':
      return `${percent(disturbance.share)} delayed by ${formatDuration(disturbance.by)}`;
    case 'bandwidth':
      return `${formatCount(disturbance.bytesPerSecond)} bytes per second`;
    case 'corruption':
      return `${percent(disturbance.share)} corrupted`;
  }
}
