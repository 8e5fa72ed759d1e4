import { milliseconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { NodeId, Operation } from '#harness/core/model/types';
import { maxOf } from '#harness/core/util/sorted';
import { calledIn } from '../../lib/timeline.ts';
import { turnsOn } from '../../search/draws.ts';
import { type FaultChoice, onEach, survivedCrashes } from '../../search/faults.ts';
import type { Replicas, Route } from '../../search/generation.ts';
import { clientsFor, nodeOfClient } from '../../search/load.ts';
import { nemesesOfReplicas } from '../../search/moves.ts';
import { runSearch } from '../../search/search.ts';
import { isOk } from '../parts/history.ts';
import { nemesesOfDamage, promisedDamages, unpromisedDamages } from '../parts/minority.ts';
import { killingEachTier } from '../parts/pipeline.ts';
import { reactionTimeOf } from '../parts/replicas/failover.ts';
import { membershipHooks } from '../parts/replicas/membership.ts';
import { entriesOf } from './rules/records.ts';
import { failoverTimeOf, replicaFaults } from './scenarios/failover.ts';
import { type Log, scenario } from './scenarios/scenario.ts';
import { promiseTestsOf } from './witnesses.ts';

const shares = { polls: 0.15, repeats: 0.1 };
/** A page may hold all later records, so only the end of the run reads further back than this many offsets. */
const lookBack = 40;

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of appends and polls, on most seeds with repeats if the log deduplicates. Trims and the crashes that a record survives come at random, with `failsOver` also single faults, overlapping outages, delayed messages and changes of the replicas.',
  nemeses: (promises) => [
    'crash-point',
    ...nemesesOfDamage(promises),
    ...(promises.detectsDamage ? ['bit-flip'] : []),
    ...new Set([...survivedCrashes(promises), ...(promises.failsOver ? ['kill', ...nemesesOfReplicas] : [])]),
  ],
  steps(log) {
    const { random, promises } = log;
    const repeats = promises.deduplicates !== undefined && turnsOn(random);
    const acknowledged = log.offsets();
    let verified = Number.NEGATIVE_INFINITY;
    async function operate(client: number, route?: Route): Promise<Operation> {
      const node = route?.node ?? (promises.failsOver ? nodeOfClient(log.clientNodes, client) : undefined);
      if (random.chance(shares.polls)) return log.poll(random.pick(acknowledged.slice(-lookBack)), node);
      const append = await log.append(log.newValue(), node);
      if (isOk(append)) acknowledged.push(Number(append.completion.output));
      if (!repeats) return append;
      const isRepeated = !isOk(append) || random.chance(shares.repeats);
      return isRepeated ? log.append(append.input) : append;
    }
    const gate = createGate(log);
    const crashes = onEach(log, survivedCrashes(promises), ['all']).map((choice) =>
      choice.kind === 'power' && !promises.repairsTornWrites ? gate.betweenCalls(choice) : choice,
    );
    const { faults, ...promiseTests } = promiseTestsOf(log);
    return runSearch(log, {
      ...promiseTests,
      operate: (client, route) => gate.pass(() => operate(client, route)),
      clients: clientsFor(log.clientNodes),
      rate: 60,
      faults: [
        ...crashes,
        ...faults.map(gate.betweenCalls),
        ...(promises.survives === 'nothing' ? [] : killingEachTier(log)),
        ...(promises.failsOver ? replicaFaults(log) : []),
      ],
      hooks: log.hooks.map((hook) => () => gate.pass(hook)),
      reactsWithin: promises.failsOver ? reactionTimeOf(promises) : milliseconds(300),
      replicas: promises.failsOver && log.cluster.nodes.length > 1 ? replicasOf(log) : undefined,
      crashes: {
        targets: () => ['all', ...(promises.failsOver ? log.cluster.nodes : [])],
        nemeses: () => survivedCrashes(promises),
        hooksAt: () => Object.fromEntries(log.hooks.map((trim) => ['trim', trim])),
      },
      async verify() {
        await log.insist(
          '`poll`',
          () => log.poll(maxOf(acknowledged)),
          (page) => isOk(page) || Number(page.input) < log.keptFrom(),
        );
        await log.readBack(Math.max(verified - lookBack, log.keptFrom()));
        verified = maxOf(acknowledged);
      },
    });
  },
});

const crashesAmidWrites = ({ promises }: Log): string[] =>
  survivedCrashes(promises).filter((crash) => crash === 'kill' || promises.repairsTornWrites);

function replicasOf(log: Log): Replicas {
  const { cluster, clientNodes, soFar, now } = log;
  const isAcknowledged = (one: Operation): boolean => one.action === 'append' && isOk(one);
  return {
    nodes: () => cluster.nodes,
    crashes: () => crashesAmidWrites(log),
    damages: promisedDamages(log.promises),
    unpromised: unpromisedDamages(log.promises),
    electsLeader: true,
    servesWithin: 4 * reactionTimeOf(log.promises),
    hooks: membershipHooks.filter(log.has),
    writeAt: (nodes) =>
      clientNodes.filter((node) => nodes.includes(node)).map((node) => log.append(log.newValue(), node)),
    floodAt: (node) => log.append(log.newValue(), node),
    readers: clientNodes,
    readNewest: (node) => log.poll(Number(soFar().operations.findLast(isAcknowledged)?.completion.output), node),
    async audit(nodes, since) {
      const keptFrom = log.keptFrom();
      const offsets = calledIn(soFar().operations, { from: since, to: now() })
        .filter(isAcknowledged)
        .map(({ completion }) => Number(completion.output))
        .filter((offset) => offset >= keptFrom)
        .sort((a, b) => a - b);
      const complete = await Promise.all(nodes.map((node) => readsAll(log, node, offsets)));
      return nodes.filter((_, position) => !complete[position]);
    },
  };
}

/** Reads page after page at one node, which gets some time to catch up. Resolves to whether it served all. */
async function readsAll(log: Log, node: NodeId, offsets: readonly number[]): Promise<boolean> {
  let reached = Number.NEGATIVE_INFINITY;
  for (const from of offsets) {
    if (from <= reached) continue;
    const last = await log.within(failoverTimeOf(log), async () => entriesOf(await log.poll(from, node)).at(-1));
    if (last === undefined) return false;
    reached = last.offset;
  }
  return true;
}

/** Keeps calls away from a power loss, for a log that need not start after a torn write. */
function createGate({ sleep }: StepControls) {
  const pollInterval = milliseconds(10);
  let open = 0;
  let isClosed = false;
  return {
    async pass<Result>(call: () => Promise<Result>): Promise<Result> {
      while (isClosed) await sleep(pollInterval);
      open++;
      return call().finally(() => open--);
    },
    betweenCalls: ({ inject, ...choice }: FaultChoice): FaultChoice => ({
      ...choice,
      restarts: false,
      async inject(options) {
        isClosed = true;
        while (open > 0) await sleep(pollInterval);
        await (await inject(options))?.heal();
        isClosed = false;
        return undefined;
      },
    }),
  };
}
