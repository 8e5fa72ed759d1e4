/** For the tests of contracts in front of a stub. */
import { expect, it } from 'vitest';
import { detect, flawsOf } from '../../bench/contracts/detect.ts';
import { event, names } from '../../checkers/lib/history.fixture.ts';
import { stubNotes } from '../../harness/core/model/stack/stub.ts';
import type { Target } from '../../harness/core/model/target.ts';
import type { JsonObject, NodeEvent } from '../../harness/core/model/types.ts';
import type { Verdict } from '../../harness/core/model/verdict.ts';

/** A request to the stub `db`, with times in milliseconds. */
export function exchange(
  text: string,
  from: number,
  to: number,
  { outcome = 200, ...more }: JsonObject = {},
): NodeEvent[] {
  const id = `${text} ${from}`;
  return [
    {
      ...event('n1', 'note', from, stubNotes.start),
      data: { id, host: 'db', route: '* /*', path: '/', text, ...more },
    },
    { ...event('n1', 'note', to, stubNotes.end), data: { id, outcome } },
  ];
}

/** The anomalies, or else `valid` or `unknown`. */
export const outcomeOf = (verdict: Verdict): string => names(verdict).join() || verdict.valid;

export function itFinds(reference: Target, name: string, scenario: string): void {
  it(`finds ${name}, and passes its fix`, async () => {
    const { flaw } = flawsOf(reference).find((one) => one.flaw.name === name) ?? expect.unreachable();
    const attempt = { seed: 1, flaw, scenario };
    expect(await detect(reference, { ...attempt, isBuggy: true })).toMatchObject([{ namesPattern: true }]);
    expect(await detect(reference, attempt)).toMatchObject([{ outcome: 'passed' }]);
  });
}
