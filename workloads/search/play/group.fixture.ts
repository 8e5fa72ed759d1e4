/** A group of three with a leader, as the player sees it. Its time passes only in `sleep`. */

import { historyOf } from '#checkers/lib/history.fixture';
import { seconds } from '#harness/core/model/define';
import {
  type Json,
  type Nanos,
  type NodeEvent,
  type NodeId,
  type Operation,
  unknownNode,
} from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import { Tally } from '../coverage.ts';
import type { Replicas } from '../generation.ts';
import { Releases } from '../witnesses/periods.ts';
import { Disruptions } from './disruptions.ts';
import type { Aftermath } from './endings/strategy.ts';
import type { PlayState, RoundState } from './state.ts';

const nodes = ['n1', 'n2', 'n3'];

export interface Flaws {
  /** It neither votes nor leads. */
  readonly stuck?: NodeId;
  /** It is no member until the hook `join` is called. */
  readonly removed?: NodeId;
  readonly namesNoLeader?: boolean;
  /** A removed node returns with an empty disk, and as a learner. */
  readonly hasNewMembers?: boolean;
  /** A hook that gets no answer. */
  readonly unanswered?: string;
  progressOf?(node: NodeId, now: Nanos): number;
}

export interface FakeGroup {
  readonly round: RoundState;
  readonly aftermath: Aftermath;
  /** The audits, faults and changes of members, in order. */
  readonly events: string[];
}

export function fakeGroup(flaws: Flaws = {}): FakeGroup {
  const { stuck, removed, namesNoLeader = false, hasNewMembers = false, unanswered, progressOf } = flaws;
  const notes: NodeEvent[] = [];
  const events: string[] = [];
  const away = new Set([stuck, removed]);
  let preferred = 'n1';
  let time = 0;
  function leader(): NodeId | undefined {
    const voters = nodes.filter((node) => !away.has(node));
    if (voters.length >= 2 && !voters.includes(preferred)) preferred = voters[0] as NodeId;
    return voters.length < 2 ? undefined : preferred;
  }
  const among = (some: readonly NodeId[]): NodeId | undefined =>
    namesNoLeader ? undefined : some.find((node) => node === leader());
  const answerOf = async (node: NodeId): Promise<Operation> =>
    ({ node, completion: { type: node === leader() ? 'ok' : 'fail' } }) as Operation;
  const replicas: Replicas = {
    nodes: () => nodes,
    crashes: () => ['kill'],
    electsLeader: true,
    takesOverlappingChanges: true,
    servesWithin: seconds(4),
    provesOutageAfter: seconds(30),
    readers: nodes,
    hooks: ['transfer', 'leave', 'join', ...(hasNewMembers ? ['addLearner'] : [])],
    writeAt: (asked) => asked.map(answerOf),
    readNewest: answerOf,
    async audit(read) {
      events.push(`read ${read}`);
      return [];
    },
  };
  const record = async (event: string): Promise<void> => void events.push(event);
  const redeployment = {
    changes: ['newMember'],
    apply: (node: NodeId, changes: string[]) => record(`${node} as ${changes}`),
  };
  const cluster = {
    world: 'sim',
    nodes,
    hasProgress: progressOf !== undefined,
    restart: async () => undefined,
    inspect: async (node: NodeId) => ({ metrics: { progress: progressOf?.(node, time) } }),
    async inject({ kind, nodes: hit }: { kind: string; nodes: NodeId[] }) {
      events.push(`${kind} ${hit}`);
      return { async heal() {} };
    },
    ...(hasNewMembers && { redeployment }),
  };
  const { header, ...empty } = historyOf({});
  const history = {
    ...empty,
    header: { ...header, load: { recoverWithin: seconds(60) } },
    events: notes,
  };
  const search = {
    cluster,
    containerChanges: new Map(),
    generation: { reactsWithin: seconds(1), replicas },
    leaders: {
      among,
      awaitAmong: async (some: readonly NodeId[]) => among(some),
      changesSince: () => [],
      takeSecondClaim() {},
      forget() {},
    },
    tally: new Tally(),
    mayBeOutOfService: () => [],
    releases: new Releases(),
    readUntil: new Map(),
    onceRemoved: new Set(),
    soFar: () => history,
    now: () => time,
    note: (name: string, data: Json) => notes.push({ kind: 'note', node: unknownNode, name, data, at: time }),
    within: async (_: Nanos, attempt: () => Promise<boolean>) => attempt(),
    async sleep(duration: Nanos) {
      time += duration;
    },
    giveUp(because: string) {
      throw new Error(because);
    },
    async hook({ action, input }: { action: string; input: NodeId }) {
      if (action === 'transfer' && !away.has(input)) preferred = input;
      if (action !== 'transfer') events.push(`${action} ${input}`);
      if (action === 'join' && input === removed) away.delete(input);
      return { type: action === unanswered ? 'info' : 'ok' };
    },
    async inject(nemesis: string, { target }: { target: NodeId }) {
      events.push(`${nemesis} ${target}`);
      return { heal: () => record(`start ${target}`) };
    },
    async tryInject(_: string, { side }: { side: NodeId[] }) {
      events.push(`cut ${side}${side.includes(leader() ?? '') ? ', which leads' : ''}`);
      const cut = side.filter((node) => !away.has(node));
      for (const node of cut) away.add(node);
      return { heal: async () => void cut.map((node) => away.delete(node)) };
    },
  } as unknown as PlayState;
  const load = { send() {}, track() {}, stop: () => false, async finish() {} };
  const round = {
    search,
    disruptions: new Disruptions(),
    load,
    openHooks: new Set<string>(),
    removals: [],
    rolled: new Set<NodeId>(),
    lastMoveAt: 0,
    lastNodes: [],
  };
  const firstRead = { at: 0, nodes: ['n1'] };
  return {
    round,
    events,
    aftermath: { round, replicas, start: 0, random: createRandom(1), firstRead, leader: among(nodes) },
  };
}
