/** Each sequence is one user. */
import { isRejected } from '../../../checkers/traffic/admission.ts';
import { formatCount } from '../../../harness/core/measure/format.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import type { Given } from '../parts/definition.ts';
import { type Sequences, usualLanes } from '../parts/sequences/definition.ts';
import { someOf } from '../parts/sequences/draw.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { tryOut } from '../parts/try-out.ts';
import { boundsOf } from './bounds.ts';
import { isAdmitted, model } from './model.ts';
import type { Promises } from './options.ts';
import { namingDecisions } from './scenario.ts';

export const generated = sequencesPattern({
  mechanism: 'rate-limit',
  about: 'Users send bursts and steady streams, pause, and return in the moment when a window ends.',
  model,
  sequences,
});

function sequences({ promises, service }: Given<Promises>): Sequences<{ readonly node: NodeId }> {
  const { period, capacity, recovery } = boundsOf(promises);
  return {
    times: [period],
    count: capacity,
    timingAnomalies: [],
    adapt: namingDecisions,
    palette(random) {
      const nodes = someOf(random, service.clientNodes);
      return () => ({ node: random.pick(nodes) });
    },
    describe: ({ node }) => `request at ${node}`,
    async prepare(controls, newKey) {
      await tryOut(controls, () => ({ action: 'request', key: newKey(), input: null }));
      return {
        lanes: promises.scope === 'user' ? usualLanes : 1,
        async begin(newUser) {
          if (promises.scope === 'global') await controls.sleep(recovery);
          const key = newUser();
          return { play: async ({ node }) => [await controls.send({ action: 'request', key, node, input: null })] };
        },
        reached: ({ operations }) =>
          `${formatCount(operations.filter(isAdmitted).length)} requests were admitted and ${formatCount(operations.filter(isRejected).length)} rejected`,
      };
    },
  };
}
