import { milliseconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { Operation } from '../../../harness/core/model/types.ts';
import { type FaultChoice, onEach, survivedCrashes } from '../parts/generated/faults.ts';
import { generate, turnsOn } from '../parts/generated/generate.ts';
import { isOk } from '../parts/history.ts';
import { killingEachTier } from '../parts/pipeline.ts';
import { maxOf } from '../parts/sorted.ts';
import { failoverTime, replicaFaults, replicaNemeses } from './scenarios/failover.ts';
import { scenario } from './scenarios/scenario.ts';

const shares = { polls: 0.15, repeats: 0.1 };
/** A page may hold all later records, so only the end of the run reads further back than this many offsets. */
const lookBack = 40;

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of appends and polls, on most seeds with repeats if the log deduplicates. Trims and the crashes that a record survives come at random, with `failsOver` also faults of single replicas.',
  nemeses: (promises) => [...new Set([...survivedCrashes(promises), ...(promises.failsOver ? replicaNemeses : [])])],
  steps(log) {
    const { random, promises } = log;
    const repeats = promises.deduplicates !== undefined && turnsOn(random);
    const acknowledged = log.offsets();
    let verified = Number.NEGATIVE_INFINITY;
    async function operate(): Promise<Operation> {
      if (random.chance(shares.polls)) return log.poll(random.pick(acknowledged.slice(-lookBack)));
      const append = await log.append();
      if (isOk(append)) acknowledged.push(Number(append.completion.output));
      if (!repeats) return append;
      const isRepeated = !isOk(append) || random.chance(shares.repeats);
      return isRepeated ? log.append(append.input) : append;
    }
    const gate = createGate(log);
    const crashes = onEach(log, survivedCrashes(promises), ['all']).map((choice) =>
      choice.kind === 'power' && !promises.repairsTornWrites ? gate.betweenCalls(choice) : choice,
    );
    return generate(log, {
      operate: () => gate.pass(operate),
      rate: 60,
      faults: [
        ...crashes,
        ...(promises.survives === 'nothing' ? [] : killingEachTier(log)),
        ...(promises.failsOver ? replicaFaults(log) : []),
      ],
      hooks: log.hooks.map((hook) => () => gate.pass(hook)),
      reactsWithin: promises.failsOver ? failoverTime / 2 : milliseconds(300),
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
    betweenCalls: ({ kind, inject }: FaultChoice): FaultChoice => ({
      kind,
      async inject() {
        isClosed = true;
        while (open > 0) await sleep(pollInterval);
        await (await inject())?.heal();
        isClosed = false;
        return undefined;
      },
    }),
  };
}
