/** Reads the `groups` of a service. */

import type { NodeId } from '../core/model/types.ts';
import { majorityAmong, type NodeGroup } from '../core/search/groups.ts';
import { defined } from '../core/util/defined.ts';
import { type DurationText, parseDuration } from '../core/util/duration.ts';
import { isObject } from './json.ts';
import { mistake, preview, refuseUnknownKeys } from './mistakes.ts';
import { type ServiceStatus, statusHooks } from './status.ts';

/** Nodes that do one job together. `inspect` and `leads` name their leader, as those of a service do for its client nodes. */
export interface ServiceGroup extends Pick<ServiceStatus, 'inspect' | 'leads'> {
  /** Nodes, or services of a Compose file. */
  readonly nodes: readonly string[];
  /** How many of them must be present for the group to do its work. Default: a majority. */
  readonly quorum?: number;
  /** The longest time for which they wait for a silent one. Default: that of the first group, which takes it from the promises. */
  readonly electionTimeout?: DurationText;
}

export type ServiceGroups = Readonly<Record<string, ServiceGroup>>;

const example = "`groups: { db: { nodes: ['db1', 'db2'], quorum: 1 }, etcd: { nodes: ['e1', 'e2', 'e3'] } }`";

/**
 * @param services the nodes of each service
 * @throws HarnessError unless each node is in exactly one valid group
 */
export function readGroups(
  given: ServiceGroups | undefined,
  nodes: readonly NodeId[],
  services: Readonly<Record<string, readonly NodeId[]>>,
): NodeGroup[] {
  if (given === undefined) return [];
  if (!isObject(given as unknown) || Object.keys(given).length === 0)
    throw mistake(`\`groups\` needs groups by name, not ${preview(given)}.`, `Write ${example}.`);
  const groups = Object.entries(given).map(([name, group], position) => {
    requireShape(name, group, position === 0);
    return groupOf(name, group, [...new Set(group.nodes.flatMap((one) => services[one] ?? one))]);
  });
  const listed = groups.flatMap((group) => group.nodes);
  const unknown = listed.find((node) => !nodes.includes(node));
  if (unknown !== undefined)
    throw mistake(`\`groups\` lists \`${unknown}\`, which is no node.`, `Use one of ${nodes.join(', ')}.`);
  for (const node of nodes) {
    const { length } = listed.filter((one) => one === node);
    if (length !== 1)
      throw mistake(`${node} is in ${length === 0 ? 'none' : length} of the \`groups\`.`, 'List each node in one.');
  }
  return groups;
}

function requireShape(name: string, group: ServiceGroup, isFirst: boolean): void {
  const owner = `The group \`${name}\``;
  // JavaScript would move a number to the front, and the first group is special.
  if (!/^[a-z]/i.test(name)) throw mistake(`${owner} needs a name that begins with a letter.`, 'Rename it.');
  if (!Array.isArray(group?.nodes) || group.nodes.length === 0)
    throw mistake(`${owner} needs a list of \`nodes\`.`, `Write ${example}.`);
  refuseUnknownKeys(owner, group, ['nodes', 'quorum', 'electionTimeout', 'inspect', 'leads']);
  if ((group.inspect === undefined) !== (group.leads === undefined))
    throw mistake(`${owner} needs both \`inspect\` and \`leads\`, or neither.`, 'Add the other, or remove it.');
  if (isFirst && group.electionTimeout !== undefined)
    throw mistake(`${owner} keeps the data, so its \`electionTimeout\` is a promise.`, 'Move it to the promises.');
}

function groupOf(name: string, group: ServiceGroup, nodes: readonly NodeId[]): NodeGroup {
  const { quorum = majorityAmong(nodes), electionTimeout: timeout } = group;
  if (!Number.isInteger(quorum) || quorum < 0 || quorum > nodes.length) {
    throw mistake(
      `The group \`${name}\` has ${preview(quorum)} as \`quorum\`.`,
      `Give a whole number from 0 to ${nodes.length}.`,
    );
  }
  const electionTimeout = typeof timeout === 'string' ? parseDuration(timeout) : undefined;
  if (timeout !== undefined && !electionTimeout) {
    throw mistake(
      `The group \`${name}\` has ${preview(timeout)} as \`electionTimeout\`.`,
      "Give a duration with a unit, such as '2s'.",
    );
  }
  const { inspect, leads } = statusHooks(defined({ inspect: group.inspect, leads: group.leads }), () => true);
  return { name, nodes, quorum, ...defined({ electionTimeout, leader: inspect && leads && { inspect, leads } }) };
}
