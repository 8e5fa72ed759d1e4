/** `quorum/lost-update` and `quorum/divergence`: convergence after concurrent writes and after outages. */

import { backlog } from '#checkers/availability/backlog';
import { crashes } from '#checkers/availability/crashes';
import { agreement } from '#checkers/consistency/agreement';
import { faultFreeChecker } from '#checkers/lib/fault-free';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import type { History, Nanos, VariantSettings } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { defineFlaw, definePattern, defineSignal } from '#targets/catalogue/define';
import type { Resolution } from '#targets/catalogue/flaws';
import { cards } from '#workloads/contracts/quorum/cards';
import { field } from '../../parts/fields.ts';
import { roundsOf } from '../../parts/leaders.ts';
import { changeSettings } from '../../parts/recovery.ts';
import { often, within } from '../../parts/scenario.ts';
import { handoff } from '../checkers/handoff.ts';
import { protocolControl } from './protocol-controls.ts';
import { dockerTimeouts, mixedFaults, sets } from './scenario.ts';

export const lostUpdate = definePattern({
  ...cards.lostUpdate,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'last-writer-wins',
      about: 'only one of several concurrent writes is kept, although all were acknowledged',
      switches: { conflicts: 'latest' },
      expect: ['lost-write'],
      scenario: { ...sets, faults: [often('partition')] },
      inDocker: dockerTimeouts,
    }),
  ],
  controls: [
    protocolControl(sets, { copies: [3, 4], read: [2], writesBack: [false, true], repairs: [true, true, false] }),
    {
      name: 'forgets-nothing',
      about: 'no added element is lost while nodes lose their disks, lose power and are partitioned',
      scenario: {
        ...sets,
        faults: mixedFaults,
      },
      inDocker: { ...dockerTimeouts, faults: [often('kill'), often('partition')] },
    },
  ],
});

/** Longer than any crash or partition in these scenarios. */
const tolerated = seconds(2.5);

/**
 * For each polling round, yields the pair of nodes whose Merkle roots have differed the longest, if any, and since
 * when.
 */
function* divergences(
  history: History,
): Iterable<{ readonly at: Nanos; readonly since?: Nanos; readonly nodeNames?: string }> {
  const divergedAt = new Map<string, Nanos>();
  for (const round of roundsOf(history)) {
    const at = round[0]?.at ?? 0;
    for (const [index, { node, state }] of round.entries())
      for (const other of round.slice(index + 1)) {
        const pair = `${node} and ${other.node}`;
        const isSame = field(field(state, 'sums'), other.node) === field(field(other.state, 'sums'), node);
        if (isSame) divergedAt.delete(pair);
        else divergedAt.set(pair, divergedAt.get(pair) ?? at);
      }
    const [longest] = [...divergedAt].sort(([, a], [, b]) => a - b);
    yield longest === undefined ? { at } : { at, since: longest[1], nodeNames: longest[0] };
  }
}

const treeMismatch = defineSignal({
  name: 'Merkle tree mismatch',
  quote: 'Replicas hold different data for longer than any outage',
  fires(history) {
    for (const { at, since = at, nodeNames } of divergences(history))
      if (at - since > tolerated)
        return { at, because: `${nodeNames} have had different data for ${((at - since) / 1e9).toFixed(1)} s` };
    return undefined;
  },
});

const enableAntiEntropy: Resolution = {
  quote: 'Deliver the missed writes to the lagging replicas',
  about: 'enable anti-entropy, because lost hints cannot be handed off',
  act: changeSettings({ compares: true }),
  recoveredAt: (history, from) =>
    [...divergences(history)].find(({ at, since }) => at > from && since === undefined)?.at,
};

/** With R = W = 1, the other replicas depend on repair to get a write. */
const eventualConsistency = { copies: 3, read: 1, write: 1, writesBack: false };

const isolation: FaultRule = {
  nemesis: 'partition',
  options: { shape: 'isolate-random' },
  first: within(500, 700),
  lasts: seconds(3),
};

/** One node is partitioned and misses all writes to some keys. */
const missedWrites = (nodes: number, settings: VariantSettings, ...checkers: readonly Checker[]): Scenario => ({
  ...sets,
  nodes,
  rate: 50,
  duration: seconds(3),
  settle: seconds(4),
  workloadOptions: { keys: 4, operationsPerKey: 4 },
  settings: { ...eventualConsistency, repairs: false, ...settings },
  faults: [isolation],
  checkers: [crashes(), ...checkers, backlog({ quorum_hints_waiting: 0 })],
});

/** Checks that the replicas converge after the writes stop. */
const converged = faultFreeChecker(
  'same-sums',
  { recoveryMs: 2000 },
  {
    anomaly: 'not-converged',
    tolerated: 0,
    samples: (history) =>
      [...divergences(history)].map(({ at, nodeNames }) => ({
        from: at,
        to: at,
        problem: nodeNames && `${nodeNames} had different data`,
      })),
  },
);

export const divergence = definePattern({
  ...cards.divergence,
  resolution: enableAntiEntropy,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'hints-forgotten',
      about: 'hints are kept only in memory, and anti-entropy is off',
      switches: { keepsHints: false, compares: false },
      expect: ['not-converged'],
      scenario: {
        ...sets,
        nodes: 3,
        settings: eventualConsistency,
        faults: [
          often('kill', {}, within(400, 900)),
          often('partition', { shape: 'isolate-random' }, within(400, 900)),
        ],
      },
      // Containers get few runs, so make the failure certain: restart all nodes while they hold hints for keys that are
      // never written again.
      inDocker: {
        ...dockerTimeouts,
        settings: { ...eventualConsistency, ...dockerTimeouts.settings },
        workloadOptions: { keys: 4, operationsPerKey: 10 },
        faults: [
          { nemesis: 'partition', options: { shape: 'isolate-random' }, first: within(500, 700), lasts: seconds(4) },
          { nemesis: 'kill', options: { target: 'all' }, first: within(2500, 2700), lasts: within(100, 200) },
        ],
      },
      signal: treeMismatch,
    }),
  ],
  // Test each repair mechanism alone, because together they mask each other's bugs.
  controls: [
    {
      name: 'hints-alone',
      about:
        'a partitioned node catches up through hinted handoff alone, although all nodes restart and messages are lost',
      // If every node stores every key, hints stay on the coordinator, so a partition cannot drop them.
      scenario: {
        ...missedWrites(3, { compares: false, write: 2, hintMs: 20, compareMs: 50 }, handoff),
        settle: seconds(2.5),
        faults: [
          { ...isolation, lasts: seconds(0.8) },
          { nemesis: 'kill', options: { target: 'all' }, first: within(1100, 1200), lasts: within(10, 50) },
          // Writes are added to a hint while it is being delivered.
          {
            nemesis: 'slow',
            options: { target: 'all', meanMs: 40, jitterMs: 10 },
            first: seconds(1.5),
            lasts: seconds(2),
          },
          { nemesis: 'loss', options: { target: 'all', share: 0.3 }, first: seconds(1.5), lasts: seconds(2) },
        ],
      },
      // The time between a write and a kill is not known exactly in containers.
      inDocker: missedWrites(3, { compares: false, read: 2, write: 2 }),
    },
    {
      name: 'trees-alone',
      about: 'a partitioned node catches up through Merkle tree comparison alone',
      // With W = 1, two wiped nodes never recover, so other faults can leave too few final reads to compare.
      scenario: missedWrites(4, { hintMs: 60_000, compareMs: 50 }, onlyAsPlanned(agreement()), converged),
    },
  ],
});
