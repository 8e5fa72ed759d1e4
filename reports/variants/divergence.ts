/** Finds the first operation or event that differs between two runs with the same seed. */
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import { requestText, resultText } from '../text.ts';

export interface Divergence {
  readonly at: Nanos;
  readonly what: string;
}

/** Only works in the simulator. Container runs always differ in their timing. */
export function divergenceOf(buggy: History | undefined, fixed: History | undefined): Divergence | undefined {
  if (buggy === undefined || fixed === undefined || buggy.header.world !== 'sim') return undefined;
  if (buggy.header.seed !== fixed.header.seed) return undefined;
  let first: { at: Nanos; what: string } | undefined;
  const note = (at: Nanos, what: string): void => {
    if (first === undefined || at < first.at) first = { at, what };
  };
  const describe = (operation: Operation | undefined): string =>
    operation === undefined ? 'nothing' : `${requestText(operation)} ${resultText(operation)}`;
  for (let index = 0; index < Math.max(buggy.operations.length, fixed.operations.length); index++) {
    const [a, b] = [buggy.operations[index], fixed.operations[index]];
    if (JSON.stringify(a) === JSON.stringify(b)) continue;
    const moments = a?.calledAt === b?.calledAt ? [a?.returnedAt, b?.returnedAt] : [a?.calledAt, b?.calledAt];
    note(
      Math.min(...moments.map((at) => at ?? Number.POSITIVE_INFINITY), buggy.endedAt),
      `operation ${index}: ${describe(a)} in the buggy run, ${describe(b)} in the fixed run`,
    );
    break;
  }
  for (let index = 0; index < Math.max(buggy.events.length, fixed.events.length); index++) {
    const [a, b] = [buggy.events[index], fixed.events[index]];
    if (JSON.stringify(a) === JSON.stringify(b)) continue;
    if (
      a !== undefined &&
      b !== undefined &&
      a.node === b.node &&
      a.name === b.name &&
      a.kind === b.kind &&
      a.at !== b.at
    ) {
      const word = `${a.node} ${a.name ?? a.kind}`;
      note(
        Math.min(a.at, b.at),
        `${word} at ${preciseText(a.at)} in the buggy run, at ${preciseText(b.at)} in the fixed run`,
      );
      break;
    }
    const earlier = a !== undefined && (b === undefined || a.at <= b.at) ? a : b;
    if (earlier !== undefined) {
      const variant = earlier === a ? 'buggy' : 'fixed';
      note(earlier.at, `${earlier.node} ${earlier.name ?? earlier.kind} in the ${variant} run only`);
    }
    break;
  }
  return first;
}

const preciseText = (at: Nanos): string => `${(at / 1_000_000).toFixed(1)} ms`;
