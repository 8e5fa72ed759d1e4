/** Names the rows of the costs. Nights are compared by these names. */

import type { Cause, Costs, HitRole } from './model.ts';

/** What happens to the nodes, in the singular and in the plural. */
const predicates: Readonly<Record<string, readonly [one: string, several: string]>> = {
  partition: ['is cut off', 'are cut off'],
  'partial-partition': ['loses some links', 'lose some links'],
  kill: ['is killed', 'are killed'],
  power: ['loses power', 'lose power'],
  stop: ['is stopped', 'are stopped'],
  pause: ['is paused', 'are paused'],
  wipe: ['loses its disk', 'lose their disks'],
  'bit-flip': ['has flipped bits', 'have flipped bits'],
  'cut-short': ['has a truncated file', 'have a truncated file'],
  'crash-point': ['crashes during I/O', 'crash during I/O'],
  'kill-process': ['loses a process', 'lose a process'],
  'pause-process': ['has a paused process', 'have a paused process'],
  'disk-full': ['has a full disk', 'have full disks'],
  'disk-slow': ['has a slow or hanging disk', 'have slow or hanging disks'],
  cpu: ['gets little CPU time', 'get little CPU time'],
  clock: ['has a wrong clock', 'have wrong clocks'],
  dns: ['has broken DNS', 'have broken DNS'],
  slow: ['has slow links', 'have slow links'],
  loss: ['loses packets', 'lose packets'],
  drip: ['gets packets late', 'get packets late'],
  stall: ['has stalled connections', 'have stalled connections'],
  reset: ['loses connections', 'lose connections'],
};

/** Such as `a node gets packets late`. Undefined for a nemesis that only has its name. */
export const describeNemesis = (nemesis: string): string | undefined =>
  Object.hasOwn(predicates, nemesis) ? `a node ${predicates[nemesis]?.[0]}` : undefined;

/** Such as `primary is cut off`. */
export function labelOfCause(cause: Cause, leader: Costs['leaderName']): string {
  switch (cause.kind) {
    case 'fault': {
      const { nemesis, role, group } = cause;
      const isSingle = ['leader', 'follower', 'node'].includes(role);
      const [one, several] = Object.hasOwn(predicates, nemesis) ? (predicates[nemesis] ?? []) : [];
      const predicate = (isSingle ? one : several) ?? `${isSingle ? 'meets' : 'meet'} \`${nemesis}\``;
      return role === 'none' ? `\`${nemesis}\`` : `${subjectOf(role, leader, group)} ${predicate}`;
    }
    case 'named':
      return cause.title;
    case 'hook':
      return `\`${cause.action}\` is called`;
    case 'overlap':
      return `overlap${cause.hitsLeader ? ` at ${leader}` : ''}: ${cause.classes.join(' + ')}`;
    case 'unknown':
      return 'one of several earlier faults';
    case 'none':
      return 'no fault';
  }
}

function subjectOf(role: Exclude<HitRole, 'none'>, leader: Costs['leaderName'], group: string | undefined): string {
  const follower = leader === 'primary' ? 'replica' : 'follower';
  const ofGroup = group === undefined ? '' : `${group} `;
  const subjects = {
    leader,
    'leader-and-others': `${leader} and others`,
    follower,
    followers: `${follower}s`,
    node: `${ofGroup}node`,
    nodes: `${ofGroup}nodes`,
    all: 'all nodes',
  };
  return subjects[role];
}
