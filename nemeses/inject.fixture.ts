/** A mock cluster that logs the faults that a nemesis injects and heals. */

import type {
  ActiveFault,
  Capability,
  Cluster,
  FaultSpec,
  Grudge,
  Heal,
  Nemesis,
} from '../harness/core/faults/cluster.ts';
import type { JsonObject, NodeId } from '../harness/core/model/types.ts';
import { createRandom } from '../harness/core/util/random.ts';

export const nodesOf = (count: number): NodeId[] => Array.from({ length: count }, (_, index) => `n${index + 1}`);

/** Whether node `at` drops packets from node `from`. */
export const drops = (grudge: Grudge, at: NodeId, from: NodeId): boolean => (grudge.get(at) ?? []).includes(from);

interface MockOptions {
  readonly nodes?: number;
  /** The number of nodes, counted from the end, that are not members. */
  readonly spares?: number;
  /** The cluster rejects all membership changes. */
  readonly refuses?: boolean;
  readonly roles?: Readonly<Record<NodeId, string>>;
  readonly leads?: Readonly<Record<NodeId, number>>;
  readonly unresponsive?: readonly NodeId[];
  readonly seed?: number;
  readonly durationMs?: number;
  readonly log?: string[];
}

function createMockCluster(setup: MockOptions, log: string[]) {
  const { leads = {}, unresponsive = [], spares = 0, refuses = false } = setup;
  const names = Object.keys(setup.roles ?? {});
  const nodes = names.length > 0 ? names : nodesOf(setup.nodes ?? 5);
  const grudges: Grudge[] = [];
  let now = 0;
  const active = (what: string, healed = what): Promise<ActiveFault> => {
    log.push(what);
    const evidence = { took: true, how: what };
    return Promise.resolve({
      evidence,
      heal: () => {
        log.push(`heal ${healed}`);
        return Promise.resolve(evidence);
      },
    });
  };
  const inject = (fault: FaultSpec): Promise<ActiveFault> => {
    switch (fault.kind) {
      case 'cut':
        grudges.push(fault.grudge);
        return active('cut');
      case 'hold':
        return active(`hold ${[...fault.grudge.keys()].join(' ')}`).then((held) => ({
          ...held,
          release: async (from, to) => void log.push(`release ${from}>${to}`),
        }));
      case 'clock':
        return active(`bend ${fault.node} ${fault.offset}`);
      case 'drift':
        return active(`drift ${fault.node} ${fault.ppm}`);
      case 'control': {
        const describe = (command: JsonObject): string => `control ${fault.node} ${JSON.stringify(command)}`;
        return active(describe(fault.command), describe(fault.undo));
      }
      case 'disk-rot':
        return active(`${fault.corruption.kind} ${fault.nodes.join(' ')}`);
      case 'pause-process':
      case 'kill-process':
        return active(`${fault.kind} ${fault.node} ${fault.process}`);
      case 'connections':
        return active(`occupy ${fault.nodes.join(' ')} ${fault.count}`);
      default:
        return active(`${fault.kind} ${fault.nodes.join(' ')}`);
    }
  };
  const cluster: Cluster = {
    world: 'sim',
    nodes,
    roles: setup.roles ?? Object.fromEntries(nodes.map((node) => [node, 'replica'])),
    can: new Map<Capability, string>(),
    cannot: new Map(),
    now: () => now,
    sleep: (duration) => {
      now += duration;
      log.push(`sleep ${duration / 1e6}`);
      return Promise.resolve();
    },
    inspect: (node) => {
      if (unresponsive.includes(node)) return Promise.resolve(undefined);
      const term = leads[node];
      return Promise.resolve({ state: null, metrics: {}, ...(term === undefined ? {} : { leads: { term } }) });
    },
    inject,
    trap: async (affected, { operation, moment }) => ({
      sprung: active(`trap ${affected.join(' ')} ${moment} ${operation}`),
      disarm: () => 0,
    }),
    tearWrite: (affected) => active(`tear ${affected}`),
    restart: () => Promise.resolve(undefined),
    services: { names: ['lin-kv'], inject },
    administration: {
      members: () => nodes.slice(0, nodes.length - spares),
      settled: () => nodes,
      async move(node, move) {
        const moved = await active(`${move} ${node}`);
        return refuses ? { ...moved, evidence: { took: false, how: `${node} could not ${move}` } } : moved;
      },
    },
  };
  return { cluster, active, grudges };
}

/** Runs a nemesis against the mock cluster, heals it as a real run would, and returns what happened. */
export async function injectWith(nemesis: Nemesis, options: JsonObject, setup: MockOptions) {
  const { seed = 1, durationMs = 1000, log = [] } = setup;
  const { cluster, active, grudges } = createMockCluster(setup, log);
  let record: { nodes: readonly NodeId[]; what: string } | undefined;
  let skipped: string | undefined;
  const open: ActiveFault[] = [];
  const heal: Heal | undefined = await nemesis.inject(
    {
      cluster,
      load: {
        can: new Map(),
        cannot: new Map(),
        clients: 5,
        rate: 100,
        surge: (factor, clients) => active(`surge ${factor} ${clients}`),
        skew: (skew) => active(`skew ${JSON.stringify(skew)}`),
        hush: () => active('hush'),
        gather: async (clients) => ({
          ...(await active(`gather ${clients}`)),
          go: async () => {
            log.push('go');
          },
        }),
      },
      random: createRandom(seed),
      record: (affected, what) => {
        record = { nodes: affected, what };
      },
      inflict: async (pending) => {
        const injected = await pending;
        const kept: ActiveFault = {
          evidence: injected.evidence,
          heal: () => {
            open.splice(open.indexOf(kept), 1);
            return injected.heal();
          },
        };
        open.push(kept);
        return kept;
      },
      skip: (reason) => {
        skipped ??= reason;
      },
      over: () => cluster.now() >= durationMs * 1e6,
    },
    options,
  );
  await heal?.();
  for (const remaining of [...open].reverse()) await remaining.heal();
  return { ...record, skipped, log, grudges };
}
