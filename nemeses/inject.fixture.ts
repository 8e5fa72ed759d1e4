/** A cluster that only writes down what is done to it: enough to see whom a nemesis hits, and what it takes back. */

import type {
  ActiveFault,
  Capability,
  Cluster,
  FaultSpec,
  Grudge,
  Heal,
  Nemesis,
} from '../harness/core/faults/cluster.ts';
import { injectionOf } from '../harness/core/faults/cluster.ts';
import { methodsOf } from '../harness/core/faults/cluster-methods.ts';
import type { JsonObject, NodeId } from '../harness/core/model/types.ts';
import { createRandom } from '../harness/core/util/random.ts';

export const nodesOf = (count: number): NodeId[] => Array.from({ length: count }, (_, index) => `n${index + 1}`);

/** Whether packets are lost at a node that come from that other one. */
export const drops = (grudge: Grudge, at: NodeId, from: NodeId): boolean => (grudge.get(at) ?? []).includes(from);

interface Circumstances {
  readonly nodes?: number;
  /** The last ones. */
  readonly spares?: number;
  /** The cluster lets nobody join or leave. */
  readonly refuses?: boolean;
  readonly roles?: Readonly<Record<NodeId, string>>;
  readonly leads?: Readonly<Record<NodeId, number>>;
  /** Down, or as good as that. */
  readonly silent?: readonly NodeId[];
  readonly seed?: number;
  readonly lastsMs?: number;
  readonly log?: string[];
}

/** Hits it, heals as the interpreter does, and tells. */
export async function injectWith(nemesis: Nemesis, options: JsonObject, circumstances: Circumstances) {
  const { seed = 1, lastsMs = 1000, leads = {}, silent = [], log = [], spares = 0, refuses = false } = circumstances;
  const names = Object.keys(circumstances.roles ?? {});
  const nodes = names.length > 0 ? names : nodesOf(circumstances.nodes ?? 5);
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
        return active(`hold ${[...fault.grudge.keys()].join(' ')}`);
      case 'clock':
        return active(`bend ${fault.node} ${fault.offset}`);
      case 'drift':
        return active(`drift ${fault.node} ${fault.ppm}`);
      case 'control': {
        const told = (command: JsonObject): string => `control ${fault.node} ${JSON.stringify(command)}`;
        return active(told(fault.command), told(fault.undo));
      }
      case 'disk-rot':
        return active(`${fault.corruption.kind} ${fault.nodes.join(' ')}`);
      case 'connections':
        return active(`occupy ${fault.nodes.join(' ')} ${fault.count}`);
      default:
        return active(`${fault.kind} ${fault.nodes.join(' ')}`);
    }
  };
  const cluster: Cluster = {
    world: 'sim',
    nodes,
    roles: circumstances.roles ?? Object.fromEntries(nodes.map((node) => [node, 'replica'])),
    can: new Map<Capability, string>(),
    cannot: new Map(),
    now: () => now,
    sleep: (duration) => {
      now += duration;
      log.push(`sleep ${duration / 1e6}`);
      return Promise.resolve();
    },
    inspect: (node) => {
      if (silent.includes(node)) return Promise.resolve(undefined);
      const term = leads[node];
      return Promise.resolve({ state: null, metrics: {}, ...(term === undefined ? {} : { leads: { term } }) });
    },
    inject,
    ...methodsOf(inject),
    trap: async (hit, { operation, moment }) => ({
      sprung: active(`trap ${hit.join(' ')} ${moment} ${operation}`),
      disarm: () => 0,
    }),
    tearWrite: (hit) => active(`tear ${hit}`),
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
  let record: { nodes: readonly NodeId[]; what: string } | undefined;
  let skipped: string | undefined;
  const open: ActiveFault[] = [];
  const heal: Heal | undefined = await injectionOf(nemesis)(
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
      record: (hit, what) => {
        record = { nodes: hit, what };
      },
      inflict: async (pending) => {
        const landed = await pending;
        const kept: ActiveFault = {
          evidence: landed.evidence,
          heal: () => {
            open.splice(open.indexOf(kept), 1);
            return landed.heal();
          },
        };
        open.push(kept);
        return kept;
      },
      skip: (reason) => {
        skipped ??= reason;
      },
      over: () => now >= lastsMs * 1e6,
    },
    options,
  );
  await heal?.();
  for (const left of [...open].reverse()) await left.heal();
  return { ...record, skipped, log, grudges };
}
