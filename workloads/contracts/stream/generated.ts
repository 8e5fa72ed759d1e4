import { seconds } from '#harness/core/model/define';
import { turnsOn } from '../../search/draws.ts';
import { survivedCrashes } from '../../search/faults.ts';
import { runSearch } from '../../search/search.ts';
import { hooksByName, randomHook } from '../parts/hooks.ts';
import { eventRateOf, pipelineFaults, pipelineNemeses } from '../parts/pipeline.ts';
import { collect, emitOne } from './scenarios/job.ts';
import { checkpointWait, scenario } from './scenarios/scenario.ts';

const shares = { hotKey: 0.6, delayed: 0.3 };
/** A fault must not use up the `lateness` of a watermark that also advances with the system clock. */
const longestReaction = seconds(2);

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of events, on most seeds out of order and with a hot key. Checkpoints come at random, and so do faults of the processors, their links and each other service.',
  rounds: 0,
  nemeses: (promises) => [...pipelineNemeses(promises), 'crash-point'],
  steps(job) {
    const { random, promises, keys } = job;
    const hasHotKey = turnsOn(random);
    const longestDelay = turnsOn(random) ? Math.floor(job.delay / 4) : 0;
    const crossesEdges = turnsOn(random);
    return runSearch(job, {
      operate() {
        const key = hasHotKey && random.chance(shares.hotKey) ? 'k1' : random.pick(keys);
        const delay = random.chance(shares.delayed) ? random.int(0, longestDelay) : 0;
        return emitOne(job, key, job.time() - delay);
      },
      rate: eventRateOf(job),
      faults: pipelineFaults(job, promises, job.processors),
      hooks: randomHook(job, 'checkpoint'),
      reactsWithin: Math.min(longestReaction, checkpointWait(promises)),
      crashes: {
        targets: () => ['all'],
        nemeses: () => survivedCrashes(promises),
        hooksAt: (target) => hooksByName(job, ['checkpoint'], job.clientNodes, target),
      },
      async verify() {
        await job.send({ action: 'results', input: null });
        await collect(job);
        // However long a window is, the next one then begins at about the time of the next fault.
        if (crossesEdges) job.skipTo(job.lastStart(job.time()) + job.step - random.int(0, 2000));
      },
    });
  },
});
