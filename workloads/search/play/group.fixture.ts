/** A group of three with a leader, as the player sees it. Its time passes only in `sleep`. */
import { historyOf } from '#checkers/lib/history.fixture';
import { seconds } from '#harness/core/model/define';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import { Tally } from '../coverage.ts';
import type { Replicas } from '../generation.ts';
import { Disruptions } from './disruptions.ts';
import type { Aftermath } from './endings/strategy.ts';
import type { RoundState, Search } from './state.ts';

const nodes = ['n1', 'n2', 'n3'];

export interface Flaws {
  /** It neither votes nor leads. */
  readonly stuck?: NodeId;
  /** It is no member until the hook `join` is called. */
  readonly removed?: NodeId;
  readonly namesNoLeader?: boolean;
}

export interface FakeGroup {
  readonly round: RoundState;
  readonly aftermath: Aftermath;
  /** The audits, partitions and joins, in order. */
  readonly events: string[];
}

export function fakeGroup({ stuck, removed, namesNoLeader = false }: Flaws = {}): FakeGroup {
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
    crashes: () => [],
    electsLeader: true,
    servesWithin: seconds(4),
    provesOutageAfter: seconds(30),
    readers: nodes,
    hooks: ['transfer', 'leave', 'join'],
    writeAt: (asked) => asked.map(answerOf),
    readNewest: answerOf,
    async audit(read) {
      events.push(`read ${read}`);
      return [];
    },
  };
  const search = {
    cluster: { world: 'sim', nodes, restart: async () => undefined },
    generation: { reactsWithin: seconds(1), replicas },
    leaders: { among, awaitAmong: async (some: readonly NodeId[]) => among(some), forget() {} },
    tally: new Tally(),
    readUntil: new Map(),
    onceRemoved: new Set(),
    soFar: () => historyOf({}),
    now: () => time,
    note() {},
    within: async (_: Nanos, attempt: () => Promise<boolean>) => attempt(),
    async sleep(duration: Nanos) {
      time += duration;
    },
    giveUp(because: string) {
      throw new Error(because);
    },
    async hook({ action, input }: { action: string; input: NodeId }) {
      if (action === 'transfer' && !away.has(input)) preferred = input;
      if (action === 'join') events.push(`join ${input}`);
      if (action === 'join' && input === removed) away.delete(input);
      return { type: 'ok' };
    },
    async tryInject(_: string, { side }: { side: NodeId[] }) {
      events.push(`cut ${side}${side.includes(leader() ?? '') ? ', which leads' : ''}`);
      const cut = side.filter((node) => !away.has(node));
      for (const node of cut) away.add(node);
      return { heal: async () => void cut.map((node) => away.delete(node)) };
    },
  } as unknown as Search;
  const load = { send() {}, track() {}, stop: () => false, async finish() {} };
  const round = {
    search,
    disruptions: new Disruptions(),
    load,
    openHooks: new Set<string>(),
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
