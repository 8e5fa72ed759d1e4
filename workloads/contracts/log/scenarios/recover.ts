/** At the end of a run, a log must return its records, and take a new one. */

import { damagedNodes } from '#harness/core/measure/deaths';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { RecoveryControls } from '#harness/core/model/steps';
import type { Invocation, Operation } from '#harness/core/model/types';
import { maxOf } from '#harness/core/util/sorted';
import type { Given } from '../../parts/definition.ts';
import { withoutToleratedDamage } from '../../parts/minority.ts';
import { hasWorked } from '../../parts/restarts.ts';
import type { Promises } from '../options.ts';
import { appendsOf, entriesOf, isExpired, offsetsOf, retentionOf } from '../rules/records.ts';
import { oneSequence } from '../rules/sequence.ts';
import { scan, valueNumbered } from './scenario.ts';

/** How long a damaged log gets to make its records visible. */
const patienceAfterDamage = seconds(5);

export async function recover(controls: RecoveryControls, { promises }: Given<Promises>): Promise<void> {
  const { soFar, now, mustServe, giveUp } = controls;
  if (!hasWorked(soFar(), 'append') || !hasWorked(soFar(), 'poll')) return;
  const requireNoAnomaly = (): void => {
    if (oneSequence(promises).check(soFar()).valid === 'invalid') giveUp('the records were already wrong');
  };
  const mayHaveLost = damagedNodes(withoutToleratedDamage(soFar(), promises)).length > 0;
  const waitsUntil = mayHaveLost ? now() + patienceAfterDamage : undefined;
  async function readPage(from: number): Promise<Operation> {
    const poll = (): Invocation => ({ action: 'poll', input: from });
    if (waitsUntil === undefined) return mustServe(poll, isAnswered);
    // An empty page is then a loss, which has a limit of its own.
    for (; ; await controls.sleep(milliseconds(500))) {
      const page = await mustServe(poll);
      if (isAnswered(page) || now() > waitsUntil) return page;
    }
  }
  requireNoAnomaly();
  const keptFrom = retentionOf(soFar(), promises)(now());
  const kept = offsetsOf(soFar()).filter((offset) => offset >= keptFrom);
  await scan(kept, readPage);
  const used = maxOf(appendsOf(soFar()).map(({ input }) => Number.parseInt(String(input).slice(1), 10)));
  const { completion } = await mustServe((attempt) => ({ action: 'append', input: valueNumbered(used + 1 + attempt) }));
  requireNoAnomaly();
  await readPage(Number(completion.output));
}

const isAnswered = (page: Operation): boolean => entriesOf(page).length > 0 || isExpired(page);
