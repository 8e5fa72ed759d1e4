/** `quorum/lost-update` and `quorum/divergence`: what concurrent writes, and nodes that were away, come to in the end. */

import { backlog } from '../../../../checkers/availability/backlog.ts';
import { crashes } from '../../../../checkers/availability/crashes.ts';
import { inCalm } from '../../../../checkers/lib/calm.ts';
import { defineFlaw, definePattern, defineSignal, seconds } from '../../../../harness/core/model/define.ts';
import type { Resolution, Scenario } from '../../../../harness/core/model/target.ts';
import type { History, Nanos, VariantSettings } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { roundsOf } from '../../parts/leaders.ts';
import { changeSettings } from '../../parts/recovery.ts';
import { often, within } from '../../parts/scenario.ts';
import { mishaps, patient, sets } from './scenario.ts';
import { stepByStep } from './step-by-step.ts';

const card = {
  section: 'M6: Quorum (P6), Specification; the document has no failure pattern of this name',
  symptoms: 'Failure Mode: Insufficient replicas',
  prevention: 'Requires: VectorClocks, ReadRepair',
  resolution: 'Recovery: Hinted handoff',
};

export const lostUpdate = definePattern({
  id: 'quorum/lost-update',
  title: 'Concurrent writes of which one is lost',
  card,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'last-writer-wins',
      about: 'of concurrent writes one is kept, and the others are gone although they were acknowledged',
      switches: { conflicts: 'latest' },
      expect: ['lost-write'],
      scenario: { ...sets, faults: [often('partition')] },
      inDocker: patient,
    }),
  ],
  controls: [
    stepByStep(sets, { copies: [3, 4], read: [2], writesBack: [false, true], repairs: [true, true, false] }),
    {
      name: 'forgets-nothing',
      about: 'nodes lose their disks, their power and their peers, and every member that was added is there in the end',
      scenario: {
        ...sets,
        faults: mishaps,
      },
      inDocker: { ...patient, faults: [often('kill'), often('partition')] },
    },
  ],
});

/** Longer than nodes are down or cut off. */
const tolerated = seconds(2.5);

/** When two nodes began to have different sums over the keys that both keep, look by look; undefined where none have. */
function* apart(history: History): Iterable<{ readonly at: Nanos; readonly since?: Nanos; readonly who?: string }> {
  const began = new Map<string, Nanos>();
  for (const round of roundsOf(history)) {
    const at = round[0]?.at ?? 0;
    for (const [index, { node, state }] of round.entries())
      for (const other of round.slice(index + 1)) {
        const pair = `${node} and ${other.node}`;
        const isSame = field(field(state, 'sums'), other.node) === field(field(other.state, 'sums'), node);
        if (isSame) began.delete(pair);
        else began.set(pair, began.get(pair) ?? at);
      }
    const [longest] = [...began].sort(([, a], [, b]) => a - b);
    yield longest === undefined ? { at } : { at, since: longest[1], who: longest[0] };
  }
}

const differentSums = defineSignal({
  name: 'hash trees that differ',
  quote: 'Insufficient replicas',
  fires(history) {
    for (const { at, since = at, who } of apart(history))
      if (at - since > tolerated)
        return { at, because: `${who} have kept different things for ${((at - since) / 1e9).toFixed(1)} s` };
    return undefined;
  },
});

const comparing: Resolution = {
  quote: 'Hinted handoff',
  about: 'hints that are gone cannot be handed over, so nodes compare what they keep',
  act: changeSettings({ compares: true }),
  recoveredAt: (history, from) => [...apart(history)].find(({ at, since }) => at > from && since === undefined)?.at,
};

/** One node answers and two have to store: what the others have is a matter of repair alone. */
const eventually = { copies: 3, read: 1, write: 1, writesBack: false };

/** A node misses all the writes of some keys. */
const away = (nodes: number, settings: VariantSettings): Scenario => ({
  ...sets,
  nodes,
  rate: 50,
  duration: seconds(3),
  settle: seconds(4),
  workloadOptions: { keys: 4, operationsPerKey: 4 },
  settings: { ...eventually, repairs: false, ...settings },
  faults: [{ nemesis: 'partition', options: { shape: 'isolate-random' }, first: within(500, 700), lasts: seconds(3) }],
  checkers: [crashes(), sameSums, backlog({ quorum_hints_waiting: 0 })],
});

/** When nobody writes any more, nodes come to keep the same. */
const sameSums = inCalm(
  'same-sums',
  { recoveryMs: 2000 },
  {
    anomaly: 'not-converged',
    tolerated: 0,
    samples: (history) =>
      [...apart(history)].map(({ at, who }) => ({ from: at, to: at, trouble: who && `${who} kept different things` })),
  },
);

export const divergence = definePattern({
  id: 'quorum/divergence',
  title: 'Nodes that never learn what they have missed',
  card,
  resolution: comparing,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'hints-forgotten',
      about: 'writes that are kept for others are in memory only, and nobody compares what nodes have',
      switches: { keepsHints: false, compares: false },
      expect: ['not-converged'],
      scenario: {
        ...sets,
        nodes: 3,
        settings: eventually,
        faults: [
          often('kill', {}, within(400, 900)),
          often('partition', { shape: 'isolate-random' }, within(400, 900)),
        ],
      },
      // Few runs, so nothing is left to chance: all are restarted while hints wait, of keys that nobody writes again.
      inDocker: {
        ...patient,
        settings: { ...eventually, ...patient.settings },
        workloadOptions: { keys: 4, operationsPerKey: 10 },
        faults: [
          { nemesis: 'partition', options: { shape: 'isolate-random' }, first: within(500, 700), lasts: seconds(4) },
          { nemesis: 'kill', options: { target: 'all' }, first: within(2500, 2700), lasts: within(100, 200) },
        ],
      },
      signal: differentSums,
    }),
  ],
  // Together each hides what the other misses.
  controls: [
    {
      name: 'hints-alone',
      about: 'a node that was cut off gets what it has missed from hints',
      // Where every node keeps every key, hints stay with the coordinator, and no cut loses one.
      // A coordinator may still die before it has kept one, so only quorums that overlap find every write.
      scenario: away(3, { compares: false, read: 2, write: 2 }),
    },
    {
      name: 'trees-alone',
      about: 'a node that was cut off gets what it has missed by comparing hash trees',
      scenario: away(4, { hintMs: 60_000, compareMs: 50 }),
    },
  ],
});
