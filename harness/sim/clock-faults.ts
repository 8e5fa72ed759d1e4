/** Faults of wall clocks: set forwards or backwards, fast or slow. */
import type { FaultTable } from '../core/faults/faults.ts';
import type { Evidence, Nanos } from '../core/model/types.ts';
import { type Injector, ms } from './injector.ts';

export function clockFaults({ hostOf, injure }: Injector): Required<Pick<FaultTable, 'clock' | 'drift'>> {
  return {
    async clock({ node, offset }) {
      const { clock } = hostOf(node);
      const bend = (by: Nanos): Evidence => {
        const before = clock.error();
        clock.bend(by);
        const after = clock.error();
        return {
          took: after - before === by && by !== 0,
          how: `${node}: wall clock was off by ${ms(before)}, now by ${ms(after)}`,
        };
      };
      return injure(
        `clock ${node} ${offset}`,
        () => bend(offset),
        () => bend(-offset),
      );
    },
    async drift({ node, ppm }) {
      const { clock } = hostOf(node);
      let before = 0;
      return injure(
        `drift ${node} ${ppm}`,
        () => {
          before = clock.error();
          clock.drift(ppm);
          return {
            took: ppm !== 0,
            how: `${node}: wall clock is off by ${ms(before)} and gains ${ppm / 1e6} s a second`,
          };
        },
        () => {
          const gained = clock.error() - before;
          clock.drift(-ppm);
          // What it gained is taken back too: the clock is set, as a time daemon would at last.
          clock.bend(-gained);
          return {
            took: true,
            how: `${node}: wall clock had gained ${ms(gained)}, and is off by ${ms(clock.error())} now`,
          };
        },
      );
    },
  };
}
