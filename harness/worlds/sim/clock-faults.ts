/** Wall clock faults: jumps and drift. */
import type { FaultTable } from '../../core/faults/faults.ts';
import { formatDuration } from '../../core/measure/format.ts';
import type { Evidence, Nanos } from '../../core/model/types.ts';
import type { Host } from './host.ts';
import type { Injector } from './injector.ts';

export function clockFaults<H extends Pick<Host, 'clock'>>({
  hostOf,
  activate,
}: Injector<H>): Required<Pick<FaultTable, 'clock' | 'drift'>> {
  return {
    async clock({ node, offset }) {
      const { clock } = hostOf(node);
      const shift = (by: Nanos): Evidence => {
        const before = clock.error();
        clock.shift(by);
        const after = clock.error();
        return {
          took: after - before === by && by !== 0,
          how: `${node}: wall clock error changed from ${formatDuration(before)} to ${formatDuration(after)}`,
        };
      };
      return activate(
        `clock ${node} ${offset}`,
        () => shift(offset),
        () => shift(-offset),
      );
    },
    async drift({ node, ppm }) {
      const { clock } = hostOf(node);
      let before = 0;
      return activate(
        `drift ${node} ${ppm}`,
        () => {
          before = clock.error();
          clock.drift(ppm);
          return {
            took: ppm !== 0,
            how: `${node}: wall clock error is ${formatDuration(before)}, drifting by ${formatDuration(ppm * 1000)} per second`,
          };
        },
        () => {
          const gained = clock.error() - before;
          clock.drift(-ppm);
          // Also remove the accumulated error, as a time daemon eventually would.
          clock.shift(-gained);
          return {
            took: true,
            how: `${node}: wall clock drifted by ${formatDuration(gained)}, error is now ${formatDuration(clock.error())}`,
          };
        },
      );
    },
  };
}
